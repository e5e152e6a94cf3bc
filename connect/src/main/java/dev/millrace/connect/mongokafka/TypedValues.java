package dev.millrace.connect.mongokafka;

import dev.millrace.connect.changeover.JsonText;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.data.Values;
import org.apache.kafka.connect.errors.DataException;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Converts BSON values to Connect values of a given schema.
 *
 * @param text writes a value as JSON if the schema requires a string and the value is not one
 */
record TypedValues(JsonText text) {
  /**
   * @throws DataException if the value cannot be converted to the schema's type, or lacks a
   *     required field
   */
  @Nullable Object of(Schema schema, BsonValue value) {
    if (value.isNull() && schema.isOptional()) {
      return null;
    }
    return switch (schema.type()) {
      case INT8, INT16, INT32, INT64, FLOAT32, FLOAT64 -> number(schema, value);
      case BOOLEAN ->
          value.isBoolean() ? value.asBoolean().getValue() : typeMismatch(schema, value);
      case STRING -> string(value);
      case BYTES -> bytes(schema, value);
      case ARRAY ->
          value.isArray()
              ? value.asArray().stream()
                  .map(each -> of(schema.valueSchema(), each))
                  .collect(ArrayList::new, ArrayList::add, ArrayList::addAll)
              : typeMismatch(schema, value);
      case MAP ->
          value.isDocument() ? map(schema, value.asDocument()) : typeMismatch(schema, value);
      case STRUCT ->
          value.isDocument() ? struct(schema, value.asDocument()) : typeMismatch(schema, value);
    };
  }

  private static Object typeMismatch(Schema schema, BsonValue value) {
    throw new DataException(
        "a value of type %s is no %s".formatted(value.getBsonType(), schema.type().getName()));
  }

  private static Object number(Schema schema, BsonValue value) {
    Object number =
        switch (value.getBsonType()) {
          case INT32, INT64 -> integer(value.asNumber());
          case DOUBLE -> value.asDouble().getValue();
          case TIMESTAMP -> value.asTimestamp().getTime() * 1_000L;
          case DATE_TIME -> value.asDateTime().getValue();
          default -> typeMismatch(schema, value);
        };
    Object sized =
        switch (schema.type()) {
          case INT8 -> Values.convertToByte(schema, number);
          case INT16 -> Values.convertToShort(schema, number);
          case INT32 -> Values.convertToInteger(schema, number);
          case INT64 -> Values.convertToLong(schema, number);
          case FLOAT32 -> Values.convertToFloat(schema, number);
          default -> Values.convertToDouble(schema, number);
        };
    return switch (schema.name()) {
      case Time.LOGICAL_NAME -> Values.convertToTime(schema, sized);
      case Date.LOGICAL_NAME -> Values.convertToDate(schema, sized);
      case Timestamp.LOGICAL_NAME -> Values.convertToTimestamp(schema, sized);
      case null, default -> sized;
    };
  }

  private static Object integer(BsonNumber number) {
    return number.isInt32() ? (Object) number.intValue() : (Object) number.longValue();
  }

  private String string(BsonValue value) {
    if (value.isString()) {
      return value.asString().getValue();
    }
    String json = text.of(value);
    return json.startsWith("\"") && json.endsWith("\"")
        ? json.substring(1, json.length() - 1)
        : json;
  }

  private static Object bytes(Schema schema, BsonValue value) {
    return switch (value.getBsonType()) {
      case STRING -> value.asString().getValue().getBytes(StandardCharsets.UTF_8);
      case BINARY -> value.asBinary().getData();
      case DOCUMENT -> RawValue.of(value.asDocument()).copy();
      case DECIMAL128 ->
          Decimal.LOGICAL_NAME.equals(schema.name())
              ? value.asDecimal128().getValue().bigDecimalValue()
              : typeMismatch(schema, value);
      default -> typeMismatch(schema, value);
    };
  }

  private Object map(Schema schema, BsonDocument document) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    document.forEach((name, value) -> map.put(name, of(schema.valueSchema(), value)));
    return map;
  }

  private Struct struct(Schema schema, BsonDocument document) {
    Struct struct = new Struct(schema);
    for (Field field : schema.fields()) {
      BsonValue value = find(field.name(), document);
      if (value != null) {
        struct.put(field, of(field.schema(), value));
      } else if (field.schema().defaultValue() != null) {
        struct.put(field, field.schema().defaultValue());
      } else if (!field.schema().isOptional()) {
        throw new DataException("the field \"" + field.name() + "\" is missing");
      }
    }
    return struct;
  }

  /** Finds a field by its literal name, or else treats the name as a dotted path. */
  private static @Nullable BsonValue find(String name, BsonDocument document) {
    BsonValue value = document.get(name);
    int dot = name.indexOf('.');
    return value == null
            && dot > 0
            && dot < name.length() - 1
            && document.get(name.substring(0, dot)) instanceof BsonDocument inner
        ? find(name.substring(dot + 1), inner)
        : value;
  }
}
