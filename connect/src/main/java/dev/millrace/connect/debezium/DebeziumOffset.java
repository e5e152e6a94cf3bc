package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.StoredOffset;
import dev.millrace.connect.offsets.OffsetName;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.model.Position;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.bson.RawBsonDocument;

/**
 * The offset that Debezium stores: a resume token as BSON in Base64, and its time.
 *
 * @param server the {@code topic.prefix}, which identifies the source partition
 */
record DebeziumOffset(String server) implements CapturePlan.Predecessor {
  @Override
  public Map<String, String> partition() {
    return Map.of("server_id", server);
  }

  @Override
  public OffsetName offsetName() {
    return new OffsetName(server, false);
  }

  /**
   * Up to 2.5, the partition also names a replica set, the whole {@code cluster}, or the replica
   * set of each shard. This tries them in the order of Debezium's {@code getPreviousOffsets}.
   */
  @Override
  public List<Map<String, Object>> find(OffsetStorageReader offsets, String uri) {
    Map<String, Object> recent = offsets.offset(partition());
    if (recent != null) {
      return List.of(recent);
    }
    ReplicaSetNames names = ReplicaSetNames.of(uri);
    for (List<String> sets : List.of(names.own(), List.of("cluster"), names.ofShards())) {
      List<Map<String, Object>> found =
          sets.stream()
              .map(it ->
                  Objects.requireNonNullElse(
                      offsets.offset(partitionOf(it)), Map.<String, Object>of()))
              .toList();
      if (!found.stream().allMatch(Map::isEmpty)) {
        return found;
      }
    }
    return List.of();
  }

  /** The worker compares partitions as text, so {@code rs} must come first, as in Debezium's. */
  private Map<String, String> partitionOf(String replicaSet) {
    return new TreeMap<>(Map.of("rs", replicaSet, "server_id", server));
  }

  @Override
  public Optional<Position> position(Map<String, ?> offset) {
    if (String.valueOf(offset.get("initsync")).equals("true")) {
      return Optional.empty();
    }
    if (offset.get("resume_token") instanceof String token) {
      return Optional.of(StoredOffset.read(offset, () -> position(token)));
    }
    // With older servers, an idle connector stored only the cluster time.
    return offset.get("sec") instanceof Number seconds
            && offset.get("ord") instanceof Number order
            && seconds.intValue() > 0
        ? Optional.of(atTime(seconds.intValue(), order.intValue()))
        : Optional.empty();
  }

  private static Position position(String token) {
    // Up to 2.5, Debezium stored only the token's _data string.
    return Position.looksLikeToken(token)
        ? Position.of(token)
        : Position.of(new RawBsonDocument(Base64.getDecoder().decode(token)));
  }

  /** Builds a resume token that names only a cluster time, not an event. */
  private static Position atTime(int seconds, int order) {
    return Position.of("82%08X%08X2B0229296E04".formatted(seconds, order));
  }
}
