package dev.millrace.connect.mongokafka;

import dev.millrace.connect.changeover.StoredOffset;
import dev.millrace.connect.offsets.OffsetName;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.model.Position;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;

/**
 * The offset that MongoDB's own source connector stores: a resume token as JSON.
 *
 * @param offsetName identifies the source partition
 */
record MongoKafkaOffset(OffsetName offsetName) implements CapturePlan.Predecessor {
  @Override
  public Map<String, String> partition() {
    return Map.of("ns", offsetName.text());
  }

  @Override
  public Optional<Position> position(Map<String, ?> offset) {
    // The field "copy" marks an offset of an unfinished snapshot.
    return offset.containsKey("copy") || !(offset.get("_id") instanceof String token)
        ? Optional.empty()
        : Optional.of(StoredOffset.read(offset, () -> Position.of(BsonDocument.parse(token))));
  }
}
