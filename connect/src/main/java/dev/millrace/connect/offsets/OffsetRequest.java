package dev.millrace.connect.offsets;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;

/** Validates the offsets that a user sends with {@code PATCH /connectors/NAME/offsets}. */
public final class OffsetRequest {
  private static final String EXAMPLE =
      "{\"partition\": {\"collection\": \"shop.orders\"}, \"offset\": {\"snapshot\": \"again\"}}";

  /** The steps to request a snapshot. Warnings append them to words such as "Then". */
  public static final String STEPS =
      "stop the connector, send `PATCH /connectors/NAME/offsets` with an entry such as "
          + EXAMPLE
          + ", and resume it";

  /** Source partition keys that a user sends only to restore a backup of the offsets. */
  private static final Set<String> RESTORED =
      Set.of(
          Pointer.MOVED,
          Pointer.COPY,
          OffsetName.USED,
          RunEntries.SNAPSHOTS,
          RunEntries.DELIVERED,
          TaskNames.TASK,
          DividedCollections.DIVIDED,
          RangeOffsets.RANGE,
          "schema");

  /** The keys of the source partitions of Debezium and of MongoDB's connector. */
  private static final Set<String> OF_REPLACED_CONNECTORS = Set.of("server_id", "rs", "ns");

  private OffsetRequest() {}

  /**
   * Checks all entries of a request.
   *
   * @throws ConnectException that says what to send instead
   */
  public static void check(Map<Map<String, ?>, Map<String, ?>> offsets) {
    // Kafka Connect passes a request to delete all offsets as a map of every source partition to
    // null. Only that kind of deletion is supported. A request counts as one if all its offsets are
    // null and it includes the partition of the collection "*". Before Millrace has stored
    // anything, it has only the partitions of a replaced connector.
    boolean deletesAll = offsets.values().stream().allMatch(Objects::isNull);
    boolean hasAll =
        offsets.containsKey(Pointer.partition(Pointer.CATCH_ALL))
            || offsets.keySet().stream()
                .allMatch(it -> OF_REPLACED_CONNECTORS.containsAll(it.keySet()));
    offsets.forEach((partition, offset) -> {
      if (offset == null) {
        if (!deletesAll || !hasAll) {
          throw new ConnectException(
              "the offset of %s alone cannot be deleted. To take a new snapshot of a collection, send %s. To take one of all collections, delete all offsets."
                  .formatted(partition, EXAMPLE));
        }
      } else if (partition.get(Pointer.COLLECTION) instanceof String name) {
        checkCollection(name, offset);
      } else if (partition.get(Pointer.RUN) instanceof String) {
        checkRun(partition, offset);
      } else if (Collections.disjoint(RESTORED, partition.keySet())
          && partition.keySet().stream().noneMatch(NamedOffsets::isNamed)) {
        throw new ConnectException(
            "%s is not an offset of this connector. An example: %s".formatted(partition, EXAMPLE));
      }
    });
  }

  private static void checkCollection(String name, Map<String, ?> offset) {
    boolean isSnapshot = offset.size() == 1 && "again".equals(offset.get(Pointer.SNAPSHOT));
    boolean isRestored = offset.containsKey(Pointer.RUN) && offset.containsKey(Pointer.SINCE);
    if (!name.equals(Pointer.CATCH_ALL) && name.indexOf('.') < 1) {
      throw new ConnectException(
          "the collection \"%s\" has no database: write database.%s".formatted(name, name));
    }
    if (!isRestored && (!isSnapshot || name.equals(Pointer.CATCH_ALL))) {
      throw new ConnectException(
          "the offset %s of collection %s is not valid. To take a new snapshot of it, send %s."
              .formatted(offset, name, EXAMPLE));
    }
  }

  private static void checkRun(Map<String, ?> partition, Map<String, ?> offset) {
    if (offset.get(RunEntries.CHECKPOINT) instanceof String checkpoint) {
      try {
        Checkpoint.ofJson(checkpoint);
      } catch (MillraceException e) {
        throw new ConnectException("the offset of " + partition + ": " + e.getMessage(), e);
      }
    }
  }
}
