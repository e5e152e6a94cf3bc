package dev.millrace.engine.snapshot;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * One request to read documents of a collection again and deliver their current state.
 *
 * <p>A change event <em>supersedes</em> a document that was read if the event may be newer; the
 * document is then skipped. A patch cannot repair a row, so its document is read once more.
 */
final class DocumentRefresh {
  private final Namespace namespace;

  /** The ids that are not delivered yet, by canonical key. */
  private final Map<String, BsonValue> wanted = new LinkedHashMap<>();

  private final CompletableFuture<Void> answer;

  /** The time of each wanted document's newest event since {@link #open}. */
  private final ChangedKeys changed = new ChangedKeys();

  /** The collection's UUID in the last patch; null before the first. */
  private @Nullable UUID patchedCollection;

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
  void note(SnapshotRules rules, Change.OnDocument change, long time) {
    String key = CanonicalKey.of(change.id());
    if (!wanted.containsKey(key)) {
      return;
    }
    if (!rules.standsForRow(change) && change instanceof Change.Streamed patch) {
      changed.notePatch(key, time);
      patchedCollection = patch.event().collectionUuid().orElse(null);
    } else {
      changed.note(key, time);
    }
  }

  @Nullable UUID patchedCollection() {
    return patchedCollection;
  }

  /** The ids, by canonical key, of the documents that may lack an emitted patch. */
  Map<String, BsonValue> outdatedIds(SnapshotRules rules) {
    Map<String, BsonValue> ids = new LinkedHashMap<>(wanted);
    ids.keySet()
        .removeIf(
            key -> isSuperseded(rules, key) || !rules.isOutdated(openedAt, changed.patchedAt(key)));
    return ids;
  }

  /**
   * Returns the changes for the outdated documents that were read again.
   *
   * @param isAhead whether the read can be ahead of the stream. A missing document is then left to
   *     its delete event, because further patches can precede that.
   */
  List<Change.Renewed> takePatched(PatchedDocuments patched, boolean isAhead) {
    List<Change.Renewed> changes = new ArrayList<>();
    for (String key : wanted.keySet().stream().filter(patched::isAnswered).toList()) {
      BsonValue id = Objects.requireNonNull(wanted.remove(key));
      Row row = patched.answer(key);
      if (row != null) {
        changes.add(new Change.Renewed(namespace, row.id(), row.document(), patched.at()));
      } else if (!isAhead) {
        changes.add(new Change.Renewed(namespace, RawValue.of(id), null, patched.at()));
      }
    }
    return changes;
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
   * next read. Outdated ids remain too.
   *
   * <p>The changes are stamped with the stream's current time, not the older time of the read.
   * Otherwise a snapshot that began meanwhile would remove their rows as stale.
   */
  List<Change.Renewed> takeChanges(SnapshotRules rules, long frontier) {
    Outcome.Rows read = Objects.requireNonNull(rows);
    wanted.keySet().removeIf(key -> isSuperseded(rules, key));
    Map<String, BsonValue> outdated = outdatedIds(rules);
    wanted.keySet().removeAll(outdated.keySet());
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
    wanted.putAll(outdated);
    return changes;
  }

  private boolean isSuperseded(SnapshotRules rules, String key) {
    return rules.isSuperseded(openedAt, changed.changedAt(key));
  }
}
