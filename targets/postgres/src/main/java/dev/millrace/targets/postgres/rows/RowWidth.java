package dev.millrace.targets.postgres.rows;

import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how much of a page the values of a row need. A row must fit into one page. The server
 * compresses large values or moves them to the TOAST table, but each leaves some bytes in the row.
 */
final class RowWidth {
  /**
   * The room for field values. The rest of a row's 8,160 bytes is for its header, its NULL bits and
   * Millrace's own columns.
   */
  private static final int ROOM = 7_750;

  /** The bytes that remain in the row for a value in the TOAST table. */
  private static final int POINTER = 18;

  /** A value of at most this size stays in the row. */
  private static final int INLINE = 24;

  /** The most bytes that a value takes in the row: a compressed one, aligned to four bytes. */
  private static final int WIDEST = INLINE + 3;

  /** Values below this size are compressed only by lz4. */
  private static final int COMPRESSED_FROM = 32;

  /** A value with more distinct bytes than this cannot be compressed enough to stay in the row. */
  private static final int FEW_DIFFERENT_BYTES = 12;

  private RowWidth() {}

  /** Returns how many of the first columns fit into one row with these values. */
  static int columnsWithRoom(List<FieldColumn> columns, @Nullable Object[] stored) {
    if (stored.length * WIDEST <= ROOM) {
      return stored.length;
    }
    int bytes = 0;
    boolean isAligned = false;
    for (int i = 0; i < stored.length; i++) {
      Object value = stored[i];
      if (value != null) {
        ColumnType type = PostgresValues.travelsAs(columns.get(i));
        bytes += bytes(type, value, isAligned);
        isAligned = type == ColumnType.TIMESTAMP;
        if (bytes > ROOM) {
          return i;
        }
      }
    }
    return stored.length;
  }

  private static int bytes(ColumnType type, Object value, boolean isAligned) {
    return switch (type) {
      case BOOLEAN -> 1;
      case UUID -> 2 * Long.BYTES;
      case TIMESTAMP -> isAligned ? Long.BYTES : 2 * Long.BYTES - 1;
      case NUMBER -> ofNumber((String) value);
      case TEXT, OBJECT_ID -> ofBytes(BinaryValues.text((String) value));
      case BINARY -> ofBytes((byte[]) value);
      case JSON -> ofJson((byte[]) value);
    };
  }

  /**
   * Estimates a numeric: a header, and two bytes for every four digits. A fraction or exponent can
   * add two bytes.
   */
  private static int ofNumber(String text) {
    boolean isInteger = text.indexOf('.') < 0 && text.indexOf('E') < 0;
    return Math.min(INLINE, (isInteger ? 3 : 5) + 2 * Math.ceilDiv(text.length(), 4));
  }

  /**
   * Estimates a jsonb value. For short JSON the length does not predict the binary size, except for
   * an empty array or object.
   */
  private static int ofJson(byte[] json) {
    boolean isEmpty = json.length == 2 && (json[0] == '[' || json[0] == '{');
    if (isEmpty) {
      return 1 + Integer.BYTES;
    }
    return json.length < 2 * COMPRESSED_FROM ? Math.max(INLINE, ofBytes(json)) : ofBytes(json);
  }

  private static int ofBytes(byte[] value) {
    if (value.length < INLINE) {
      return value.length + 1;
    }
    if (value.length < COMPRESSED_FROM) {
      return isRepetitive(value) ? WIDEST : POINTER;
    }
    BitSet different = new BitSet();
    for (byte each : value) {
      different.set(Byte.toUnsignedInt(each));
      if (different.cardinality() > FEW_DIFFERENT_BYTES) {
        return POINTER;
      }
    }
    return WIDEST;
  }

  /**
   * Whether lz4 may compress a short value enough to stay in the row. Each distinct sequence of
   * four bytes costs it at least one byte.
   */
  private static boolean isRepetitive(byte[] value) {
    ByteBuffer bytes = ByteBuffer.wrap(value);
    return IntStream.rangeClosed(0, value.length - Integer.BYTES)
            .map(bytes::getInt)
            .distinct()
            .count()
        <= FEW_DIFFERENT_BYTES;
  }
}
