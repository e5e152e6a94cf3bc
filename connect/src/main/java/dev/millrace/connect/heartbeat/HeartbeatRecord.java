package dev.millrace.connect.heartbeat;

import dev.millrace.connect.offsets.Entry;
import java.util.HashMap;
import java.util.List;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat (a record that only makes the worker store an offset) that can pass through the
 * user's transforms unchanged. A transform creates its result with {@link #newRecord}, which this
 * class overrides to return a prepared record. So each transform receives a {@link Shape} that it
 * accepts, and the last one returns the real heartbeat.
 */
final class HeartbeatRecord extends SourceRecord {
  /** All heartbeats use one partition, so that the broker acknowledges them in order. */
  private static final int PARTITION = 0;

  private static final Schema NO_FIELDS = SchemaBuilder.struct().build();

  /** What a transform sees as key and value. */
  enum Shape {
    /** The heartbeat's real key and value. */
    OWN,
    /**
     * An empty map without a schema, for transforms that work on fields. They cannot reject a field
     * as unknown if there is no schema.
     */
    EMPTY_MAP,
    /** An empty struct, for transforms that require a schema. */
    EMPTY_STRUCT,
    /** The number 0, for transforms that convert the whole key or value. */
    NUMBER
  }

  /** What {@link #newRecord} returns instead of a transform's result; null to keep that result. */
  private final @Nullable HeartbeatRecord next;

  private final String destination;

  private HeartbeatRecord(
      Entry entry,
      String topic,
      String destination,
      SchemaAndValue key,
      SchemaAndValue value,
      @Nullable Long timestamp,
      @Nullable HeartbeatRecord next) {
    super(
        entry.partition(),
        entry.offset(),
        topic,
        PARTITION,
        key.schema(),
        key.value(),
        value.schema(),
        value.value(),
        timestamp);
    this.next = next;
    this.destination = destination;
  }

  /**
   * Creates a heartbeat that stores an offset entry.
   *
   * @param shapes the placeholder to show to each transform, in order; empty to let the transforms
   *     change the real heartbeat
   */
  static HeartbeatRecord of(
      Entry entry,
      String topic,
      String destination,
      SchemaAndValue key,
      SchemaAndValue value,
      List<Shape> shapes) {
    HeartbeatRecord record = new HeartbeatRecord(entry, topic, destination, key, value, null, null);
    for (Shape shape : shapes.reversed()) {
      // Set a timestamp, because Kafka's TimestampRouter transform fails without one.
      record =
          new HeartbeatRecord(
              entry,
              topic,
              destination,
              inShape(shape, key),
              inShape(shape, value),
              shape == Shape.OWN ? null : 0L,
              record);
    }
    return record;
  }

  private static SchemaAndValue inShape(Shape shape, SchemaAndValue own) {
    return switch (shape) {
      case OWN -> own;
      case EMPTY_MAP -> new SchemaAndValue(null, new HashMap<>());
      case EMPTY_STRUCT -> new SchemaAndValue(NO_FIELDS, new Struct(NO_FIELDS));
      case NUMBER -> new SchemaAndValue(Schema.INT64_SCHEMA, 0L);
    };
  }

  /** Returns the topic that the heartbeat should have after the transforms. */
  String destination() {
    return destination;
  }

  /** Whether this is a placeholder, which discards the changes that a transform makes to it. */
  boolean isPlaceholder() {
    return next != null;
  }

  @Override
  public SourceRecord newRecord(
      String topic,
      Integer partition,
      Schema keySchema,
      Object key,
      Schema valueSchema,
      Object value,
      Long timestamp,
      Iterable<Header> headers) {
    return next != null
        ? next
        : super.newRecord(topic, partition, keySchema, key, valueSchema, value, timestamp, headers);
  }
}
