package dev.millrace.source.mongo.internal.views.query;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.internal.views.plan.Input;
import dev.millrace.source.mongo.internal.views.plan.View;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/** The events that affect one view, reduced to the keys that lead to its rows. Not thread-safe. */
public final class KeyChanges {
  /** Stands for the time of the oldest open event if there is none. It is after all real times. */
  public static final long NONE_OPEN = -1;

  /** The former or present {@linkplain Input#keys keys} of a changed document. */
  public record Key(Input input, BsonDocument fields) {}

  public final Set<Key> keys = new LinkedHashSet<>();

  /** The cluster times of the first and the last event. */
  public long since = NONE_OPEN;

  public long until = ClusterTime.NONE;

  /**
   * Null unless any row may have changed. It continues "…, because", and is empty if the view's
   * {@code Way} expects that.
   */
  public @Nullable String affectsAllBecause;

  public static long earlier(long a, long b) {
    return ClusterTime.isAfter(a, b) ? b : a;
  }

  public boolean isEmpty() {
    return since == NONE_OPEN;
  }

  public void noteEvent(long time) {
    since = earlier(since, time);
    until = ClusterTime.later(until, time);
  }

  public void affectAll(String reason) {
    keys.clear();
    affectsAllBecause = Objects.requireNonNullElse(affectsAllBecause, reason);
  }

  /**
   * Adds consecutive events, and reads the keys that they lack.
   *
   * @param needsKeys false if all rows will be read anyway
   */
  public void add(
      View view, List<Change.Streamed> events, boolean needsKeys, KeyReads reads, ViewRules rules) {
    for (Input input : view.inputs()) {
      Namespace collection = view.collectionOf(input);
      boolean leadsToRows = needsKeys && rules.leadsToRows(view, input);
      List<Change.Streamed> ofDocuments = new ArrayList<>();
      for (Change.Streamed event : events) {
        if (event instanceof Change.OnDocument && event.namespace().equals(collection)) {
          ofDocuments.add(event);
        } else if (rules.needsSnapshot(event, collection)) {
          noteEvent(event.event().clusterTime());
          affectAll(input.collection + " was dropped, renamed or replaced");
        }
      }
      if (affectsAllBecause == null) {
        ofDocuments = ExcludedDocuments.removeFrom(ofDocuments, input, reads);
      }
      InputChanges changes = new InputChanges(input, reads, rules);
      for (Change.Streamed event : ofDocuments) {
        if (changes.add(event, ((Change.OnDocument) event).id())) {
          noteEvent(event.event().clusterTime());
          if (!leadsToRows) {
            affectAll("");
          }
        }
      }
      try {
        if (affectsAllBecause == null) {
          changes.keys(until).forEach(it -> keys.add(new Key(input, input.keysOf(it))));
        }
      } catch (AffectedRowsUnknownException e) {
        affectAll(e.reason());
      }
    }
  }
}
