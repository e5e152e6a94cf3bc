package dev.millrace.json;

import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import org.bson.BsonValue;

/**
 * Converts a document's {@code _id} to text. Two values have the same text exactly when MongoDB's
 * unique index treats them as the same {@code _id}.
 *
 * <p>So numbers are written by value and not by type, at every depth: {@code 1}, {@code 1L}, {@code
 * 1.0} and the decimal {@code 1.00} are {@code 1}; all zeros are {@code 0}; all NaNs are {@code
 * NaN}. A symbol equals the string with the same text, as in MongoDB. Field order, binary subtypes
 * and all other types are significant.
 *
 * <ul>
 *   <li>ObjectId: 24 lower-case hexadecimal digits.
 *   <li>Numbers: digits when integral and within 64 bits; else {@link Double#toString(double)} when
 *       a double has exactly this value; else, for a decimal, its {@link
 *       java.math.BigDecimal#toString} without trailing zeros, followed by {@code m}; {@code NaN},
 *       {@code Infinity} and {@code -Infinity}.
 *   <li>Strings: unchanged. A string is quoted as in JSON if it contains a control character, or
 *       could be mistaken for another entry of this list.
 *   <li>{@code true}, {@code false}, {@code null}.
 *   <li>Other types: Extended JSON v2 (canonical) without spaces, with numbers as above, strings
 *       always quoted, and the leading {@code $} of a field name doubled. A single {@code $}
 *       therefore always marks a type: <code>{"$oid":…}</code> is an ObjectId, <code>
 *       {"$$oid":…}</code> a document.
 * </ul>
 *
 * <p>Only the quote, the backslash and control characters are escaped, so unlike the output of
 * {@link BsonJson} a key does not depend on the JDK's Unicode tables. Text that is not UTF-8 is
 * written with its exact bytes, as <code>{"$utf8":"base64"}</code>.
 */
public final class CanonicalKey {
  private CanonicalKey() {}

  /**
   * The key of a value in raw BSON.
   *
   * @throws MalformedBsonException for bytes that are not BSON, or nested beyond 500 levels
   */
  public static String of(byte type, byte[] bson, int offset) {
    if (type == BsonBytes.OBJECT_ID) {
      return objectId(bson, offset);
    }
    if (type == BsonBytes.INT32) {
      return Integer.toString(BsonBytes.readInt32(bson, offset));
    }
    if (type == BsonBytes.STRING || type == BsonBytes.SYMBOL) {
      int end = BsonBytes.stringEnd(bson, offset, bson.length) - 1;
      if (isBare(bson, offset + 4, end)) {
        return new String(bson, offset + 4, end - offset - 4, StandardCharsets.UTF_8);
      }
    }
    JsonBuffer out = new JsonBuffer(128);
    KeyWriter.value(type, bson, offset, bson.length, out, 0);
    return out.toString();
  }

  public static String of(RawValue value) {
    return of(value.type(), value.bytes(), value.offset());
  }

  public static String of(BsonValue value) {
    return of(RawValue.of(value));
  }

  /** Whether a top-level string can be its own key, without quotes. */
  private static boolean isBare(byte[] bson, int from, int end) {
    if (from == end || bson[from] == '"' || bson[from] == '{' || bson[from] == '[') {
      return false;
    }
    boolean ascii = true;
    boolean numeric = startsNumber((char) bson[from]);
    for (int i = from; i < end; i++) {
      byte b = bson[i];
      if (b < 0) {
        ascii = false;
      } else if (b < 0x20 || b == 0x7f) {
        return false;
      }
      numeric &= isNumeric((char) b);
    }
    if (!ascii) {
      return Utf8.isValid(bson, from, end);
    }
    return !numeric && !isHex24(bson, from, end) && !isReserved(bson, from, end);
  }

  private static boolean startsNumber(char c) {
    return (c >= '0' && c <= '9') || c == '-';
  }

  private static boolean isNumeric(char c) {
    return (c >= '0' && c <= '9') || c == '-' || c == '+' || c == '.' || c == 'E' || c == 'm';
  }

  private static boolean isHex24(byte[] bson, int from, int end) {
    if (end - from != 24) {
      return false;
    }
    for (int i = from; i < end; i++) {
      if (Character.digit(bson[i], 16) < 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean isReserved(byte[] bson, int from, int end) {
    if (end - from > 9) {
      return false;
    }
    return switch (new String(bson, from, end - from, StandardCharsets.US_ASCII)) {
      case "true",
          "false",
          "null",
          "NaN",
          "Infinity",
          "-Infinity",
          "MinKey",
          "MaxKey",
          "undefined" ->
          true;
      default -> false;
    };
  }

  private static String objectId(byte[] bson, int offset) {
    BsonBytes.need(12, offset, bson.length);
    JsonBuffer out = new JsonBuffer(64);
    out.hex(bson, offset, 12);
    return out.toString();
  }
}
