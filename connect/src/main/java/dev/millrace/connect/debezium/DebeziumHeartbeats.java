package dev.millrace.connect.debezium;

import dev.millrace.connect.heartbeat.HeartbeatStructs;
import java.time.InstantSource;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;

/**
 * Debezium's heartbeats. Its converters and transforms recognize them by the names of the schemas.
 *
 * @param server the value of {@code topic.prefix}
 */
record DebeziumHeartbeats(String server, InstantSource clock) implements HeartbeatStructs {
  private static final Schema KEY =
      SchemaBuilder.struct()
          .name("io.debezium.connector.common.ServerNameKey")
          .version(1)
          .field("serverName", Schema.STRING_SCHEMA)
          .build();

  private static final Schema VALUE =
      SchemaBuilder.struct()
          .name("io.debezium.connector.common.Heartbeat")
          .version(1)
          .field("ts_ms", Schema.INT64_SCHEMA)
          .build();

  @Override
  public Struct key() {
    return new Struct(KEY).put("serverName", server);
  }

  @Override
  public Struct value() {
    return new Struct(VALUE).put("ts_ms", clock.millis());
  }
}
