package dev.millrace.targets.postgres.rows;

import dev.millrace.json.JsonBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyIn;
import org.postgresql.util.ByteConverter;

/**
 * Streams rows in the binary format of {@code COPY}, so the server stores the first ones while
 * later ones are encoded. With the text format, the server would spend a quarter of its work on
 * searching for the ends of rows and values.
 */
final class CopyRows implements AutoCloseable {
  private static final int SENT_FROM_BYTES = 64 << 10;

  private static final byte[] SIGNATURE =
      "PGCOPY\n\377\r\n\0".getBytes(StandardCharsets.ISO_8859_1);
  private static final int NO_FLAGS = 0;
  private static final int NO_EXTENSION = 0;
  private static final int NULL = -1;
  private static final int NO_MORE_ROWS = -1;

  /** Comes before the text of a {@code jsonb}. */
  private static final char JSONB_VERSION = 1;

  private final CopyIn copy;
  private final int columns;
  private final JsonBuffer out = new JsonBuffer(2 * SENT_FROM_BYTES);
  private final byte[] number = new byte[Integer.BYTES];

  CopyRows(CopyIn copy, int columns) {
    this.copy = copy;
    this.columns = columns;
    out.raw(SIGNATURE);
    int32(NO_FLAGS);
    int32(NO_EXTENSION);
  }

  void beginRow() throws SQLException {
    if (out.size() >= SENT_FROM_BYTES) {
      send();
    }
    int16(columns);
  }

  /**
   * Adds the next value of the current row.
   *
   * @param binary the value, encoded by {@link BinaryValues}; null for SQL NULL
   */
  void value(byte @Nullable [] binary) {
    if (binary == null) {
      int32(NULL);
    } else {
      int32(binary.length);
      out.raw(binary);
    }
  }

  void jsonb(byte[] utf8) {
    int32(1 + utf8.length);
    out.ascii(JSONB_VERSION).raw(utf8);
  }

  private void int16(int value) {
    ByteConverter.int2(number, 0, value);
    out.raw(number, 0, Short.BYTES);
  }

  private void int32(int value) {
    ByteConverter.int4(number, 0, value);
    out.raw(number);
  }

  /** Returns when the server has accepted all rows. */
  void end() throws SQLException {
    int16(NO_MORE_ROWS);
    send();
    copy.endCopy();
  }

  private void send() throws SQLException {
    copy.writeToCopy(out.array(), 0, out.size());
    out.clear();
  }

  /** Cancels an unfinished {@code COPY}, which would block every other use of the connection. */
  @Override
  public void close() throws SQLException {
    if (copy.isActive()) {
      copy.cancelCopy();
    }
  }
}
