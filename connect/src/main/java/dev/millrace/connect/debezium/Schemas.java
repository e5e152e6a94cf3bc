package dev.millrace.connect.debezium;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;

/**
 * The record schemas of Debezium {@value #VERSION}. They must match Debezium's, because a schema
 * registry compares them with those that Debezium registered.
 */
final class Schemas {
  static final String VERSION = "3.6.1.Final";

  static final Schema TRUNCATED =
      SchemaBuilder.struct()
          .name("io.debezium.connector.mongodb.changestream.truncatedarray")
          .version(1)
          .field("field", Schema.STRING_SCHEMA)
          .field("size", Schema.INT32_SCHEMA)
          .build();

  private static final Schema JSON =
      SchemaBuilder.string().name("io.debezium.data.Json").version(1).optional().build();

  static final Schema UPDATE =
      SchemaBuilder.struct()
          .name("io.debezium.connector.mongodb.changestream.updatedescription")
          .version(1)
          .optional()
          .field("removedFields", SchemaBuilder.array(Schema.STRING_SCHEMA).optional().build())
          .field("updatedFields", JSON)
          .field("truncatedArrays", SchemaBuilder.array(TRUNCATED).optional().build())
          .build();

  static final Schema SOURCE =
      SchemaBuilder.struct()
          .name("io.debezium.connector.mongo.Source")
          .version(1)
          .field("version", Schema.STRING_SCHEMA)
          .field("connector", Schema.STRING_SCHEMA)
          .field("name", Schema.STRING_SCHEMA)
          .field("ts_ms", Schema.INT64_SCHEMA)
          .field("snapshot", snapshot())
          .field("db", Schema.STRING_SCHEMA)
          .field("sequence", Schema.OPTIONAL_STRING_SCHEMA)
          .field("ts_us", Schema.OPTIONAL_INT64_SCHEMA)
          .field("ts_ns", Schema.OPTIONAL_INT64_SCHEMA)
          .field("collection", Schema.STRING_SCHEMA)
          .field("ord", Schema.INT32_SCHEMA)
          .field("lsid", Schema.OPTIONAL_STRING_SCHEMA)
          .field("txnNumber", Schema.OPTIONAL_INT64_SCHEMA)
          .field("wallTime", Schema.OPTIONAL_INT64_SCHEMA)
          .build();

  private static final Schema TRANSACTION =
      SchemaBuilder.struct()
          .name("event.block")
          .version(1)
          .optional()
          .field("id", Schema.STRING_SCHEMA)
          .field("total_order", Schema.INT64_SCHEMA)
          .field("data_collection_order", Schema.INT64_SCHEMA)
          .build();

  private Schemas() {}

  static Schema key(String name) {
    return SchemaBuilder.struct().name(name + ".Key").field("id", Schema.STRING_SCHEMA).build();
  }

  static Schema envelope(String name) {
    return SchemaBuilder.struct()
        .name(name + ".Envelope")
        .field("before", JSON)
        .field("after", JSON)
        .field("updateDescription", UPDATE)
        .field("source", SOURCE)
        .field("op", Schema.OPTIONAL_STRING_SCHEMA)
        .field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA)
        .field("transaction", TRANSACTION)
        .build();
  }

  private static Schema snapshot() {
    return SchemaBuilder.string()
        .name("io.debezium.data.Enum")
        .version(1)
        .parameter(
            "allowed",
            "true,first,first_in_data_collection,last_in_data_collection,last,false,incremental")
        .optional()
        .defaultValue("false")
        .build();
  }
}
