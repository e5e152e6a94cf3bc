package dev.millrace.engine.internal.snapshot;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * One request to read documents of a collection again and deliver their current state.
 *
 * <p>A change event <em>supersedes</em> a document that was read if the event may be newer; the
 * document is then skipped.
 */
final class DocumentRefresh {
  private final Namespace namespace;

  /** The ids that are not delivered yet, by canonical key. */
  private final Map<String, BsonValue> wanted = new LinkedHashMap<>();

  private final CompletableFuture<Void> answer;

  /** The time of each wanted document's newest event since {@link #open}. */
  private final Map<String, Long> changed = new HashMap<>();

  private long openedAt;

  /** Null until the documents were read. */
  Outcome.@Nullable Rows rows;

  DocumentRefresh(Namespace namespace, List<BsonValue> ids, CompletableFuture<Void> answer) {
    this.namespace = namespace;
    this.answer = answer;
    ids.forEach(id -> wanted.put(CanonicalKey.of(id), id));
  }

  Namespace namespace() {
    return namespace;
  }

  List<BsonValue> ids() {
    return List.copyOf(wanted.values());
  }

  CompletableFuture<Void> answer() {
    return answer;
  }

  /**
   * Starts recording events that supersede the documents. The documents must be read at the cluster
   * time {@code at} or later.
   */
  void open(long at) {
    openedAt = at;
    changed.clear();
    rows = null;
  }

  long openedAt() {
    return openedAt;
  }

  /** Records an emitted event. */
  void note(String key, long time) {
    if (wanted.containsKey(key)) {
      changed.put(key, time);
    }
  }

  /** Whether an incomplete reply has no wanted document, so that repeating the read cannot help. */
  boolean isStuck(Outcome.Rows read) {
    if (read.complete()) {
      return false;
    }
    for (Row row : read.rows()) {
      if (wanted.containsKey(CanonicalKey.of(row.id()))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the changes to emit, without the documents that an event has superseded. An id that a
   * complete reply lacks becomes a delete. If the reply is incomplete, such an id remains for the
   * next read.
   *
   * <p>The changes are stamped with the stream's current time, not the older time of the read.
   * Otherwise a snapshot that began meanwhile would remove their rows as stale.
   */
  List<Change.Renewed> takeChanges(SnapshotRules rules, long frontier) {
    Outcome.Rows read = Objects.requireNonNull(rows);
    wanted.keySet().removeIf(key -> isSuperseded(rules, key));
    long at = ClusterTime.before(frontier);
    List<Change.Renewed> changes = new ArrayList<>();
    for (Row row : read.rows()) {
      // With a collation, the reply can contain other documents too.
      if (wanted.remove(CanonicalKey.of(row.id())) != null) {
        changes.add(new Change.Renewed(namespace, row.id(), row.document(), at));
      }
    }
    if (read.complete()) {
      wanted
          .values()
          .forEach(id -> changes.add(new Change.Renewed(namespace, RawValue.of(id), null, at)));
      wanted.clear();
    }
    return changes;
  }

  private boolean isSuperseded(SnapshotRules rules, String key) {
    return rules.isSuperseded(openedAt, changed.getOrDefault(key, ClusterTime.NONE));
  }
}
