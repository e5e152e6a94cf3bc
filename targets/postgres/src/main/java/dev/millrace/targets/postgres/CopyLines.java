package dev.millrace.targets.postgres;

import dev.millrace.json.JsonBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyIn;

/** Sends rows in the text format of {@code COPY}; the server works on them meanwhile. */
final class CopyLines implements AutoCloseable {
  private static final int SENT_FROM_BYTES = 64 << 10;

  private final CopyIn copy;
  private final JsonBuffer out = new JsonBuffer(2 * SENT_FROM_BYTES);

  CopyLines(CopyIn copy) {
    this.copy = copy;
  }

  void text(@Nullable String value) {
    if (value == null) {
      out.ascii("\\N\t");
    } else {
      utf8(value.getBytes(StandardCharsets.UTF_8));
    }
  }

  void utf8(byte[] value) {
    int from = 0;
    for (int at = 0; at < value.length; at++) {
      byte b = value[at];
      if (b == '\\' || b == '\t' || b == '\n' || b == '\r') {
        out.raw(value, from, at - from).ascii(escape(b));
        from = at + 1;
      }
    }
    out.raw(value, from, value.length - from).ascii('\t');
  }

  private static String escape(byte special) {
    return switch (special) {
      case '\t' -> "\\t";
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      default -> "\\\\";
    };
  }

  void endRow() throws SQLException {
    out.truncate(out.size() - 1);
    out.ascii('\n');
    if (out.size() >= SENT_FROM_BYTES) {
      send();
    }
  }

  /** Returns when the server has accepted all rows. */
  void end() throws SQLException {
    send();
    copy.endCopy();
  }

  private void send() throws SQLException {
    copy.writeToCopy(out.array(), 0, out.size());
    out.clear();
  }

  /** While a copy is active, each other use of the connection would wait for it. */
  @Override
  public void close() throws SQLException {
    if (copy.isActive()) {
      copy.cancelCopy();
    }
  }
}
