package dev.millrace.tap;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.BsonBytes;
import dev.millrace.model.RawValue;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import tools.jackson.databind.JsonNode;

/**
 * Keeps NaN and Infinity out of the fields that the catalog declares as numbers. JSON has no such
 * numbers, and as text they would make the target fail or change the column. Not thread-safe.
 */
final class DeclaredNumbers {
  private final TapStream stream;
  private final boolean hasNumbers;
  private final WarnOnce warnings = new WarnOnce(DeclaredNumbers.class);

  DeclaredNumbers(TapStream stream) {
    this.stream = stream;
    String schema = stream.fields().schema().toString();
    this.hasNumbers = schema.contains("\"number\"") || schema.contains("\"integer\"");
  }

  /**
   * Replaces such values by null, or leaves their fields out if the catalog does not allow null.
   */
  RawValue withoutNonFinite(RawValue document) {
    if (!hasNumbers || !hasNonFinite(document.bytes(), document.offset())) {
      return document;
    }
    BsonDocument edited = document.toDocument();
    for (String field : List.copyOf(edited.keySet())) {
      if (!field.equals("_id") && editField(edited, field, List.of(stream.fields().schema()))) {
        warnings.warn(
            field,
            () ->
                Warning.of(
                        "MR-TAP-VALUES",
                        "{stream}: the target gets no value for NaN and Infinity in the field {field}, because the catalog declares a number there",
                        stream.id(),
                        field)
                    .advice("To keep them, declare a string")
                    .about(stream.namespace()));
      }
    }
    return RawValue.of(edited);
  }

  /**
   * Removes NaN and Infinity from one field of an object, and returns whether it has found any.
   *
   * @param schemas the schema of the object, and those in its {@code anyOf} and {@code oneOf}
   */
  private static boolean editField(BsonDocument object, String field, List<JsonNode> schemas) {
    List<JsonNode> own = within(schemas, it -> it.path("properties").path(field));
    BsonValue value = Objects.requireNonNull(object.get(field));
    if (!isMisfit(value, own)) {
      return editInside(value, own);
    }
    if (allows(own, "null")) {
      object.put(field, BsonNull.VALUE);
    } else {
      object.remove(field);
    }
    return true;
  }

  private static boolean editInside(BsonValue value, List<JsonNode> schemas) {
    boolean hasChanged = false;
    if (value instanceof BsonDocument object) {
      for (String field : List.copyOf(object.keySet())) {
        hasChanged |= editField(object, field, schemas);
      }
    } else if (value instanceof BsonArray array) {
      List<JsonNode> items = within(schemas, it -> it.path("items"));
      for (int i = 0; i < array.size(); i++) {
        if (isMisfit(array.get(i), items)) {
          array.set(i, BsonNull.VALUE);
          hasChanged = true;
        }
        hasChanged |= editInside(array.get(i), items);
      }
    }
    return hasChanged;
  }

  /** Returns a part of each schema, with the alternatives that this part lists. */
  private static List<JsonNode> within(List<JsonNode> schemas, UnaryOperator<JsonNode> part) {
    return schemas.stream()
        .map(part)
        .flatMap(it ->
            Stream.concat(
                Stream.of(it),
                Stream.of("anyOf", "oneOf").flatMap(key -> it.path(key).valueStream())))
        .toList();
  }

  private static boolean isMisfit(BsonValue value, List<JsonNode> schemas) {
    boolean isNonFinite =
        (value instanceof BsonDouble number && !Double.isFinite(number.getValue()))
            || (value instanceof BsonDecimal128 decimal && !decimal.getValue().isFinite());
    return isNonFinite
        && (allows(schemas, "number") || allows(schemas, "integer"))
        && !allows(schemas, "string");
  }

  private static boolean allows(List<JsonNode> schemas, String type) {
    return schemas.stream()
        .map(it -> it.path("type"))
        .flatMap(it -> it.isArray() ? it.valueStream() : Stream.of(it))
        .anyMatch(it -> type.equals(it.stringValue("")));
  }

  /** Searches the bytes, so that only the rare document with such a value must be decoded. */
  private static boolean hasNonFinite(byte[] bson, int offset) {
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    for (int at = offset + 4; at < last; ) {
      byte type = bson[at];
      int value = BsonBytes.cstringEnd(bson, at + 1, last) + 1;
      at = BsonBytes.skipValue(type, bson, value, last);
      boolean isFound =
          switch (type) {
            case BsonBytes.DOUBLE ->
                !Double.isFinite(Double.longBitsToDouble(BsonBytes.readInt64(bson, value)));
            case BsonBytes.DECIMAL128 ->
                !Decimal128.fromIEEE754BIDEncoding(BsonBytes.readInt64(bson, value + 8), 0)
                    .isFinite();
            case BsonBytes.DOCUMENT, BsonBytes.ARRAY -> hasNonFinite(bson, value);
            default -> false;
          };
      if (isFound) {
        return true;
      }
    }
    return false;
  }
}
