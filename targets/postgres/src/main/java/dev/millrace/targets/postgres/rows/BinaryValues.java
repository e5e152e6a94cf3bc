package dev.millrace.targets.postgres.rows;

import dev.millrace.table.ColumnType;
import dev.millrace.targets.postgres.transaction.BinaryArray;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import org.postgresql.core.Oid;
import org.postgresql.util.ByteConverter;

/**
 * Values in the binary formats of PostgreSQL. Only the server's source defines these: see {@code
 * numeric_recv}, {@code timestamptz_recv} and {@code array_recv}.
 */
final class BinaryValues {
  private static final long SECONDS_UNTIL_2000 = 946_684_800;

  // The special values in the sign field of a numeric.
  private static final int NAN = 0xC000;
  private static final int INFINITY = 0xD000;
  private static final int NEGATIVE_INFINITY = 0xF000;

  private BinaryValues() {}

  /**
   * Encodes a column's value. JSON is returned unchanged, so it still lacks the version byte of
   * {@code jsonb}.
   *
   * @param stored a result of {@link PostgresValues#stored}
   */
  static byte[] of(ColumnType type, Object stored) {
    return switch (type) {
      case NUMBER -> numeric((String) stored);
      case TEXT, OBJECT_ID -> text((String) stored);
      case BOOLEAN -> new byte[] {(byte) (stored.equals("true") ? 1 : 0)};
      case TIMESTAMP -> time((String) stored);
      case UUID -> uuid(UUID.fromString((String) stored));
      case BINARY, JSON -> (byte[]) stored;
    };
  }

  static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] numeric(String text) {
    return switch (text) {
      case "NaN" -> withoutDigits(NAN);
      case "Infinity" -> withoutDigits(INFINITY);
      case "-Infinity" -> withoutDigits(NEGATIVE_INFINITY);
      default -> ByteConverter.numeric(new BigDecimal(text));
    };
  }

  /**
   * Returns a {@code numeric} that has only its header: the number of digits, their weight, the
   * sign and the scale, with 16 bits each. All but the sign are zero.
   */
  private static byte[] withoutDigits(int sign) {
    return ByteBuffer.allocate(4 * Short.BYTES).putShort(2 * Short.BYTES, (short) sign).array();
  }

  /**
   * Encodes a {@code timestamptz}: the microseconds since the start of the year 2000.
   *
   * @param text a time such as {@code 2026-11-21T12:00:00.000Z}. It may have no fraction or six
   *     digits, have a year of more than four digits, or end with {@code BC}
   */
  static byte[] time(String text) {
    int at = text.indexOf('-');
    int year = number(text, 0, at);
    LocalDateTime time =
        LocalDateTime.of(
            text.endsWith("BC") ? 1 - year : year,
            number(text, at + 1, 2),
            number(text, at + 4, 2),
            number(text, at + 7, 2),
            number(text, at + 10, 2),
            number(text, at + 13, 2));
    int millis = text.charAt(at + 15) == '.' ? number(text, at + 16, 3) : 0;
    boolean hasMicros = text.charAt(at + 15) == '.' && text.charAt(at + 19) != 'Z';
    int micros = millis * 1_000 + (hasMicros ? number(text, at + 19, 3) : 0);
    long seconds = time.toEpochSecond(ZoneOffset.UTC) - SECONDS_UNTIL_2000;
    return ByteBuffer.allocate(Long.BYTES).putLong(seconds * 1_000_000 + micros).array();
  }

  private static int number(String text, int from, int digits) {
    return Integer.parseInt(text, from, from + digits, 10);
  }

  private static byte[] uuid(UUID uuid) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(uuid.getMostSignificantBits())
        .putLong(uuid.getLeastSignificantBits())
        .array();
  }

  /** A {@code text[]} with one dimension, no nulls, and 1 as its first index. */
  static byte[] texts(List<String> texts) {
    return BinaryArray.of(Oid.TEXT, texts.stream().map(BinaryValues::text).toArray(byte[][]::new))
        .bytes();
  }
}
