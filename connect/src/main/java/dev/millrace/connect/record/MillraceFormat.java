package dev.millrace.connect.record;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.options.IdRange;
import dev.millrace.targets.kafka.ChangeRecords;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * The records that {@code millrace run} writes to Kafka, with JSON as text: for the worker's {@code
 * ByteArrayConverter} or {@code StringConverter}.
 */
public final class MillraceFormat implements RecordFormat {
  private final ChangeRecords records;
  private final TextForm keys;
  private final TextForm values;
  private Predicate<Namespace> follows = any -> true;
  private IdRange range = IdRange.ALL;

  public MillraceFormat(ChangeRecords records, TextForm keys, TextForm values) {
    this.records = records;
    this.keys = keys;
    this.values = values;
  }

  @Override
  public void limit(IdRange documents) {
    range = documents;
  }

  @Override
  public void begin(SchemaStore schemas, Predicate<Namespace> collections) {
    follows = collections;
  }

  @Override
  public String topic(Namespace collection) {
    return records.topic(collection);
  }

  @Override
  public void write(Change change, Consumer<OutgoingRecord> to) {
    boolean isOfRange = change instanceof Change.Reset || change instanceof Change.Swept;
    if (!isOfRange && !(change instanceof Change.OnDocument) && range.from() != null) {
      // If several tasks share a collection by _id ranges, each sees events such as its drop. Only
      // the task with the first range writes them, so that they appear once.
      return;
    }
    UnaryOperator<byte[]> limited =
        isOfRange && !range.isAll() ? this::withRange : UnaryOperator.identity();
    for (ChangeRecords.One each : records.of(change, follows)) {
      ConnectHeaders headers = new ConnectHeaders();
      for (Header header : each.headers()) {
        headers.addString(header.key(), text(header.value()));
      }
      byte @Nullable [] value = each.value();
      to.accept(
          new OutgoingRecord(
              each.topic(),
              keys.schema(),
              keys.of(limited.apply(each.key())),
              value == null ? null : values.schema(),
              value == null ? null : values.of(limited.apply(value)),
              null,
              headers));
    }
  }

  /** Appends a {@code range} field with this task's {@code _id} bounds to a JSON object. */
  private byte[] withRange(byte[] utf8) {
    BsonDocument bounds = new BsonDocument();
    if (range.from() != null) {
      bounds.append("from", range.from());
    }
    if (range.to() != null) {
      bounds.append("to", range.to());
    }
    String json = text(utf8);
    return "%s, \"range\": %s}"
        .formatted(json.substring(0, json.length() - 1), text(records.json(bounds)))
        .getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] utf8) {
    return new String(utf8, StandardCharsets.UTF_8);
  }
}
