package dev.millrace.targets.crate.client;

import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A response of CrateDB's {@code _sql} endpoint. */
public final class Reply {
  public static final ObjectMapper JSON = new ObjectMapper();

  /** The row count that marks a failed row of a bulk request. */
  private static final long FAILED_ROW = -2;

  private static final int LOWEST_CODE = 4000;

  private final JsonNode tree;

  private Reply(JsonNode tree) {
    this.tree = tree;
  }

  /** Returns empty if the body is not a response of CrateDB. */
  static Optional<Reply> parse(byte[] body) {
    try {
      JsonNode tree = JSON.readTree(body);
      // A gateway in front of CrateDB can also answer with an "error" object. Its code is an HTTP
      // status, and so is lower than any code of CrateDB.
      return tree.path("error").path("code").asInt(0) >= LOWEST_CODE
              || tree.has("rowcount")
              || tree.has("results")
          ? Optional.of(new Reply(tree))
          : Optional.empty();
    } catch (JacksonException e) {
      return Optional.empty();
    }
  }

  /** Returns the error of the whole request, if any. */
  public Optional<CrateError> error() {
    return error(tree.get("error"));
  }

  /** Returns the error of the whole request, or those of its rows. */
  Stream<CrateError> errors() {
    return Stream.concat(
            Stream.of(error()),
            IntStream.range(0, tree.path("results").size()).mapToObj(this::errorOf))
        .flatMap(Optional::stream);
  }

  private static Optional<CrateError> error(@Nullable JsonNode error) {
    return error == null
        ? Optional.empty()
        : Optional.of(
            new CrateError(error.path("code").asInt(0), error.path("message").asString("")));
  }

  /** How many rows a single statement changed. */
  public long rowCount() {
    return tree.path("rowcount").asLong(0);
  }

  /** Returns a query's result, as an array of arrays. */
  public JsonNode rows() {
    return tree.path("rows");
  }

  /** Whether this row of a bulk request changed the table. */
  public boolean isWritten(int row) {
    return tree.path("results").path(row).path("rowcount").asLong(0) > 0;
  }

  /** Returns the error of this row of a bulk request, if any. */
  public Optional<CrateError> errorOf(int row) {
    JsonNode result = tree.path("results").path(row);
    if (result.path("rowcount").asLong(FAILED_ROW) >= 0) {
      return Optional.empty();
    }
    return error(result.get("error"))
        .or(() -> Optional.of(new CrateError(CrateError.NO_REASON, "no reason given")));
  }
}
