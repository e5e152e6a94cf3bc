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
 * A heartbeat that can pass through transforms unchanged. A transform creates its result with
 * {@link #newRecord}, which this class overrides to return a prepared record. So each transform
 * receives a {@link Shape} that it accepts, and the last one returns the real heartbeat.
 */
final class HeartbeatRecord extends SourceRecord {
  /** All heartbeats use one partition, so that the broker acknowledges them in order. */
  private static final int PARTITION = 0;

  private static final Schema NO_FIELDS = SchemaBuilder.struct().build();

  /** What a transform sees as key and value. */
  enum Shape {
    /** The heartbeat's real key and value. */
    OWN,
    /** For transforms of fields. Without a schema, no field counts as unknown. */
    EMPTY_MAP,
    /** For transforms of schemas. */
    EMPTY_STRUCT,
    /** For transforms that convert the whole key or value. */
    NUMBER
  }

  /** The result of the next transform; null lets transforms change this record. */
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
   * @param shapes the input for each transform whose result is ignored, in order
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
      // TimestampRouter requires a timestamp.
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

  /** Whether it ignores the result of the next transform. */
  boolean ignoresNext() {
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
