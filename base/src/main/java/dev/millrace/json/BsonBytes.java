package dev.millrace.json;

import dev.millrace.model.RawValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Navigates raw BSON without creating objects.
 *
 * <p>Offsets are positions in the array. A {@code limit} is the first position that a method must
 * not read: the array's length, or the terminator of the enclosing document. The methods check
 * their bounds and throw {@link MalformedBsonException}, never an index error.
 */
public final class BsonBytes {
  public static final byte DOUBLE = 0x01;
  public static final byte STRING = 0x02;
  public static final byte DOCUMENT = 0x03;
  public static final byte ARRAY = 0x04;
  public static final byte BINARY = 0x05;
  public static final byte UNDEFINED = 0x06;
  public static final byte OBJECT_ID = 0x07;
  public static final byte BOOLEAN = 0x08;
  public static final byte DATE_TIME = 0x09;
  public static final byte NULL = 0x0a;
  public static final byte REGULAR_EXPRESSION = 0x0b;
  public static final byte DB_POINTER = 0x0c;
  public static final byte JAVASCRIPT = 0x0d;
  public static final byte SYMBOL = 0x0e;
  public static final byte JAVASCRIPT_WITH_SCOPE = 0x0f;
  public static final byte INT32 = 0x10;
  public static final byte TIMESTAMP = 0x11;
  public static final byte INT64 = 0x12;
  public static final byte DECIMAL128 = 0x13;
  public static final byte MIN_KEY = (byte) 0xff;
  public static final byte MAX_KEY = 0x7f;

  static final byte OLD_BINARY = 0x02;

  /**
   * Deeper documents are rejected, because the converters are recursive. A thread stack of 1 MiB is
   * enough for twice as many levels. MongoDB itself stores at most 180.
   */
  static final int MAX_DEPTH = 500;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private BsonBytes() {}

  public static int readInt32(byte[] bson, int offset) {
    return readInt32(bson, offset, bson.length);
  }

  static int readInt32(byte[] bson, int offset, int limit) {
    need(4, offset, limit);
    return (int) INTS.get(bson, offset);
  }

  public static long readInt64(byte[] bson, int offset) {
    return readInt64(bson, offset, bson.length);
  }

  public static long readInt64(byte[] bson, int offset, int limit) {
    need(8, offset, limit);
    return (long) LONGS.get(bson, offset);
  }

  /** Whether these bytes are well-formed UTF-8. */
  public static boolean isUtf8(byte[] bytes) {
    return Utf8.isValid(bytes, 0, bytes.length);
  }

  /**
   * Whether the BSON string at {@code offset} contains a NUL besides its terminator. {@code end} is
   * the first position after that terminator.
   */
  public static boolean hasNul(byte[] bson, int offset, int end) {
    return Utf8.hasNul(bson, offset + 4, end - 1);
  }

  /** Returns the position of the NUL that ends the field name or C string at {@code offset}. */
  public static int cstringEnd(byte[] bson, int offset, int limit) {
    for (int i = offset; i < limit; i++) {
      if (bson[i] == 0) {
        return i;
      }
    }
    throw new MalformedBsonException("a field name or C string does not end", offset);
  }

  /**
   * Returns the first position after the document or array at {@code offset}. Checks its length and
   * its final NUL, but not its content.
   */
  public static int documentEnd(byte[] bson, int offset, int limit) {
    int length = readInt32(bson, offset, limit);
    if (length < 5 || length > limit - offset) {
      throw new MalformedBsonException(
          "wrong document length " + length + ": " + (limit - offset) + " bytes are left", offset);
    }
    int end = offset + length;
    if (bson[end - 1] != 0) {
      throw new MalformedBsonException("a document does not end in a NUL", end - 1);
    }
    return end;
  }

  /**
   * The first position after the string at {@code offset} and its NUL. The text itself is the bytes
   * from {@code offset + 4} up to one before the result.
   */
  public static int stringEnd(byte[] bson, int offset, int limit) {
    int length = readInt32(bson, offset, limit);
    if (length < 1 || length > limit - offset - 4) {
      throw new MalformedBsonException(
          "wrong string length " + length + ": " + (limit - offset - 4) + " bytes are left",
          offset);
    }
    int end = offset + 4 + length;
    if (bson[end - 1] != 0) {
      throw new MalformedBsonException("a string does not end in a NUL", end - 1);
    }
    return end;
  }

  /** The first position after the value of this type at {@code offset}. */
  public static int skipValue(byte type, byte[] bson, int offset) {
    return skipValue(type, bson, offset, bson.length);
  }

  /** As {@link #skipValue(byte, byte[], int)}, for a value that must end at or before a limit. */
  public static int skipValue(byte type, byte[] bson, int offset, int limit) {
    return switch (type) {
      case DOUBLE, DATE_TIME, TIMESTAMP, INT64 -> fixed(8, offset, limit);
      case STRING, JAVASCRIPT, SYMBOL -> stringEnd(bson, offset, limit);
      case DOCUMENT, ARRAY -> documentEnd(bson, offset, limit);
      case BINARY -> binaryEnd(bson, offset, limit);
      case UNDEFINED, NULL, MIN_KEY, MAX_KEY -> offset;
      case OBJECT_ID -> fixed(12, offset, limit);
      case BOOLEAN -> fixed(1, offset, limit);
      case REGULAR_EXPRESSION -> cstringEnd(bson, cstringEnd(bson, offset, limit) + 1, limit) + 1;
      case DB_POINTER -> fixed(12, stringEnd(bson, offset, limit), limit);
      case JAVASCRIPT_WITH_SCOPE -> codeWithScopeEnd(bson, offset, limit);
      case INT32 -> fixed(4, offset, limit);
      case DECIMAL128 -> fixed(16, offset, limit);
      default -> throw unknownType(type, bson, offset);
    };
  }

  /**
   * Returns the position of the type byte of the first top-level field with this name, or -1. The
   * value starts {@code name.length + 2} bytes later.
   *
   * @param name the field's name in UTF-8, without a NUL
   */
  public static int findField(byte[] bson, int offset, byte[] name) {
    int last = documentEnd(bson, offset, bson.length) - 1;
    int at = offset + 4;
    while (at < last) {
      int nameEnd = cstringEnd(bson, at + 1, last);
      if (Arrays.equals(bson, at + 1, nameEnd, name, 0, name.length)) {
        return at;
      }
      at = skipValue(bson[at], bson, nameEnd + 1, last);
    }
    return -1;
  }

  /** Returns the value at a dotted path; null if it is missing, or the path crosses an array. */
  public static @Nullable RawValue valueAt(RawValue document, String path) {
    RawValue value = document;
    for (String name : path.split("\\.", -1)) {
      byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
      int field = value.type() == DOCUMENT ? findField(value.bytes(), value.offset(), utf8) : -1;
      if (field < 0) {
        return null;
      }
      int from = field + utf8.length + 2;
      byte type = value.bytes()[field];
      value = new RawValue(type, value.bytes(), from, skipValue(type, value.bytes(), from) - from);
    }
    return value;
  }

  /**
   * The first position after the binary value at {@code offset}, checking subtype 2's inner length.
   */
  static int binaryEnd(byte[] bson, int offset, int limit) {
    need(5, offset, limit);
    int length = readInt32(bson, offset, limit);
    if (length < 0 || length > limit - offset - 5) {
      throw new MalformedBsonException(
          "wrong length of binary data " + length + ": " + (limit - offset - 5) + " bytes are left",
          offset);
    }
    if (bson[offset + 4] == OLD_BINARY
        && (length < 4 || readInt32(bson, offset + 5, limit) != length - 4)) {
      throw new MalformedBsonException("old binary data with two different lengths", offset);
    }
    return offset + 5 + length;
  }

  /**
   * The first position after the BSON "JavaScript with scope" value at {@code offset}, checking
   * that its parts fit.
   */
  static int codeWithScopeEnd(byte[] bson, int offset, int limit) {
    int length = readInt32(bson, offset, limit);
    // The minimum is two length fields, a NUL and an empty document.
    if (length < 14 || length > limit - offset) {
      throw new MalformedBsonException(
          "wrong length of code with scope " + length + ": " + (limit - offset) + " bytes are left",
          offset);
    }
    int end = offset + length;
    if (documentEnd(bson, stringEnd(bson, offset + 4, end), end) != end) {
      throw new MalformedBsonException("code with scope has bytes left over", offset);
    }
    return end;
  }

  static boolean readBoolean(byte[] bson, int offset, int limit) {
    need(1, offset, limit);
    byte value = bson[offset];
    if (value != 0 && value != 1) {
      throw new MalformedBsonException("a boolean that is neither 0 nor 1", offset);
    }
    return value == 1;
  }

  static void need(int bytes, int offset, int limit) {
    if (offset < 0 || bytes > limit - offset) {
      throw new MalformedBsonException(
          bytes + " bytes required, but only " + (limit - offset) + " are left", offset);
    }
  }

  public static void checkDepth(int depth, int offset) {
    if (depth > MAX_DEPTH) {
      throw new MalformedBsonException("nested deeper than " + MAX_DEPTH + " levels", offset);
    }
  }

  public static MalformedBsonException unknownType(byte type, byte[] bson, int offset) {
    return FailedRow.isMarkBefore(bson, offset)
        ? MalformedBsonException.ofFailedRow()
        : new MalformedBsonException("unknown type 0x" + Integer.toHexString(type & 0xff), offset);
  }

  private static int fixed(int bytes, int offset, int limit) {
    need(bytes, offset, limit);
    return offset + bytes;
  }

  /**
   * Checks the document at {@code offset} as a conversion to JSON would.
   *
   * @throws MalformedBsonException for bytes that are not BSON, or are nested too deeply
   */
  public static void validate(byte[] bson, int offset) {
    validate(bson, offset, bson.length, 1);
  }

  private static void validate(byte[] bson, int offset, int limit, int depth) {
    checkDepth(depth, offset);
    int last = documentEnd(bson, offset, limit) - 1;
    for (int at = offset + 4; at < last; ) {
      byte type = bson[at];
      int value = cstringEnd(bson, at + 1, last) + 1;
      at = skipValue(type, bson, value, last);
      switch (type) {
        case DOCUMENT, ARRAY -> validate(bson, value, at, depth + 1);
        case JAVASCRIPT_WITH_SCOPE -> validate(bson, stringEnd(bson, value + 4, at), at, depth + 1);
        case BOOLEAN -> readBoolean(bson, value, at);
        default -> {}
      }
    }
  }
}
