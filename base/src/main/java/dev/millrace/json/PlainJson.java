package dev.millrace.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.internal.JsonSpans;
import java.time.Instant;
import java.util.UUID;
import org.bson.types.Decimal128;

/**
 * Converts BSON bytes to ordinary JSON, without the type wrappers of Extended JSON. Most types that
 * JSON lacks become text.
 *
 * <ul>
 *   <li>Numbers: all their digits; NaN and infinities as text.
 *   <li>Dates: ISO 8601 in UTC with milliseconds. ObjectIds: their 24 digits.
 *   <li>Binary data: Base64; UUIDs of subtype 4 in their usual form.
 *   <li>Code and symbols: text. Undefined: null. MinKey and MaxKey: their names.
 *   <li>Other types are objects: {@code {"t", "i"}} of a timestamp, {@code {"pattern", "options"}}
 *       of a regular expression, {@code {"ref", "id"}} of a DBPointer, {@code {"code", "scope"}} of
 *       code with scope.
 * </ul>
 */
public final class PlainJson {
  private static final byte[] TRUE = "true".getBytes(US_ASCII);
  private static final byte[] FALSE = "false".getBytes(US_ASCII);
  private static final byte[] NULL = "null".getBytes(US_ASCII);

  /** Whole doubles below this limit are written as integers. */
  private static final double MAX_INTEGRAL = 1e15;

  private static final byte UUID = 0x04;
  private static final int UUID_BYTES = 16;

  /** The number of bytes in each group of a UUID's text. */
  private static final int[] UUID_PARTS = {4, 2, 2, 2, 6};

  private PlainJson() {}

  /**
   * Appends the document at {@code offset}.
   *
   * @return the first position after the document
   * @throws MalformedBsonException for bytes that are not BSON, or nested beyond 500 levels
   */
  public static int document(byte[] bson, int offset, JsonBuffer out) {
    return BsonJson.document(bson, offset, JsonMode.PLAIN, out);
  }

  /** As {@link #document}, and notes where its top-level objects and arrays are in the buffer. */
  public static void documentWithSpans(byte[] bson, int offset, JsonBuffer out, JsonSpans nested) {
    int first = offset + 4;
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    nested.clear();
    out.ascii('{');
    for (int at = first; at < last; ) {
      if (at > first) {
        out.comma();
      }
      byte type = bson[at];
      int value = out.name(bson, at + 1, last);
      int start = out.size();
      at = value(type, bson, value, last, out, 1);
      if (type == BsonBytes.DOCUMENT || type == BsonBytes.ARRAY) {
        nested.add(value, start, out.size());
      }
    }
    out.ascii('}');
  }

  /**
   * Appends one value of this BSON type.
   *
   * @return the first position after the value
   * @throws MalformedBsonException as {@link #document}
   */
  public static int value(byte type, byte[] bson, int offset, JsonBuffer out) {
    return value(type, bson, offset, bson.length, out, 0);
  }

  public static int value(
      byte type, byte[] bson, int offset, int limit, JsonBuffer out, int depth) {
    return switch (type) {
      case BsonBytes.STRING, BsonBytes.JAVASCRIPT, BsonBytes.SYMBOL -> {
        int end = BsonBytes.stringEnd(bson, offset, limit);
        out.quoted(bson, offset + 4, end - offset - 5);
        yield end;
      }
      case BsonBytes.INT32 -> {
        out.number(BsonBytes.readInt32(bson, offset, limit));
        yield offset + 4;
      }
      case BsonBytes.INT64 -> {
        out.number(BsonBytes.readInt64(bson, offset, limit));
        yield offset + 8;
      }
      case BsonBytes.DOUBLE -> {
        float64(Double.longBitsToDouble(BsonBytes.readInt64(bson, offset, limit)), out);
        yield offset + 8;
      }
      case BsonBytes.DOCUMENT ->
          BsonJson.fields(BsonJson.NOTHING, bson, offset, limit, JsonMode.PLAIN, out, depth + 1);
      case BsonBytes.ARRAY -> BsonJson.array(bson, offset, limit, JsonMode.PLAIN, out, depth + 1);
      case BsonBytes.OBJECT_ID -> {
        BsonBytes.need(12, offset, limit);
        objectId(bson, offset, out);
        yield offset + 12;
      }
      case BsonBytes.DATE_TIME -> {
        out.ascii('"');
        time(BsonBytes.readInt64(bson, offset, limit), out);
        out.ascii('"');
        yield offset + 8;
      }
      case BsonBytes.BOOLEAN -> {
        out.raw(BsonBytes.readBoolean(bson, offset, limit) ? TRUE : FALSE);
        yield offset + 1;
      }
      case BsonBytes.NULL, BsonBytes.UNDEFINED -> {
        out.raw(NULL);
        yield offset;
      }
      default -> rareValue(type, bson, offset, limit, out, depth);
    };
  }

  /** A separate method, so that the code for common types is small enough for the JIT to inline. */
  private static int rareValue(
      byte type, byte[] bson, int offset, int limit, JsonBuffer out, int depth) {
    // skipValue also validates the value, except for nested documents.
    int end = BsonBytes.skipValue(type, bson, offset, limit);
    switch (type) {
      case BsonBytes.DECIMAL128 -> decimal(bson, offset, limit, out);
      case BsonBytes.BINARY -> {
        out.ascii('"');
        if (isUuid(bson, offset)) {
          uuid(bson, offset, out);
        } else {
          int from = binaryStart(bson, offset);
          out.base64(bson, from, end - from);
        }
        out.ascii('"');
      }
      case BsonBytes.TIMESTAMP -> {
        long bits = BsonBytes.readInt64(bson, offset, limit);
        out.ascii("{\"t\": ").number(bits >>> 32);
        out.ascii(", \"i\": ").number(bits & 0xffff_ffffL).ascii('}');
      }
      case BsonBytes.REGULAR_EXPRESSION -> {
        int patternEnd = BsonBytes.cstringEnd(bson, offset, limit);
        out.ascii("{\"pattern\": ").quoted(bson, offset, patternEnd - offset);
        out.ascii(", \"options\": ").quoted(bson, patternEnd + 1, end - patternEnd - 2).ascii('}');
      }
      case BsonBytes.DB_POINTER -> {
        out.ascii("{\"ref\": ").quoted(bson, offset + 4, end - 12 - offset - 5);
        out.ascii(", \"id\": ");
        objectId(bson, end - 12, out);
        out.ascii('}');
      }
      case BsonBytes.JAVASCRIPT_WITH_SCOPE -> {
        int codeEnd = BsonBytes.stringEnd(bson, offset + 4, end);
        out.ascii("{\"code\": ").quoted(bson, offset + 8, codeEnd - offset - 9);
        out.ascii(", \"scope\": ");
        BsonJson.fields(BsonJson.NOTHING, bson, codeEnd, end, JsonMode.PLAIN, out, depth + 1);
        out.ascii('}');
      }
      case BsonBytes.MIN_KEY -> out.ascii("\"MinKey\"");
      case BsonBytes.MAX_KEY -> out.ascii("\"MaxKey\"");
      default -> throw BsonBytes.unknownType(type, bson, offset);
    }
    return end;
  }

  private static void float64(double value, JsonBuffer out) {
    if (value == (long) value && Math.abs(value) < MAX_INTEGRAL && !isNegativeZero(value)) {
      out.number((long) value);
    } else if (Double.isFinite(value)) {
      Numbers.append(value, out);
    } else {
      out.ascii('"').ascii(Double.toString(value)).ascii('"');
    }
  }

  private static boolean isNegativeZero(double value) {
    return value == 0 && 1 / value < 0;
  }

  private static void decimal(byte[] bson, int offset, int limit, JsonBuffer out) {
    long low = BsonBytes.readInt64(bson, offset, limit);
    long high = BsonBytes.readInt64(bson, offset + 8, limit);
    if (Numbers.isDecimalNaN(high)) {
      out.ascii("\"NaN\"");
    } else if (Numbers.isDecimalInfinite(high)) {
      out.ascii(high < 0 ? "\"-Infinity\"" : "\"Infinity\"");
    } else if (!Numbers.appendShortDecimal(high, low, out)) {
      out.ascii(Decimal128.fromIEEE754BIDEncoding(high, low).toString());
    }
  }

  public static void objectId(byte[] bson, int offset, JsonBuffer out) {
    out.ascii('"');
    out.hex(bson, offset, 12);
    out.ascii('"');
  }

  private static void time(long millis, JsonBuffer out) {
    if (millis < IsoTime.FIRST_MILLIS || millis > IsoTime.LAST_MILLIS) {
      out.ascii(Instant.ofEpochMilli(millis).toString());
    } else {
      int fraction = IsoTime.append(millis, out);
      out.ascii('.').paddedNumber(fraction, 3);
      out.ascii('Z');
    }
  }

  /** Whether the binary value at {@code offset} is a standard UUID (subtype 4). */
  public static boolean isUuid(byte[] bson, int offset) {
    return bson[offset + 4] == UUID && BsonBytes.readInt32(bson, offset) == UUID_BYTES;
  }

  public static void uuid(byte[] bson, int offset, JsonBuffer out) {
    int at = offset + 5;
    for (int part : UUID_PARTS) {
      if (at > offset + 5) {
        out.ascii('-');
      }
      out.hex(bson, at, part);
      at += part;
    }
  }

  /** Returns the position of the data of the binary value at {@code offset}. */
  public static int binaryStart(byte[] bson, int offset) {
    // Binary subtype 2 has a second length field before its data.
    return bson[offset + 4] == BsonBytes.OLD_BINARY ? offset + 9 : offset + 5;
  }
}
