package dev.millrace.targets.crate.client;

import dev.millrace.json.JsonBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds request bodies for the {@code _sql} endpoint: a statement with its parameters. A parameter
 * is null, a {@code Long}, a {@code Boolean}, a {@code String} or {@link Json}.
 */
public final class Request {
  private static final int USUAL_PARAMETER_BYTES = 32;

  private Request() {}

  /** JSON in UTF-8, put into the body as it is. */
  @SuppressWarnings("ArrayRecordComponent") // equals and hashCode are not used
  public record Json(byte[] utf8) {}

  public static byte[] of(String sql, @Nullable Object... parameters) {
    JsonBuffer body = new JsonBuffer(256 + sql.length());
    body.ascii("{\"stmt\": ").quoted(sql).ascii(", \"args\": ");
    write(parameters, body);
    return body.ascii('}').toByteArray();
  }

  /** Builds a bulk request, which runs the statement once for each row of parameters. */
  public static byte[] bulk(String sql, List<@Nullable Object[]> rows) {
    JsonBuffer body =
        new JsonBuffer(sql.length() + rows.stream().mapToInt(Request::estimatedBytes).sum());
    body.ascii("{\"stmt\": ").quoted(sql).ascii(", \"bulk_args\": [");
    String separator = "";
    for (@Nullable Object[] row : rows) {
      body.ascii(separator);
      write(row, body);
      separator = ",\n";
    }
    return body.ascii("]}").toByteArray();
  }

  /** A buffer that is large enough need not be copied as it grows. */
  private static int estimatedBytes(@Nullable Object[] row) {
    int bytes = 0;
    for (@Nullable Object parameter : row) {
      bytes += parameter instanceof Json json ? json.utf8().length : USUAL_PARAMETER_BYTES;
    }
    return bytes;
  }

  private static void write(@Nullable Object[] parameters, JsonBuffer body) {
    body.ascii('[');
    String separator = "";
    for (@Nullable Object parameter : parameters) {
      body.ascii(separator);
      write(parameter, body);
      separator = ", ";
    }
    body.ascii(']');
  }

  private static void write(@Nullable Object parameter, JsonBuffer body) {
    switch (parameter) {
      case null -> body.ascii("null");
      case String text -> body.quoted(text);
      case Long number -> body.number(number);
      case Boolean truth -> body.ascii(truth ? "true" : "false");
      case Json json -> body.raw(json.utf8());
      default -> throw new IllegalArgumentException("no parameter: " + parameter.getClass());
    }
  }
}
