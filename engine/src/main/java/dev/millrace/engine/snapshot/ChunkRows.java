package dev.millrace.engine.snapshot;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.MillraceException;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a ready chunk as the target gets them, in the order of their ids. By the {@link
 * SnapshotRules}, superseded rows are skipped, and outdated ones are read again. No event may be
 * emitted while it is in use.
 */
final class ChunkRows {
  private final SnapshotContext context;
  private final ChunkWindow window;
  private final ChangedKeys changedKeys;
  private final Outcome.Rows chunk;
  private final Iterator<Row> rows;
  private final PatchedDocuments patched;

  /** The number of rows that were returned or skipped. */
  private int passed;

  private @Nullable Row lastPassed;
  private @Nullable Obstacle obstacle;

  /**
   * The reason why the second read of a patched document gave no answer. The chunk then ends before
   * that row, so that the stored progress does not pass it.
   */
  sealed interface Obstacle {
    record NoRows(Outcome outcome) implements Obstacle {}

    record Failed(MillraceException failure) implements Obstacle {}
  }

  ChunkRows(SnapshotContext context, ReadRequests reads, ChunkWindow window) {
    this.context = context;
    this.window = window;
    this.changedKeys = window.collection.changedKeys;
    this.chunk = Objects.requireNonNull(window.rows);
    this.rows = chunk.rows().iterator();
    // A chunk that holds the stream can be ahead of it.
    long at = ClusterTime.later(context.rules().readFrom(context.watermarks()), chunk.readAt());
    this.patched =
        new PatchedDocuments(reads, window.collection.namespace, window.uuid, at, outdatedIds());
  }

  private Map<String, BsonValue> outdatedIds() {
    if (!changedKeys.hasPatches()) {
      return Map.of();
    }
    Map<String, BsonValue> ids = new LinkedHashMap<>();
    for (Row row : chunk.rows()) {
      String key = CanonicalKey.of(row.id());
      if (!isSuperseded(key)
          && context.rules().isOutdated(window.openedAt, changedKeys.patchedAt(key))) {
        ids.put(key, ExactBson.value(row.id()));
      }
    }
    return ids;
  }

  private boolean isSuperseded(String key) {
    return context.rules().isSuperseded(window, changedKeys.changedAt(key));
  }

  boolean hasMore() {
    return obstacle == null && rows.hasNext();
  }

  /**
   * Returns the next row. Returns null after the last one, or if a second read has met an {@link
   * Obstacle}.
   */
  Change.@Nullable Read next() {
    while (hasMore()) {
      Row row = rows.next();
      Change.Read read = changedKeys.isEmpty() ? toRead(row, window.openedAt) : current(row);
      if (obstacle == null) {
        passed++;
        lastPassed = row;
      }
      if (read != null) {
        return read;
      }
    }
    return null;
  }

  private Change.@Nullable Read current(Row row) {
    String key = CanonicalKey.of(row.id());
    if (patched.isUnread(key)) {
      obstacle = readAgain();
      if (obstacle != null) {
        return null;
      }
    }
    if (patched.isAnswered(key)) {
      Row again = patched.answer(key);
      return again == null ? null : toRead(again, patched.at());
    }
    return isSuperseded(key) ? null : toRead(row, window.openedAt);
  }

  private @Nullable Obstacle readAgain() {
    Outcome outcome;
    try {
      outcome = patched.readNext();
    } catch (MillraceException failure) {
      return new Obstacle.Failed(failure);
    }
    if (!(outcome instanceof Outcome.Rows reply)) {
      return new Obstacle.NoRows(outcome);
    }
    context.progress().raiseBarrier(reply.readAt());
    return null;
  }

  private Change.Read toRead(Row row, long version) {
    return new Change.Read(
        window.collection.namespace, row.id(), row.document(), window.generation, version);
  }

  @Nullable Obstacle obstacle() {
    return obstacle;
  }

  /** Describes the part of the chunk that has ended, for the snapshot's progress. */
  Outcome.Rows finishedPart() {
    if (obstacle == null) {
      return chunk;
    }
    BsonValue last = lastPassed == null ? null : ExactBson.value(lastPassed.id());
    return new Outcome.Rows(List.of(), passed, last, false, chunk.readAt(), 0);
  }
}
