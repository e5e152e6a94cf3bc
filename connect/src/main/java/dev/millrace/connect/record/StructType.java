package dev.millrace.connect.record;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The inferred type of a collection's documents, or of a nested object. Fields are only added, and
 * never change their type, so each schema can read the records of earlier schemas. A value of
 * another type gets its own field, such as {@code price_string}. Not thread-safe.
 */
final class StructType {
  /** Limits the schema's size. An object with more fields probably uses its keys as data. */
  private static final int MAX_FIELDS = 500;

  /** The field that holds, as JSON, all fields beyond {@code MAX_FIELDS}. */
  private static final String OTHERS = "other_fields";

  /** What Avro does not allow in the name of a type. */
  private static final Pattern ILLEGAL = Pattern.compile("[^A-Za-z0-9_.]");

  /** Matches before a digit that begins a part of a dotted name, which Avro does not allow. */
  private static final Pattern DIGIT = Pattern.compile("(?<=^|\\.)(?=[0-9])");

  private final String name;

  /** The schema fields for each MongoDB field name: one per type, in order of appearance. */
  private final Map<String, List<Field>> fields = new LinkedHashMap<>();

  private final Set<String> names = new TreeSet<>(Set.of(OTHERS));
  private boolean hasOthers;
  private @Nullable Schema schema;

  private record Field(String name, ValueType type) {}

  StructType(String name) {
    this.name = legal(name);
  }

  /** Converts a name to a valid Avro type name. */
  static String legal(String name) {
    return DIGIT.matcher(ILLEGAL.matcher(name).replaceAll("_")).replaceAll("_");
  }

  /** Returns the schema. The struct and all its fields are optional. */
  Schema schema() {
    Schema known = schema;
    if (known == null) {
      SchemaBuilder builder = SchemaBuilder.struct().name(name).optional();
      for (List<Field> variants : fields.values()) {
        variants.forEach(field -> builder.field(field.name(), field.type().schema()));
      }
      if (hasOthers) {
        builder.field(OTHERS, Schema.OPTIONAL_STRING_SCHEMA);
      }
      known = builder.build();
      schema = known;
    }
    return known;
  }

  /** Adds the document's new fields to this type, and returns whether the type has changed. */
  boolean learn(BsonDocument document) {
    boolean isNew = false;
    for (Map.Entry<String, BsonValue> each : document.entrySet()) {
      isNew |= learn(each.getKey(), each.getValue());
    }
    if (isNew) {
      schema = null;
    }
    return isNew;
  }

  private boolean learn(String key, BsonValue value) {
    List<Field> variants = fields.getOrDefault(key, List.of());
    for (Field field : variants) {
      ValueType.Fit fit = field.type().learn(value);
      if (fit != ValueType.Fit.NO) {
        return fit == ValueType.Fit.EXTENDED;
      }
    }
    String fieldName = freeName(key, value);
    ValueType type = ValueType.of(value, name + "." + fieldName);
    if (type == null) {
      // Add no field yet: the value is null or an empty array, which does not show its type.
      return false;
    }
    if (names.size() > MAX_FIELDS) {
      boolean isNew = !hasOthers;
      hasOthers = true;
      return isNew;
    }
    names.add(fieldName);
    fields.computeIfAbsent(key, any -> new ArrayList<>()).add(new Field(fieldName, type));
    return true;
  }

  private String freeName(String key, BsonValue value) {
    String fieldName = key;
    while (names.contains(fieldName)) {
      fieldName += "_" + ValueType.kindName(value);
    }
    return fieldName;
  }

  /** Converts a document to a struct. Call {@code learn} with the document first. */
  Struct struct(BsonDocument document) {
    Struct struct = new Struct(schema());
    BsonDocument others = new BsonDocument();
    document.forEach((key, value) -> {
      for (Field field : fields.getOrDefault(key, List.of())) {
        if (field.type().accepts(value)) {
          struct.put(field.name(), field.type().convert(value));
          return;
        }
      }
      if (hasOthers && !value.isNull()) {
        others.append(key, value);
      }
    });
    if (!others.isEmpty()) {
      struct.put(OTHERS, ValueType.json(others));
    }
    return struct;
  }

  BsonDocument toDocument() {
    BsonArray all = new BsonArray();
    fields.forEach((key, variants) -> {
      for (Field field : variants) {
        all.add(
            field
                .type()
                .toDocument()
                .append("key", new BsonString(key))
                .append("name", new BsonString(field.name())));
      }
    });
    return new BsonDocument("fields", all).append("others", BsonBoolean.valueOf(hasOthers));
  }

  static StructType of(String name, BsonDocument document) {
    StructType type = new StructType(name);
    type.hasOthers = document.getBoolean("others").getValue();
    for (BsonValue each : document.getArray("fields")) {
      BsonDocument field = each.asDocument();
      String fieldName = field.getString("name").getValue();
      type.names.add(fieldName);
      type.fields
          .computeIfAbsent(field.getString("key").getValue(), any -> new ArrayList<>())
          .add(new Field(fieldName, ValueType.of(field, type.name + "." + fieldName)));
    }
    return type;
  }
}
