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
 * A heartbeat that can ignore transforms. A transform makes its result with {@link #newRecord}, so
 * the record decides what the next transform gets. It shows each one a {@link Shape} that this one
 * accepts, and gives the last one the heartbeat itself as its result.
 */
final class HeartbeatRecord extends SourceRecord {
  /** In one partition, the broker acknowledges heartbeats in the order in which they were sent. */
  private static final int PARTITION = 0;

  private static final Schema NO_FIELDS = SchemaBuilder.struct().build();

  /** What a transform sees as key and value. */
  enum Shape {
    /** Those of the heartbeat. */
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
   * @param shapes one for each transform whose result it ignores, in their order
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
              shown(shape, key),
              shown(shape, value),
              shape == Shape.OWN ? null : 0L,
              record);
    }
    return record;
  }

  private static SchemaAndValue shown(Shape shape, SchemaAndValue own) {
    return switch (shape) {
      case OWN -> own;
      case EMPTY_MAP -> new SchemaAndValue(null, new HashMap<>());
      case EMPTY_STRUCT -> new SchemaAndValue(NO_FIELDS, new Struct(NO_FIELDS));
      case NUMBER -> new SchemaAndValue(Schema.INT64_SCHEMA, 0L);
    };
  }

  /** Its topic after the transforms. */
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
