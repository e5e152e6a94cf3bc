package dev.millrace.views.query;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.View;
import java.util.ArrayList;
import java.util.Arrays;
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
  public static final class Key {
    /** The heap for its objects, and for its entry in a set. */
    private static final int OVERHEAD_BYTES = 96;

    private final Input input;

    /** Decoded, the fields would take three times the heap. */
    private final byte[] encoded;

    Key(Input input, BsonDocument fields) {
      this.input = input;
      this.encoded = RawValue.of(fields).bytes();
    }

    public Input input() {
      return input;
    }

    public BsonDocument fields() {
      return ExactBson.document(RawValue.document(encoded, 0, encoded.length));
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key it
          && input.equals(it.input)
          && Arrays.equals(encoded, it.encoded);
    }

    @Override
    public int hashCode() {
      // Arrays.hashCode gives many consecutive numbers and ObjectIds the same value.
      int hash = 0;
      for (byte each : encoded) {
        hash = 257 * hash + each;
      }
      return hash;
    }
  }

  private Set<Key> keys = new LinkedHashSet<>();
  private long bytes;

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

  public Set<Key> keys() {
    return keys;
  }

  /** The heap that the keys take. */
  public long bytes() {
    return bytes;
  }

  public boolean isEmpty() {
    return since == NONE_OPEN;
  }

  public void noteEvent(long time) {
    since = earlier(since, time);
    until = ClusterTime.later(until, time);
  }

  public void affectAll(String reason) {
    String first = Objects.requireNonNullElse(affectsAllBecause, reason);
    keepOnlyTimes();
    affectsAllBecause = first;
  }

  /** For events whose effect on the rows is known already. */
  public void keepOnlyTimes() {
    // A cleared set would keep its table.
    keys = new LinkedHashSet<>();
    bytes = 0;
    affectsAllBecause = null;
  }

  private void add(Key key) {
    bytes += keys.add(key) ? Key.OVERHEAD_BYTES + key.encoded.length : 0;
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
          changes.keys(until).forEach(it -> add(new Key(input, input.keysOf(it))));
        }
      } catch (AffectedRowsUnknownException e) {
        affectAll(e.reason());
      }
    }
  }
}
