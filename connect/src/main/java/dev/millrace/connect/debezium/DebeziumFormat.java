package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.EventMatch;
import dev.millrace.connect.changeover.Fields;
import dev.millrace.connect.changeover.JsonText;
import dev.millrace.connect.changeover.SnapshotSelection;
import dev.millrace.connect.changeover.Stages;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.connect.record.RecordFormat;
import dev.millrace.json.BsonBytes;
import dev.millrace.model.Change;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Headers;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Writes Debezium's envelope: the document before and after the change, and its source. */
final class DebeziumFormat implements RecordFormat {
  /** The size in bytes of an empty BSON array. */
  private static final int EMPTY_ARRAY_BYTES = 5;

  private static final long MICROS_PER_MILLI = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Options options;
  private final InstantSource clock;
  private final Map<Namespace, CollectionForm> collections = new HashMap<>();

  /**
   * The settings of the format.
   *
   * @param server the value of {@code topic.prefix}
   * @param documents the JSON format of {@code before} and {@code after}
   * @param updates the JSON format of changed fields
   * @param tombstones whether a tombstone follows each delete
   * @param skipped the operations to skip, among {@code c}, {@code u} and {@code d}
   * @param match the filter for events
   * @param pipeline removes fields, also from snapshots, which must not publish what changes hide
   * @param headers the headers of every record
   */
  record Options(
      Topics topics,
      String server,
      JsonText documents,
      JsonText updates,
      FieldRules fields,
      boolean tombstones,
      List<String> skipped,
      EventMatch match,
      Stages pipeline,
      SnapshotSelection snapshots,
      Headers headers) {}

  DebeziumFormat(Options options, InstantSource clock) {
    this.options = options;
    this.clock = clock;
  }

  /** Order matters, because Debezium's outbox router gives many documents the same record key. */
  @Override
  public boolean needsOrderedSnapshots() {
    return true;
  }

  @Override
  public String topic(Namespace collection) {
    return options.topics().of(collection);
  }

  @Override
  public void write(Change change, Consumer<OutgoingRecord> records) {
    switch (change) {
      case Change.Read read ->
          writeSnapshotDocument(read.namespace(), read.id(), read.document(), records);
      case Change.Renewed renewed ->
          writeSnapshotDocument(renewed.namespace(), renewed.id(), renewed.document(), records);
      case Change.Upsert upsert -> writeEvent(upsert.event(), upsert.id(), records);
      case Change.Patch patch -> writeEvent(patch.event(), patch.id(), records);
      case Change.Delete delete -> writeEvent(delete.event(), delete.id(), records);
      case Change.Reset reset -> options.snapshots().warnIfLeftOut(reset);
      default -> {
        // Debezium writes no records for events about whole collections or databases.
      }
    }
  }

  private void writeEvent(Event event, RawValue id, Consumer<OutgoingRecord> records) {
    String operation =
        switch (event.operation()) {
          case INSERT -> "c";
          case DELETE -> "d";
          default -> "u";
        };
    if (options.skipped().contains(operation) || !options.match().passes(event)) {
      return;
    }
    Namespace namespace = event.namespace();
    CollectionForm form = form(namespace);
    Map<String, RawValue> fields = Fields.of(options.pipeline().project(event.raw()));
    Struct value = new Struct(form.value());
    if (event.operation() != Operation.INSERT) {
      value.put("before", document(fields.get("fullDocumentBeforeChange"), form));
    }
    if (event.operation() != Operation.DELETE) {
      value.put("after", document(fields.get("fullDocument"), form));
    }
    RawValue update = fields.get("updateDescription");
    if (update != null) {
      value.put("updateDescription", updated(Fields.of(update), form.fields()));
    }
    RawValue wallTime = fields.get("wallTime");
    long millis = wallTime == null ? event.time().getTime() * 1_000L : int64(wallTime);
    Struct source = source(namespace, millis).put("ord", event.time().getInc());
    RawValue session = fields.get("lsid");
    RawValue transaction = fields.get("txnNumber");
    if (session != null && transaction != null) {
      source.put("lsid", JsonText.COMPACT_STRICT.of(session)).put("txnNumber", int64(transaction));
    }
    if (wallTime != null) {
      source.put("wallTime", millis);
    }
    deliver(form, id, value, source, operation, records);
  }

  private static long int64(RawValue value) {
    return BsonBytes.readInt64(value.bytes(), value.offset());
  }

  private void writeSnapshotDocument(
      Namespace namespace,
      RawValue id,
      @Nullable RawValue document,
      Consumer<OutgoingRecord> records) {
    CollectionForm form = form(namespace);
    Struct value = new Struct(form.value());
    if (document != null) {
      value.put("after", document(options.pipeline().projectFullDocument(document), form));
    }
    Struct source = source(namespace, clock.millis()).put("ord", -1).put("snapshot", "true");
    deliver(form, id, value, source, document == null ? "d" : "r", records);
  }

  private void deliver(
      CollectionForm form,
      RawValue id,
      Struct value,
      Struct source,
      String operation,
      Consumer<OutgoingRecord> records) {
    value.put("source", source).put("op", operation).put("ts_ms", clock.millis());
    Struct key = new Struct(form.key()).put("id", JsonText.COMPACT_RELAXED.of(id));
    records.accept(
        new OutgoingRecord(
            form.topic(), form.key(), key, form.value(), value, null, options.headers()));
    if (operation.equals("d") && options.tombstones()) {
      records.accept(
          new OutgoingRecord(form.topic(), form.key(), key, null, null, null, options.headers()));
    }
  }

  private Struct source(Namespace namespace, long millis) {
    return new Struct(Schemas.SOURCE)
        .put("version", Schemas.VERSION)
        .put("connector", "mongodb")
        .put("name", options.server())
        .put("ts_ms", millis)
        .put("db", namespace.database())
        .put("ts_us", millis * MICROS_PER_MILLI)
        .put("ts_ns", millis * NANOS_PER_MILLI)
        .put("collection", namespace.collection());
  }

  private @Nullable String document(@Nullable RawValue document, CollectionForm form) {
    if (document == null || document.type() != BsonBytes.DOCUMENT) {
      return null;
    }
    if (form.fields().isEmpty()) {
      return options.documents().of(document);
    }
    BsonDocument changed = document.toDocument();
    form.fields().applyTo(changed);
    return options.documents().of(changed);
  }

  private Struct updated(Map<String, RawValue> update, FieldRules fields) {
    Struct struct = new Struct(Schemas.UPDATE);
    List<String> removed =
        array(update.get("removedFields")).stream()
            .map(field -> fields.name(field.asString().getValue()))
            .filter(Objects::nonNull)
            .toList();
    if (!removed.isEmpty()) {
      struct.put("removedFields", removed);
    }
    RawValue set = update.get("updatedFields");
    if (set != null) {
      struct.put("updatedFields", changes(set, fields));
    }
    List<Struct> truncated =
        array(update.get("truncatedArrays")).stream()
            .map(each -> truncated(each.asDocument(), fields))
            .filter(Objects::nonNull)
            .toList();
    if (!truncated.isEmpty()) {
      struct.put("truncatedArrays", truncated);
    }
    return struct;
  }

  private static List<BsonValue> array(@Nullable RawValue array) {
    return array == null || array.length() == EMPTY_ARRAY_BYTES
        ? List.of()
        : array.toValue().asArray();
  }

  private String changes(RawValue set, FieldRules fields) {
    if (fields.isEmpty()) {
      return options.updates().of(set);
    }
    BsonDocument changed = set.toDocument();
    fields.applyToChanges(changed);
    return options.updates().of(changed);
  }

  private static @Nullable Struct truncated(BsonDocument array, FieldRules fields) {
    String name = fields.name(array.getString("field").getValue());
    return name == null
        ? null
        : new Struct(Schemas.TRUNCATED)
            .put("field", name)
            .put("size", array.getNumber("newSize").intValue());
  }

  private CollectionForm form(Namespace namespace) {
    return collections.computeIfAbsent(
        namespace,
        each -> {
          String topic = options.topics().of(each);
          String name = options.topics().schemaName(topic);
          return new CollectionForm(
              topic, Schemas.key(name), Schemas.envelope(name), options.fields().in(each));
        });
  }
}
