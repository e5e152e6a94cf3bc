package dev.millrace.connect.mongokafka;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/**
 * Converts Avro schemas to Connect schemas. Rejects {@code enum}, {@code fixed}, recursive records,
 * and unions other than one type with null.
 */
final class AvroSchemas {
  /** The default schema of record keys. */
  static final String DEFAULT_KEY =
      """
      {"type": "record", "name": "keySchema", "fields": [{"name": "_id", "type": "string"}]}\
      """;

  /** The default schema of change events, as in version 2.0 of MongoDB's connector. */
  static final String DEFAULT_VALUE =
      """
      {"type": "record", "name": "ChangeStream", "fields": [
        {"name": "_id", "type": "string"},
        {"name": "operationType", "type": ["string", "null"]},
        {"name": "fullDocumentBeforeChange", "type": ["string", "null"]},
        {"name": "fullDocument", "type": ["string", "null"]},
        {"name": "ns", "type": [{"type": "record", "name": "ns", "fields": [
          {"name": "db", "type": "string"}, {"name": "coll", "type": ["string", "null"]}]}, "null"]},
        {"name": "to", "type": [{"type": "record", "name": "to", "fields": [
          {"name": "db", "type": "string"}, {"name": "coll", "type": ["string", "null"]}]}, "null"]},
        {"name": "documentKey", "type": ["string", "null"]},
        {"name": "updateDescription", "type": [{"type": "record", "name": "updateDescription", "fields": [
          {"name": "updatedFields", "type": ["string", "null"]},
          {"name": "removedFields", "type": [{"type": "array", "items": "string"}, "null"]},
          {"name": "truncatedArrays", "type": [{"type": "array", "items": {
            "type": "record", "name": "truncatedArray", "fields": [
              {"name": "field", "type": "string"}, {"name": "newSize", "type": "int"}]}}, "null"]},
          {"name": "disambiguatedPaths", "type": ["string", "null"]}]}, "null"]},
        {"name": "clusterTime", "type": ["string", "null"]},
        {"name": "txnNumber", "type": ["long", "null"]},
        {"name": "lsid", "type": [{"type": "record", "name": "lsid", "fields": [
          {"name": "id", "type": "string"}, {"name": "uid", "type": "string"}]}, "null"]}]}\
      """;

  private final Map<String, BsonDocument> records = new HashMap<>();
  private final List<String> enclosingRecords = new ArrayList<>();

  private AvroSchemas() {}

  /**
   * Parses the schema of an Avro record.
   *
   * @throws IllegalArgumentException with the reason, if the schema is invalid or unsupported
   */
  static Schema read(String json) {
    try {
      BsonDocument schema = BsonDocument.parse(json);
      if (!schema.getString("type", new BsonString("")).getValue().equals("record")) {
        throw new IllegalArgumentException("the schema must be a record");
      }
      return new AvroSchemas().schema(schema, "", false, null);
    } catch (JsonParseException | BsonInvalidOperationException | DataException e) {
      throw new IllegalArgumentException("it is no Avro schema: " + e.getMessage(), e);
    }
  }

  private Schema schema(
      BsonValue type, String namespace, boolean optional, @Nullable BsonValue defaultValue) {
    return switch (type) {
      case BsonArray union -> schema(nonNullType(union), namespace, true, null);
      case BsonString name -> {
        BsonDocument known = records.get(fullName(name.getValue(), namespace));
        yield known != null
            ? record(known, namespace, optional, defaultValue)
            : built(primitive(name.getValue()), optional, defaultValue);
      }
      case BsonDocument complex ->
          switch (required(complex, "type")) {
            case BsonString name when name.getValue().equals("record") ->
                record(complex, namespace, optional, defaultValue);
            case BsonString name when name.getValue().equals("array") ->
                built(
                    SchemaBuilder.array(schema(required(complex, "items"), namespace, false, null)),
                    optional,
                    defaultValue);
            case BsonString name when name.getValue().equals("map") ->
                built(
                    SchemaBuilder.map(
                        Schema.STRING_SCHEMA,
                        schema(required(complex, "values"), namespace, false, null)),
                    optional,
                    defaultValue);
            case BsonValue inner -> schema(inner, namespace, optional, defaultValue);
          };
      default -> throw new IllegalArgumentException(type + " is no type");
    };
  }

  private static BsonValue required(BsonDocument type, String name) {
    BsonValue part = type.get(name);
    if (part == null) {
      throw new IllegalArgumentException("\"" + name + "\" is missing in " + type);
    }
    return part;
  }

  private static BsonValue nonNullType(BsonArray union) {
    List<BsonValue> types =
        union.stream().filter(each -> !each.equals(new BsonString("null"))).toList();
    if (types.size() != 1 || union.size() != 2) {
      throw new IllegalArgumentException("a union must be of one type and null, unlike " + union);
    }
    return types.getFirst();
  }

  private static SchemaBuilder primitive(String name) {
    return switch (name) {
      case "string" -> SchemaBuilder.string();
      case "bytes" -> SchemaBuilder.bytes();
      case "int" -> SchemaBuilder.int32();
      case "long" -> SchemaBuilder.int64();
      case "float" -> SchemaBuilder.float32();
      case "double" -> SchemaBuilder.float64();
      case "boolean" -> SchemaBuilder.bool();
      case "enum" -> throw new IllegalArgumentException("use string in place of enum");
      case "fixed" -> throw new IllegalArgumentException("use bytes in place of fixed");
      default -> throw new IllegalArgumentException("\"" + name + "\" is no type");
    };
  }

  private Schema record(
      BsonDocument type, String outer, boolean optional, @Nullable BsonValue defaultValue) {
    String name = type.getString("name").getValue();
    String own = type.getString("namespace", new BsonString(outer)).getValue();
    String full = fullName(name, own);
    String namespace = full.contains(".") ? full.substring(0, full.lastIndexOf('.')) : "";
    if (enclosingRecords.contains(full)) {
      throw new IllegalArgumentException("the record " + full + " contains itself");
    }
    enclosingRecords.add(full);
    records.put(full, type);
    SchemaBuilder builder = SchemaBuilder.struct().name(full);
    for (BsonValue each : type.getArray("fields")) {
      BsonDocument field = each.asDocument();
      builder.field(
          field.getString("name").getValue(),
          schema(required(field, "type"), namespace, false, field.get("default")));
    }
    enclosingRecords.remove(full);
    return built(builder, optional, defaultValue);
  }

  private static String fullName(String name, String namespace) {
    return name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name;
  }

  private static Schema built(
      SchemaBuilder builder, boolean optional, @Nullable BsonValue defaultValue) {
    if (optional) {
      builder.optional();
    }
    if (defaultValue != null) {
      builder.defaultValue(value(builder, defaultValue));
    }
    return builder.build();
  }

  private static Object value(Schema schema, BsonValue json) {
    return switch (schema.type()) {
      case STRING -> json.asString().getValue();
      case BYTES -> json.asString().getValue().getBytes(StandardCharsets.ISO_8859_1);
      case INT32 -> json.asNumber().intValue();
      case INT64 -> json.asNumber().longValue();
      case FLOAT32 -> (float) json.asNumber().doubleValue();
      case FLOAT64 -> json.asNumber().doubleValue();
      case BOOLEAN -> json.asBoolean().getValue();
      case ARRAY -> json.asArray().stream().map(each -> value(schema.valueSchema(), each)).toList();
      case MAP -> {
        Map<String, Object> map = new LinkedHashMap<>();
        json.asDocument().forEach((name, each) -> map.put(name, value(schema.valueSchema(), each)));
        yield map;
      }
      case STRUCT -> {
        Struct struct = new Struct(schema);
        for (Field field : schema.fields()) {
          BsonValue each = json.asDocument().get(field.name());
          if (each != null) {
            struct.put(field, value(field.schema(), each));
          }
        }
        yield struct;
      }
      default -> throw new IllegalArgumentException("no default for " + schema.type());
    };
  }
}
