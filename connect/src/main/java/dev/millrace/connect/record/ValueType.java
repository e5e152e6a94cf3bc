package dev.millrace.connect.record;

import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Timestamp;
import org.bson.BsonBinarySubType;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The type of a field.
 *
 * @param object the fields of an {@link Kind#OBJECT}; otherwise null
 * @param element the element type of an {@link Kind#ARRAY}; otherwise null
 */
record ValueType(Kind kind, @Nullable StructType object, @Nullable ValueType element) {
  /** Above this, a double cannot represent every integer. */
  private static final long MAX_EXACT_INTEGER = 1L << 53;

  /** The Kafka Connect types to which BSON types are mapped. */
  enum Kind {
    LONG,
    DOUBLE,
    BOOLEAN,
    /** Also ObjectIds, UUIDs and decimals. */
    STRING,
    TIMESTAMP,
    BYTES,
    OBJECT,
    ARRAY,
    /** Any other type, or an array of mixed types, as plain JSON in a string. */
    JSON
  }

  /** Whether a type can hold a value. */
  enum Fit {
    YES,
    /** The value fits now that fields were added to the type. */
    EXTENDED,
    NO
  }

  private static ValueType of(Kind kind) {
    return new ValueType(kind, null, null);
  }

  private static Kind kind(BsonValue value) {
    return switch (value.getBsonType()) {
      case INT32, INT64 -> Kind.LONG;
      case DOUBLE -> Kind.DOUBLE;
      case BOOLEAN -> Kind.BOOLEAN;
      case STRING, OBJECT_ID, DECIMAL128, SYMBOL -> Kind.STRING;
      case DATE_TIME -> Kind.TIMESTAMP;
      case BINARY -> isUuid(value) ? Kind.STRING : Kind.BYTES;
      case DOCUMENT -> Kind.OBJECT;
      case ARRAY -> Kind.ARRAY;
      default -> Kind.JSON;
    };
  }

  private static boolean isUuid(BsonValue value) {
    return value.isBinary()
        && value.asBinary().getType() == BsonBinarySubType.UUID_STANDARD.getValue()
        && value.asBinary().getData().length == 16;
  }

  static String kindName(BsonValue value) {
    return kind(value).name().toLowerCase(Locale.ROOT);
  }

  /**
   * Infers the type of a value; null if the value does not show it, as with null or an empty array.
   *
   * @param name the schema name to use if the value is an object
   */
  static @Nullable ValueType of(BsonValue value, String name) {
    if (value.isNull()) {
      return null;
    }
    Kind kind = kind(value);
    return switch (kind) {
      case OBJECT -> {
        StructType object = new StructType(name);
        object.learn(value.asDocument());
        yield new ValueType(kind, object, null);
      }
      case ARRAY -> {
        ValueType element = null;
        for (BsonValue each : value.asArray()) {
          element = element == null ? of(each, name) : element;
          if (element != null && !each.isNull() && element.learn(each) == Fit.NO) {
            yield of(Kind.JSON);
          }
        }
        yield element == null ? null : new ValueType(kind, null, element);
      }
      default -> of(kind);
    };
  }

  Schema schema() {
    return switch (kind) {
      case LONG -> Schema.OPTIONAL_INT64_SCHEMA;
      case DOUBLE -> Schema.OPTIONAL_FLOAT64_SCHEMA;
      case BOOLEAN -> Schema.OPTIONAL_BOOLEAN_SCHEMA;
      case STRING, JSON -> Schema.OPTIONAL_STRING_SCHEMA;
      case TIMESTAMP -> Timestamp.builder().optional().build();
      case BYTES -> Schema.OPTIONAL_BYTES_SCHEMA;
      case OBJECT -> Objects.requireNonNull(object).schema();
      case ARRAY ->
          SchemaBuilder.array(Objects.requireNonNull(element).schema()).optional().build();
    };
  }

  /** Extends this type to hold a value, if that only requires new fields in objects. */
  Fit learn(BsonValue value) {
    if (!accepts(value)) {
      return Fit.NO;
    }
    if (value.isNull()) {
      return Fit.YES;
    }
    if (kind == Kind.OBJECT) {
      return Objects.requireNonNull(object).learn(value.asDocument()) ? Fit.EXTENDED : Fit.YES;
    }
    Fit all = Fit.YES;
    if (kind == Kind.ARRAY) {
      for (BsonValue each : value.asArray()) {
        boolean isExtended = Objects.requireNonNull(element).learn(each) == Fit.EXTENDED;
        all = isExtended ? Fit.EXTENDED : all;
      }
    }
    return all;
  }

  /** Whether this type can hold a value, possibly after new fields are added to objects. */
  boolean accepts(BsonValue value) {
    if (value.isNull()) {
      return true;
    }
    return switch (kind) {
      case LONG ->
          kind(value) == Kind.LONG
              || (value.isDouble()
                  && value.asDouble().getValue() == Math.rint(value.asDouble().getValue())
                  && Math.abs(value.asDouble().getValue()) <= MAX_EXACT_INTEGER);
      case DOUBLE ->
          value.isDouble()
              || (kind(value) == Kind.LONG
                  && Math.abs(value.asNumber().longValue()) <= MAX_EXACT_INTEGER);
      case ARRAY ->
          value.isArray()
              && value.asArray().stream().allMatch(Objects.requireNonNull(element)::accepts);
      case JSON -> true;
      default -> kind(value) == kind;
    };
  }

  /** Converts a value for Kafka Connect. {@link #accepts} must be true for it. */
  @SuppressWarnings("JavaUtilDate") // Kafka Connect requires Date for timestamps
  @Nullable Object convert(BsonValue value) {
    if (value.isNull()) {
      return null;
    }
    return switch (kind) {
      case LONG -> value.asNumber().longValue();
      case DOUBLE -> value.asNumber().doubleValue();
      case BOOLEAN -> value.asBoolean().getValue();
      case STRING -> text(value);
      case TIMESTAMP -> new Date(value.asDateTime().getValue());
      case BYTES -> value.asBinary().getData();
      case OBJECT -> Objects.requireNonNull(object).struct(value.asDocument());
      case ARRAY -> {
        List<@Nullable Object> elements = new ArrayList<>();
        value
            .asArray()
            .forEach(each -> elements.add(Objects.requireNonNull(element).convert(each)));
        yield elements;
      }
      case JSON -> json(value);
    };
  }

  private static String text(BsonValue value) {
    return switch (value.getBsonType()) {
      case STRING -> value.asString().getValue();
      case OBJECT_ID -> value.asObjectId().getValue().toHexString();
      case DECIMAL128 -> value.asDecimal128().getValue().toString();
      case SYMBOL -> value.asSymbol().getSymbol();
      default -> value.asBinary().asUuid().toString();
    };
  }

  static String json(BsonValue value) {
    RawValue raw = RawValue.of(value);
    JsonBuffer json = new JsonBuffer();
    BsonJson.value(raw.type(), raw.bytes(), raw.offset(), JsonMode.PLAIN, json);
    return new String(json.toByteArray(), StandardCharsets.UTF_8);
  }

  BsonDocument toDocument() {
    BsonDocument document = new BsonDocument("kind", new BsonString(kind.name()));
    if (object != null) {
      document.append("object", object.toDocument());
    }
    if (element != null) {
      document.append("element", element.toDocument());
    }
    return document;
  }

  static ValueType of(BsonDocument document, String name) {
    return new ValueType(
        Kind.valueOf(document.getString("kind").getValue()),
        document.containsKey("object") ? StructType.of(name, document.getDocument("object")) : null,
        document.containsKey("element") ? of(document.getDocument("element"), name) : null);
  }
}
