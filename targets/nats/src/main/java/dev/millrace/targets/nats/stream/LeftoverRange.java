package dev.millrace.targets.nats.stream;

import dev.millrace.model.ClusterTime;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonInt64;

/**
 * A range of stream sequences that contains messages of a partial batch ({@link Leftover}s).
 *
 * @param followsGap whether the server left out an earlier message of their batch
 * @param newestEvent the cluster time of the newest event; {@link ClusterTime#NONE} if the range
 *     has no event
 */
public record LeftoverRange(long first, long last, boolean followsGap, long newestEvent) {
  /**
   * @param messages in order, not empty
   */
  static LeftoverRange of(List<Leftover> messages, boolean followsGap) {
    long newestEvent =
        messages.stream()
            .flatMap(it -> it.event().stream())
            .mapToLong(it -> it.position().clusterTime())
            .reduce(ClusterTime.NONE, ClusterTime::later);
    return new LeftoverRange(
        messages.getFirst().sequence(), messages.getLast().sequence(), followsGap, newestEvent);
  }

  static LeftoverRange of(BsonArray stored) {
    return new LeftoverRange(
        stored.get(0).asNumber().longValue(),
        stored.get(1).asNumber().longValue(),
        stored.get(2).asBoolean().getValue(),
        stored.get(3).asNumber().longValue());
  }

  BsonArray toBson() {
    return new BsonArray(
        List.of(
            new BsonInt64(first),
            new BsonInt64(last),
            BsonBoolean.valueOf(followsGap),
            new BsonInt64(newestEvent)));
  }

  public boolean contains(long sequence) {
    return first <= sequence && sequence <= last;
  }

  /**
   * Whether this range may contain an event of this cluster time out of order, because the server
   * left out an earlier message of the batch.
   */
  public boolean mayHoldOutOfOrder(long clusterTime) {
    return followsGap && !ClusterTime.isAfter(clusterTime, newestEvent);
  }
}
