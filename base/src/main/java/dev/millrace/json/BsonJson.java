package dev.millrace.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.bson.types.Decimal128;

/**
 * Converts BSON bytes to Extended JSON v2 bytes, without intermediate objects. In mode {@code
 * PLAIN}, {@code PlainJson} writes the values as ordinary JSON instead.
 *
 * <p>Extended JSON output is byte for byte what the MongoDB Java driver 5.17.0 prints for the same
 * document with {@code JsonWriterSettings} of output mode {@code RELAXED} or {@code EXTENDED}, so a
 * consumer may parse it with any Extended JSON reader. As in the driver, the Unicode tables of the
 * running JDK decide which characters above 127 are escaped. One type differs: the driver writes a
 * DBPointer in relaxed JSON as a reference, here it is {@code $dbPointer} in both modes, as
 * MongoDB's specification of Extended JSON requires.
 *
 * <p>Text that is not UTF-8 is read as the driver reads it, with U+FFFD for what cannot be decoded.
 * Any other invalid input causes a {@link MalformedBsonException}. The buffer then holds part of
 * the document, and the caller must clear or truncate it.
 */
public final class BsonJson {
  static final byte[][] NOTHING = {};

  private static final byte[] OPEN_OID = "{\"$oid\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_INT = "{\"$numberInt\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_LONG = "{\"$numberLong\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_DOUBLE = "{\"$numberDouble\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_DECIMAL = "{\"$numberDecimal\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_DATE = "{\"$date\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_DATE_LONG =
      "{\"$date\": {\"$numberLong\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_BINARY = "{\"$binary\": {\"base64\": \"".getBytes(US_ASCII);
  private static final byte[] SUB_TYPE = "\", \"subType\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_REGEX =
      "{\"$regularExpression\": {\"pattern\": \"".getBytes(US_ASCII);
  private static final byte[] OPTIONS = "\", \"options\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_TIMESTAMP = "{\"$timestamp\": {\"t\": ".getBytes(US_ASCII);
  private static final byte[] INCREMENT = ", \"i\": ".getBytes(US_ASCII);
  private static final byte[] OPEN_CODE = "{\"$code\": \"".getBytes(US_ASCII);
  private static final byte[] SCOPE = "\", \"$scope\": ".getBytes(US_ASCII);
  private static final byte[] OPEN_SYMBOL = "{\"$symbol\": \"".getBytes(US_ASCII);
  private static final byte[] OPEN_POINTER = "{\"$dbPointer\": {\"$ref\": \"".getBytes(US_ASCII);
  private static final byte[] POINTER_ID = "\", \"$id\": ".getBytes(US_ASCII);
  private static final byte[] UNDEFINED = "{\"$undefined\": true}".getBytes(US_ASCII);
  private static final byte[] MIN_KEY = "{\"$minKey\": 1}".getBytes(US_ASCII);
  private static final byte[] MAX_KEY = "{\"$maxKey\": 1}".getBytes(US_ASCII);
  private static final byte[] TRUE = "true".getBytes(US_ASCII);
  private static final byte[] FALSE = "false".getBytes(US_ASCII);
  private static final byte[] NULL = "null".getBytes(US_ASCII);
  private static final byte[] CLOSE_TEXT = "\"}".getBytes(US_ASCII);
  private static final byte[] CLOSE_TEXT_TWICE = "\"}}".getBytes(US_ASCII);
  private static final byte[] CLOSE_TWICE = "}}".getBytes(US_ASCII);

  private BsonJson() {}

  /**
   * Appends the document at {@code offset}, and ignores the bytes after it.
   *
   * @return the first position after the document
   * @throws MalformedBsonException for bytes that are not BSON, or nested beyond 500 levels
   */
  public static int document(byte[] bson, int offset, JsonMode mode, JsonBuffer out) {
    return documentWithout(NOTHING, bson, offset, mode, out);
  }

  /**
   * As {@link #document}, leaving out the top-level fields of these names.
   *
   * @param skip the names in UTF-8; pass only a few, because each field is compared with each of
   *     them
   */
  public static int documentWithout(
      byte[][] skip, byte[] bson, int offset, JsonMode mode, JsonBuffer out) {
    return fields(skip, bson, offset, bson.length, mode, out, 1);
  }

  /**
   * Appends one value of this BSON type.
   *
   * @return the first position after the value
   * @throws MalformedBsonException for bytes that are not BSON, or nested beyond 500 levels
   */
  public static int value(byte type, byte[] bson, int offset, JsonMode mode, JsonBuffer out) {
    return mode == JsonMode.PLAIN
        ? PlainJson.value(type, bson, offset, out)
        : value(type, bson, offset, bson.length, mode, out, 0);
  }

  /**
   * Appends a document in any mode: the modes differ only in how they write the values of fields.
   */
  static int fields(
      byte[][] skip, byte[] bson, int offset, int limit, JsonMode mode, JsonBuffer out, int depth) {
    BsonBytes.checkDepth(depth, offset);
    int end = BsonBytes.documentEnd(bson, offset, limit);
    int last = end - 1;
    int at = offset + 4;
    boolean first = true;
    out.ascii('{');
    while (at < last) {
      byte type = bson[at++];
      if (skip.length > 0) {
        int nameEnd = BsonBytes.cstringEnd(bson, at, last);
        if (isOneOf(skip, bson, at, nameEnd)) {
          at = BsonBytes.skipValue(type, bson, nameEnd + 1, last);
          continue;
        }
      }
      if (first) {
        first = false;
      } else {
        out.comma();
      }
      at = out.name(bson, at, last);
      at =
          mode == JsonMode.PLAIN
              ? PlainJson.value(type, bson, at, last, out, depth)
              : value(type, bson, at, last, mode, out, depth);
    }
    out.ascii('}');
    return end;
  }

  static int array(byte[] bson, int offset, int limit, JsonMode mode, JsonBuffer out, int depth) {
    BsonBytes.checkDepth(depth, offset);
    int end = BsonBytes.documentEnd(bson, offset, limit);
    int last = end - 1;
    int at = offset + 4;
    boolean first = true;
    out.ascii('[');
    while (at < last) {
      byte type = bson[at];
      if (first) {
        first = false;
      } else {
        out.comma();
      }
      at = BsonBytes.cstringEnd(bson, at + 1, last) + 1;
      at =
          mode == JsonMode.PLAIN
              ? PlainJson.value(type, bson, at, last, out, depth)
              : value(type, bson, at, last, mode, out, depth);
    }
    out.ascii(']');
    return end;
  }

  private static boolean isOneOf(byte[][] names, byte[] bson, int from, int to) {
    for (byte[] name : names) {
      if (Arrays.equals(bson, from, to, name, 0, name.length)) {
        return true;
      }
    }
    return false;
  }

  private static int value(
      byte type, byte[] bson, int offset, int limit, JsonMode mode, JsonBuffer out, int depth) {
    return switch (type) {
      case BsonBytes.STRING -> {
        int end = BsonBytes.stringEnd(bson, offset, limit);
        out.quoted(bson, offset + 4, end - offset - 5);
        yield end;
      }
      case BsonBytes.INT32 -> {
        int32(BsonBytes.readInt32(bson, offset, limit), mode, out);
        yield offset + 4;
      }
      case BsonBytes.INT64 -> {
        int64(BsonBytes.readInt64(bson, offset, limit), mode, out);
        yield offset + 8;
      }
      case BsonBytes.DOUBLE -> {
        long bits = BsonBytes.readInt64(bson, offset, limit);
        float64(Double.longBitsToDouble(bits), mode, out);
        yield offset + 8;
      }
      case BsonBytes.DOCUMENT -> fields(NOTHING, bson, offset, limit, mode, out, depth + 1);
      case BsonBytes.ARRAY -> array(bson, offset, limit, mode, out, depth + 1);
      case BsonBytes.OBJECT_ID -> {
        BsonBytes.need(12, offset, limit);
        objectId(bson, offset, out);
        yield offset + 12;
      }
      case BsonBytes.DATE_TIME -> {
        date(BsonBytes.readInt64(bson, offset, limit), mode, out);
        yield offset + 8;
      }
      case BsonBytes.BOOLEAN -> {
        out.raw(BsonBytes.readBoolean(bson, offset, limit) ? TRUE : FALSE);
        yield offset + 1;
      }
      case BsonBytes.NULL -> {
        out.raw(NULL);
        yield offset;
      }
      default -> rareValue(type, bson, offset, limit, mode, out, depth);
    };
  }

  /** A separate method, so that the code for common types is small enough for the JIT to inline. */
  private static int rareValue(
      byte type, byte[] bson, int offset, int limit, JsonMode mode, JsonBuffer out, int depth) {
    // skipValue also validates the value, except for nested documents.
    int end = BsonBytes.skipValue(type, bson, offset, limit);
    switch (type) {
      case BsonBytes.DECIMAL128 -> decimal(bson, offset, limit, out);
      case BsonBytes.BINARY -> binary(bson, offset, end, out);
      case BsonBytes.TIMESTAMP -> {
        long bits = BsonBytes.readInt64(bson, offset, limit);
        out.raw(OPEN_TIMESTAMP).number(bits >>> 32);
        out.raw(INCREMENT).number(bits & 0xffff_ffffL).raw(CLOSE_TWICE);
      }
      case BsonBytes.REGULAR_EXPRESSION -> {
        int patternEnd = BsonBytes.cstringEnd(bson, offset, limit);
        out.raw(OPEN_REGEX).escaped(bson, offset, patternEnd - offset).raw(OPTIONS);
        regexOptions(bson, patternEnd + 1, end - 1, out);
        out.raw(CLOSE_TEXT_TWICE);
      }
      case BsonBytes.DB_POINTER -> {
        out.raw(OPEN_POINTER).escaped(bson, offset + 4, end - 12 - offset - 5).raw(POINTER_ID);
        objectId(bson, end - 12, out);
        out.raw(CLOSE_TWICE);
      }
      case BsonBytes.JAVASCRIPT ->
          out.raw(OPEN_CODE).escaped(bson, offset + 4, end - offset - 5).raw(CLOSE_TEXT);
      case BsonBytes.SYMBOL ->
          out.raw(OPEN_SYMBOL).escaped(bson, offset + 4, end - offset - 5).raw(CLOSE_TEXT);
      case BsonBytes.JAVASCRIPT_WITH_SCOPE -> {
        int codeEnd = BsonBytes.stringEnd(bson, offset + 4, end);
        out.raw(OPEN_CODE).escaped(bson, offset + 8, codeEnd - offset - 9).raw(SCOPE);
        fields(NOTHING, bson, codeEnd, end, mode, out, depth + 1);
        out.ascii('}');
      }
      case BsonBytes.UNDEFINED -> out.raw(UNDEFINED);
      case BsonBytes.MIN_KEY -> out.raw(MIN_KEY);
      case BsonBytes.MAX_KEY -> out.raw(MAX_KEY);
      default -> throw BsonBytes.unknownType(type, bson, offset);
    }
    return end;
  }

  private static void int32(int value, JsonMode mode, JsonBuffer out) {
    if (mode == JsonMode.CANONICAL) {
      out.raw(OPEN_INT).number(value).raw(CLOSE_TEXT);
    } else {
      out.number(value);
    }
  }

  private static void int64(long value, JsonMode mode, JsonBuffer out) {
    if (mode == JsonMode.CANONICAL) {
      out.raw(OPEN_LONG).number(value).raw(CLOSE_TEXT);
    } else {
      out.number(value);
    }
  }

  private static void float64(double value, JsonMode mode, JsonBuffer out) {
    if (mode == JsonMode.CANONICAL || !Double.isFinite(value)) {
      out.raw(OPEN_DOUBLE);
      Numbers.append(value, out);
      out.raw(CLOSE_TEXT);
    } else {
      Numbers.append(value, out);
    }
  }

  private static void objectId(byte[] bson, int offset, JsonBuffer out) {
    out.raw(OPEN_OID).hex(bson, offset, 12);
    out.raw(CLOSE_TEXT);
  }

  private static void date(long millis, JsonMode mode, JsonBuffer out) {
    // The driver writes dates before 1970 or after the year 9999 as numbers.
    if (mode == JsonMode.CANONICAL || millis < 0 || millis > IsoTime.LAST_MILLIS) {
      out.raw(OPEN_DATE_LONG).number(millis).raw(CLOSE_TEXT_TWICE);
    } else {
      out.raw(OPEN_DATE);
      isoDate(millis, out);
      out.raw(CLOSE_TEXT);
    }
  }

  /**
   * Appends a UTC date of the years 1970 to 9999 as {@code ISO_OFFSET_DATE_TIME} does: always with
   * seconds, and without trailing zeros in the fraction.
   */
  private static void isoDate(long millis, JsonBuffer out) {
    int fraction = IsoTime.append(millis, out);
    if (fraction > 0) {
      out.ascii('.');
      if (fraction % 100 == 0) {
        out.paddedNumber(fraction / 100, 1);
      } else if (fraction % 10 == 0) {
        out.paddedNumber(fraction / 10, 2);
      } else {
        out.paddedNumber(fraction, 3);
      }
    }
    out.ascii('Z');
  }

  private static void binary(byte[] bson, int offset, int end, JsonBuffer out) {
    byte subType = bson[offset + 4];
    int from = PlainJson.binaryStart(bson, offset);
    out.raw(OPEN_BINARY).base64(bson, from, end - from);
    out.raw(SUB_TYPE).ascii(upperHex(subType >> 4)).ascii(upperHex(subType)).raw(CLOSE_TEXT_TWICE);
  }

  private static char upperHex(int value) {
    return "0123456789ABCDEF".charAt(value & 0xf);
  }

  /**
   * Appends the options of a regular expression, sorted by UTF-16 unit as the driver sorts them.
   */
  private static void regexOptions(byte[] bson, int from, int end, JsonBuffer out) {
    for (int i = from; i < end; i++) {
      if (bson[i] < 0 || (i > from && bson[i] < bson[i - 1])) {
        char[] options = new String(bson, from, end - from, StandardCharsets.UTF_8).toCharArray();
        Arrays.sort(options);
        out.escapedUnits(options);
        return;
      }
    }
    out.escaped(bson, from, end - from);
  }

  private static void decimal(byte[] bson, int offset, int limit, JsonBuffer out) {
    long low = BsonBytes.readInt64(bson, offset, limit);
    long high = BsonBytes.readInt64(bson, offset + 8, limit);
    out.raw(OPEN_DECIMAL);
    if (!Numbers.appendShortDecimal(high, low, out)) {
      out.ascii(Decimal128.fromIEEE754BIDEncoding(high, low).toString());
    }
    out.raw(CLOSE_TEXT);
  }
}
