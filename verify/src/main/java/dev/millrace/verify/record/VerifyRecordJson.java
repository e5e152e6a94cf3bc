package dev.millrace.verify.record;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.model.Format;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.verify.record.VerifyRecord.Found;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/** The form in which a {@link VerifyRecord} is stored and sent: canonical Extended JSON. */
public final class VerifyRecordJson {
  /**
   * The record's name among the texts of an {@link AuditStore}. No database can have a {@code $} in
   * its name, and the audit of each release ignores a text that it cannot read.
   */
  public static final Namespace KEY = new Namespace("$verify", "findings");

  private static final JsonWriterSettings LOSSLESS =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  private VerifyRecordJson() {}

  public static String write(VerifyRecord record) {
    BsonArray collections = new BsonArray();
    record.collections().forEach((name, it) -> collections.add(document(name, it)));
    return new BsonDocument("format", new BsonInt32(Format.FIRST))
        .append("collections", collections)
        .toJson(LOSSLESS);
  }

  /** Leaves out what is empty, because a comparison can have thousands of equal collections. */
  private static BsonDocument document(Namespace name, Found found) {
    BsonDocument stored =
        new BsonDocument("name", new BsonString(name.toString()))
            .append("whole", BsonBoolean.valueOf(found.isWhole()));
    found.noted().forEach((key, id) -> addPair(stored, "noted", key, id));
    found
        .missingValues()
        .forEach((field, count) ->
            addPair(stored, "missing_values", field.encoded(), new BsonInt64(count)));
    if (found.countedMillis() > 0 && !found.missingValues().isEmpty()) {
      stored.append("counted_millis", new BsonInt64(found.countedMillis()));
    }
    if (found.unnoted() > 0) {
      stored.append("unnoted", new BsonInt64(found.unnoted()));
    }
    found
        .origin()
        .ifPresent(it ->
            stored
                .append("snapshot", new BsonString(it.snapshot()))
                .append("uuid", new BsonString(it.uuid())));
    return stored;
  }

  /** Uses pairs, because a name such as {@code $date} would not be read back as a key. */
  private static void addPair(BsonDocument stored, String list, String name, BsonValue value) {
    stored
        .computeIfAbsent(list, any -> new BsonArray())
        .asArray()
        .add(new BsonArray(List.of(new BsonString(name), value)));
  }

  /** Returns empty for a damaged text, and for one of a newer format. */
  public static Optional<VerifyRecord> read(String json) {
    try {
      BsonDocument stored = BsonDocument.parse(json);
      if (Format.of(stored) > Format.FIRST) {
        return Optional.empty();
      }
      Map<Namespace, Found> collections = new HashMap<>();
      for (BsonValue each : stored.getArray("collections")) {
        BsonDocument one = each.asDocument();
        collections.put(Namespace.parse(one.getString("name").getValue()), found(one));
      }
      return Optional.of(new VerifyRecord(collections));
    } catch (RuntimeException | StackOverflowError e) {
      // The driver throws many kinds of exception for a damaged text, and does not limit nesting.
      return Optional.empty();
    }
  }

  private static Found found(BsonDocument stored) {
    Map<MissingField, Long> missing = new TreeMap<>();
    pairs(stored, "missing_values")
        .forEach((field, count) ->
            missing.put(MissingField.decode(field), count.asNumber().longValue()));
    return new Found(
        pairs(stored, "noted"),
        stored.getNumber("unnoted", new BsonInt64(0)).longValue(),
        missing,
        stored.getNumber("counted_millis", new BsonInt64(0)).longValue(),
        stored.getBoolean("whole").getValue(),
        Optional.ofNullable(stored.get("snapshot"))
            .map(it ->
                new VerifyRecord.Origin(
                    it.asString().getValue(), stored.getString("uuid").getValue())));
  }

  private static Map<String, BsonValue> pairs(BsonDocument stored, String list) {
    Map<String, BsonValue> pairs = new LinkedHashMap<>();
    for (BsonValue each : stored.getArray(list, new BsonArray())) {
      pairs.put(each.asArray().get(0).asString().getValue(), each.asArray().get(1));
    }
    return pairs;
  }
}
