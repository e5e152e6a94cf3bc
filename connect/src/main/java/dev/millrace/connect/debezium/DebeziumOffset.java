package dev.millrace.connect.debezium;

import dev.millrace.connect.CapturePlan;
import dev.millrace.connect.changeover.StoredOffset;
import dev.millrace.model.Position;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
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
    // Before 2.0, Debezium stored only the token's _data string.
    return Position.looksLikeToken(token)
        ? Position.of(token)
        : Position.of(new RawBsonDocument(Base64.getDecoder().decode(token)));
  }

  /** Builds a resume token that names only a cluster time, not an event. */
  private static Position atTime(int seconds, int order) {
    return Position.of("82%08X%08X2B0229296E04".formatted(seconds, order));
  }
}
