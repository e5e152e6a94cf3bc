package dev.millrace.engine.snapshot;

import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HexFormat;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Queues the markers that the target receives between events: the start and the end of a snapshot,
 * and commit points. The stream and the snapshots wait until this queue is empty. A marker changes
 * the engine's state only when it enters a batch, so no checkpoint is ahead of the target.
 */
final class Announcements {
  private final ArrayDeque<Announcement> waiting = new ArrayDeque<>();

  private record Announcement(Change change, Runnable onEmitted) {}

  /** Makes up an event that the stream lacks, at the start of the collection's snapshot. */
  static Event event(Operation operation, Namespace name, CollectionCopy copy) {
    long time = copy.generation().since() + 1;
    // Logs recognize a repeated event by its token, so each name gets its own.
    String ofName = HexFormat.of().formatHex(name.toString().getBytes(StandardCharsets.UTF_8));
    BsonDocument token = Position.of(Position.ofScan(time).data() + ofName).token();
    BsonDocument raw =
        new BsonDocument("_id", token)
            .append("operationType", new BsonString(operation.wireName()))
            .append("clusterTime", new BsonTimestamp(time))
            .append(
                "ns",
                new BsonDocument("db", new BsonString(name.database()))
                    .append("coll", new BsonString(name.collection())));
    return new Event(RawValue.of(raw), operation, name, RawValue.of(token), time, false);
  }

  void add(Change change, Runnable onEmitted) {
    waiting.addLast(new Announcement(change, onEmitted));
  }

  /**
   * Runs a change of state that the target need not know of, as soon as all queued markers are in a
   * batch.
   */
  void afterAll(Runnable effect) {
    Announcement last = waiting.pollLast();
    if (last == null) {
      effect.run();
    } else {
      add(
          last.change(),
          () -> {
            last.onEmitted().run();
            effect.run();
          });
    }
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  @Nullable Change next() {
    Announcement first = waiting.peekFirst();
    return first == null ? null : first.change();
  }

  /** Removes the first marker, which has entered a batch, and applies its effect. */
  void taken() {
    waiting.removeFirst().onEmitted().run();
  }
}
