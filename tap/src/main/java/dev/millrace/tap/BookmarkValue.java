package dev.millrace.tap;

import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.UUID;
import org.bson.BSONException;
import org.bson.BsonBinary;
import org.bson.BsonBinarySubType;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.UuidRepresentation;
import org.bson.json.JsonMode;
import org.bson.json.JsonParseException;
import org.bson.json.JsonWriterSettings;
import org.bson.types.ObjectId;

/**
 * A BSON value as the state stores it: a text and a type name. The names are those of tap-mongodb,
 * so each tap reads the other's state. Other types are stored as {@value #ANY} in Extended JSON.
 */
record BookmarkValue(String text, String type) {
  private static final String ANY = "bson";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'");
  private static final JsonWriterSettings LOSSLESS =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  static BookmarkValue of(BsonValue value) {
    return switch (value.getBsonType()) {
      case OBJECT_ID -> new BookmarkValue(value.asObjectId().getValue().toHexString(), "ObjectId");
      case STRING ->
          ExactBson.hasEscapes(value.asString().getValue())
              ? any(value)
              : new BookmarkValue(value.asString().getValue(), "str");
      case INT32 -> new BookmarkValue(Integer.toString(value.asInt32().getValue()), "int");
      case INT64 -> new BookmarkValue(Long.toString(value.asInt64().getValue()), "Int64");
      case DOUBLE -> ofDouble(value.asDouble().getValue(), value);
      case DATE_TIME -> ofTime(value.asDateTime().getValue(), value);
      case TIMESTAMP -> {
        BsonTimestamp time = value.asTimestamp();
        yield new BookmarkValue(
            Integer.toUnsignedLong(time.getTime()) + "." + Integer.toUnsignedLong(time.getInc()),
            "Timestamp");
      }
      case BINARY -> ofBinary(value.asBinary());
      default -> any(value);
    };
  }

  private static BookmarkValue ofDouble(double number, BsonValue value) {
    return Double.isFinite(number)
        ? new BookmarkValue(Double.toString(number), "float")
        : any(value);
  }

  private static BookmarkValue ofTime(long millis, BsonValue value) {
    OffsetDateTime time = Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC);
    return time.getYear() >= 1 && time.getYear() <= 9_999
        ? new BookmarkValue(TIME.format(time), "datetime")
        : any(value);
  }

  private static BookmarkValue ofBinary(BsonBinary binary) {
    if (binary.getType() == BsonBinarySubType.BINARY.getValue()) {
      return new BookmarkValue(Base64.getEncoder().encodeToString(binary.getData()), "bytes");
    }
    return binary.getType() == BsonBinarySubType.UUID_STANDARD.getValue()
            && binary.getData().length == 16
        ? new BookmarkValue(binary.asUuid(UuidRepresentation.STANDARD).toString(), "Binary")
        : any(binary);
  }

  private static BookmarkValue any(BsonValue value) {
    return new BookmarkValue(new BsonDocument("value", value).toJson(LOSSLESS), ANY);
  }

  /**
   * Parses the value.
   *
   * @param where its location in the state, for the error message
   */
  BsonValue toValue(String where) {
    try {
      return switch (type) {
        case "ObjectId" -> new BsonObjectId(new ObjectId(text));
        case "str" -> new BsonString(text);
        case "int" -> ofInteger(Long.parseLong(text));
        case "Int64" -> new BsonInt64(Long.parseLong(text));
        case "float" -> new BsonDouble(Double.parseDouble(text));
        case "datetime" -> new BsonDateTime(OffsetDateTime.parse(text).toInstant().toEpochMilli());
        case "Timestamp" -> {
          int dot = text.indexOf('.');
          yield new BsonTimestamp(
              Integer.parseUnsignedInt(text.substring(0, dot)),
              Integer.parseUnsignedInt(text.substring(dot + 1)));
        }
        case "bytes" -> new BsonBinary(Base64.getDecoder().decode(text));
        case "UUID", "Binary" -> new BsonBinary(UUID.fromString(text), UuidRepresentation.STANDARD);
        case ANY -> {
          BsonValue value = BsonDocument.parse(text).get("value");
          if (value == null) {
            throw new IllegalArgumentException("it contains no value");
          }
          yield value;
        }
        default -> throw new IllegalArgumentException("the type is unknown");
      };
    } catch (DateTimeParseException
        | IllegalArgumentException
        | StringIndexOutOfBoundsException
        | JsonParseException
        | BSONException e) {
      throw Failure.fatal(
          "MR-TAP-STATE",
          "%s: the value \"%s\" of type \"%s\" is invalid (%s): remove the bookmark of this stream from the state to read the collection again in full"
              .formatted(where, text, type, e.getMessage()),
          e);
    }
  }

  /** Python has one integer type, so the value decides between 32 and 64 bits. */
  private static BsonValue ofInteger(long number) {
    return number == (int) number ? new BsonInt32((int) number) : new BsonInt64(number);
  }
}
