package dev.millrace.targets.crate.values;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.PlainJson;
import dev.millrace.model.RawValue;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes BSON directly as the JSON of a native table. It handles only documents whose values all
 * have the types of their columns, and gives the result of {@link NativeForms} much faster.
 */
final class NativeJson {
  private final byte[] bson;
  private final JsonBuffer out;

  private final boolean createsUntypedColumns;

  private NativeJson(RawValue document, boolean createsUntypedColumns) {
    this.createsUntypedColumns = createsUntypedColumns;
    this.bson = document.bytes();
    this.out = new JsonBuffer(document.length() * 3 / 2);
  }

  /** Returns null for any other document. The BSON must be valid. */
  static byte @Nullable [] of(RawValue document, Column data, boolean createsUntypedColumns) {
    NativeJson json = new NativeJson(document, createsUntypedColumns);
    return json.value(BsonBytes.DOCUMENT, document.offset(), data, 0)
        ? json.out.toByteArray()
        : null;
  }

  private boolean object(int offset, Column object) {
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    String separator = "";
    out.ascii('{');
    for (int at = offset + 4; at < last; ) {
      byte type = bson[at];
      int value = BsonBytes.cstringEnd(bson, at + 1, last) + 1;
      String name = new String(bson, at + 1, value - at - 2, StandardCharsets.UTF_8);
      Column column = object.child(name);
      if (column != null && isOrdinary(name)) {
        out.ascii(separator).quoted(bson, at + 1, value - at - 2).ascii(": ");
        separator = ", ";
        if (!value(type, value, column, column.dimensions())) {
          return false;
        }
      } else if (type != BsonBytes.NULL || createsUntypedColumns) {
        return false;
      }
      at = BsonBytes.skipValue(type, bson, value);
    }
    out.ascii('}');
    return true;
  }

  /** Any other name may be that of a wrapper, or need {@link SurrogatePairs}. */
  private static boolean isOrdinary(String name) {
    return !name.startsWith("$") && name.codePointCount(0, name.length()) == name.length();
  }

  private boolean array(int offset, Column column, int dimensions) {
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    out.ascii('[');
    for (int at = offset + 4; at < last; ) {
      int value = BsonBytes.cstringEnd(bson, at + 1, last) + 1;
      out.ascii(at == offset + 4 ? "" : ", ");
      if (!value(bson[at], value, column, dimensions)) {
        return false;
      }
      at = BsonBytes.skipValue(bson[at], bson, value);
    }
    out.ascii(']');
    return true;
  }

  private boolean value(byte type, int at, Column column, int dimensions) {
    if (type == BsonBytes.NULL) {
      return plain(type, at);
    }
    if (dimensions > 0) {
      return type == BsonBytes.ARRAY && array(at, column, dimensions - 1);
    }
    return switch (column.type()) {
      case DYNAMIC -> type == BsonBytes.DOCUMENT && object(at, column);
      case TEXT ->
          column.size().length() == 0
              && (type == BsonBytes.OBJECT_ID || isShortText(type, at))
              && plain(type, at);
      case BOOLEAN -> type == BsonBytes.BOOLEAN && plain(type, at);
      case TIMESTAMP -> type == BsonBytes.DATE_TIME && int64(at);
      case BIGINT ->
          type == BsonBytes.INT32
              ? plain(type, at)
              : (type == BsonBytes.INT64 || (type == BsonBytes.DATE_TIME && column.isDeclared()))
                  && int64(at);
      case DOUBLE ->
          type == BsonBytes.DECIMAL128
              ? decimal(at, column)
              : (type == BsonBytes.INT32 || isFiniteDouble(type, at)) && plain(type, at);
      case NUMERIC -> type == BsonBytes.DECIMAL128 && decimal(at, column);
      default -> false;
    };
  }

  /** A byte that is not UTF-8 becomes a character of three bytes. */
  private boolean isShortText(byte type, int at) {
    return type == BsonBytes.STRING
        && BsonBytes.readInt32(bson, at) < DocumentFitter.MAX_TEXT_BYTES / 3;
  }

  private boolean isFiniteDouble(byte type, int at) {
    return type == BsonBytes.DOUBLE
        && Double.isFinite(Double.longBitsToDouble(BsonBytes.readInt64(bson, at)));
  }

  private boolean plain(byte type, int at) {
    PlainJson.value(type, bson, at, out);
    return true;
  }

  private boolean int64(int at) {
    long number = BsonBytes.readInt64(bson, at);
    out.number(number);
    return number != Long.MIN_VALUE && number != Long.MAX_VALUE;
  }

  private boolean decimal(int at, Column column) {
    int start = out.size();
    PlainJson.value(BsonBytes.DECIMAL128, bson, at, out);
    String digits = new String(out.array(), start, out.size() - start, StandardCharsets.US_ASCII);
    out.truncate(start);
    // Plain JSON has NaN and the infinities as text.
    if (digits.startsWith("\"") || digits.contains("E")) {
      return false;
    }
    if (column.type() == Column.Type.DOUBLE) {
      out.ascii(Double.valueOf(digits).toString());
      return Numerals.isDouble(digits);
    }
    out.quoted(digits);
    return Numerals.isNumeric(new BigDecimal(digits), column.size());
  }
}
