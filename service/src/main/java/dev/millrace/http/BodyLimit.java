package dev.millrace.http;

import io.javalin.http.Context;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;

/** Reads the body of a request up to a limit, whether or not the request declares its length. */
final class BodyLimit {
  static final int MAX_BYTES = 1 << 20;

  private static final int BAD_REQUEST = 400;
  private static final int TOO_LARGE = 413;
  private static final String TEXT = BodyLimit.class.getName();

  private BodyLimit() {}

  /** Reads the body for {@link #text}; returns the refusal if that is impossible. */
  static Optional<ApiResponse> read(Context context) {
    try {
      if (context.req().getContentLengthLong() <= MAX_BYTES) {
        byte[] bytes = context.req().getInputStream().readNBytes(MAX_BYTES + 1);
        if (bytes.length <= MAX_BYTES) {
          context.attribute(TEXT, new String(bytes, StandardCharsets.UTF_8));
          return Optional.empty();
        }
      }
    } catch (IOException e) {
      return Optional.of(
          new ApiResponse(BAD_REQUEST, RequestBody.CODE, "the request body is incomplete"));
    }
    return Optional.of(
        new ApiResponse(
            TOO_LARGE,
            RequestBody.CODE,
            "the request body is larger than 1 MiB: send the names or ids in several requests"));
  }

  static String text(Context context) {
    return Objects.requireNonNullElse(context.<String>attribute(TEXT), "");
  }
}
