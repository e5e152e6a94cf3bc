package dev.millrace.connect.record;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.targets.kafka.settings.ValueForm;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of {@link MillraceFormat} with values that have a schema, for the Avro,
 * Protobuf and JSON converters. Field types are inferred from the documents and stored, so the
 * schema survives a restart or a move to another task.
 */
public final class StructFormat implements RecordFormat {
  private final MillraceFormat records;
  private final ValueForm form;
  private final Map<Namespace, CollectionSchemas> collections = new HashMap<>();
  private @Nullable SchemaStore store;

  /** The type of a collection's documents, and the schema of events about them. */
  private static final class CollectionSchemas {
    final StructType documents;
    @Nullable Schema event;

    CollectionSchemas(StructType documents) {
      this.documents = documents;
    }
  }

  /**
   * @param records supplies the topic, key and headers of each record
   */
  public StructFormat(MillraceFormat records, ValueForm form) {
    this.records = records;
    this.form = form;
  }

  @Override
  public void begin(SchemaStore schemas, Predicate<Namespace> follows) {
    store = schemas;
    records.begin(schemas, follows);
  }

  @Override
  public String topic(Namespace collection) {
    return records.topic(collection);
  }

  @Override
  public void write(Change change, Consumer<OutgoingRecord> to) {
    records.write(
        change,
        record -> to.accept(record.value() == null ? record : withStructValue(change, record)));
  }

  private OutgoingRecord withStructValue(Change change, OutgoingRecord record) {
    CollectionSchemas known = collections.computeIfAbsent(change.namespace(), this::load);
    Struct value = document(change, known);
    if (form == ValueForm.EVENT || value == null) {
      value = event(change, known, record, value);
    }
    return new OutgoingRecord(
        record.topic(),
        record.keySchema(),
        record.key(),
        value.schema(),
        value,
        record.timestamp(),
        record.headers());
  }

  private CollectionSchemas load(Namespace namespace) {
    String stored = store == null ? null : store.read(namespace.toString());
    return new CollectionSchemas(
        stored == null
            ? new StructType(namespace.toString())
            : StructType.of(namespace.toString(), BsonDocument.parse(stored)));
  }

  private @Nullable Struct document(Change change, CollectionSchemas known) {
    RawValue raw =
        switch (change) {
          case Change.Upsert it -> it.document();
          case Change.Read it -> it.document();
          case Change.Renewed it -> it.document();
          default -> null;
        };
    if (raw == null) {
      return null;
    }
    BsonDocument document = raw.toDocument();
    if (known.documents.learn(document)) {
      known.event = null;
      if (store != null) {
        store.write(change.namespace().toString(), known.documents.toDocument().toJson());
      }
    }
    return known.documents.struct(document);
  }

  private static Struct event(
      Change change, CollectionSchemas known, OutgoingRecord record, @Nullable Struct document) {
    Schema schema = known.event;
    if (schema == null) {
      schema =
          SchemaBuilder.struct()
              .name("event." + StructType.legal(change.namespace().toString()))
              .field("operation", Schema.STRING_SCHEMA)
              .field("database", Schema.STRING_SCHEMA)
              .field("collection", Schema.STRING_SCHEMA)
              .field("key", Schema.OPTIONAL_STRING_SCHEMA)
              .field("document", known.documents.schema())
              .field("event", Schema.OPTIONAL_STRING_SCHEMA)
              .build();
      known.event = schema;
    }
    Struct event =
        new Struct(schema)
            .put("operation", operation(change))
            .put("database", change.namespace().database())
            .put("collection", change.namespace().collection())
            .put("key", text(record.key()))
            .put("document", document);
    return document == null ? event.put("event", text(record.value())) : event;
  }

  /** Decodes a key or value, which is bytes if the connector uses {@code ByteArrayConverter}. */
  private static @Nullable Object text(@Nullable Object keyOrValue) {
    return keyOrValue instanceof byte[] utf8 ? TextForm.STRING.of(utf8) : keyOrValue;
  }

  private static String operation(Change change) {
    return switch (change) {
      case Change.Streamed it -> it.event().operation().wireName();
      case Change.Read it -> "read";
      case Change.Renewed it -> it.document() == null ? "delete" : "read";
      case Change.Reset it -> "reset";
      case Change.Swept it -> "swept";
      case Change.Committed it -> "commit";
    };
  }
}
