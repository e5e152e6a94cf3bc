package dev.millrace.targets.opensearch.client;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * The error of a request, or of one of its items. Its reason can quote a document's values, so only
 * {@link #toString} may be shown for a request with documents.
 */
public record ServerError(int status, JsonNode error) {
  private static final Set<String> OF_DOCUMENTS =
      Set.of(
          "mapper_parsing_exception",
          "document_parsing_exception",
          "strict_dynamic_mapping_exception",
          "mapper_exception",
          "illegal_argument_exception",
          "script_exception",
          "fail_processor_exception");

  private static final Pattern VERSION = Pattern.compile("(?s).*current version \\[(\\d+)]");
  private static final Pattern SIZE_AND_LIMIT =
      Pattern.compile("_operation_bytes=(\\d+), max_\\w+_bytes=(\\d+)");

  static ServerError ofText(int status, String reason) {
    return new ServerError(status, Json.of("{'reason': %s}", reason));
  }

  /** Empty in the answer of a gateway or another server. */
  public String type() {
    return error.path("type").asString("");
  }

  public String reason() {
    return error.path("reason").asString("");
  }

  public boolean isMissingIndex() {
    return type().equals("index_not_found_exception");
  }

  /** Whether the server does not know the shards that a search has asked for. */
  boolean isAboutPreference() {
    return status == 400 && error.toString().toLowerCase(Locale.ROOT).contains("preference");
  }

  public boolean forbidsExpensiveQuery() {
    return error.toString().contains("search.allow_expensive_queries");
  }

  /** Whether a queue, the memory or the disk is full, or the cluster has no leader. */
  public boolean isBusy() {
    return status == 429
        || (status == 503 && type().matches("cluster_block_exception|.*_not_discovered_exception"))
        || type().equals("index_create_block_exception");
  }

  /**
   * Whether the cluster blocks writes because a disk is nearly full. Its other blocks do not have
   * the status 429.
   */
  public boolean isDiskFull() {
    return (status == 429 && type().equals("cluster_block_exception"))
        || type().equals("index_create_block_exception");
  }

  /** Whether the request would be too large even for an idle server. */
  public boolean isTooLarge() {
    Matcher sizes = SIZE_AND_LIMIT.matcher(status == 429 ? reason() : "");
    return status == 413
        || (sizes.find() && Long.parseLong(sizes.group(1)) > Long.parseLong(sizes.group(2)));
  }

  /** For an item of a bulk request: whether the index can never accept this document. */
  public boolean isOfDocument() {
    return OF_DOCUMENTS.contains(type())
        && !reason().startsWith("pipeline with id")
        && !reason().startsWith("no write index");
  }

  /** After a version conflict, the version that the document has; otherwise 0. */
  public long storedVersion() {
    Matcher version = VERSION.matcher(status == 409 ? reason() : "");
    return version.lookingAt() ? Long.parseLong(version.group(1)) : 0;
  }

  /** The error and its root cause, without any value of a document. */
  String describe(Quoting quoting) {
    return type().isEmpty() ? withStatus() : new ErrorText(quoting).of(error);
  }

  /**
   * The status, and only known phrases of the reason. A gateway can repeat the request's headers,
   * which hold the login.
   */
  String withStatus() {
    String shown = ErrorText.withoutValues(reason(), Quoting.SENT_DOCUMENTS);
    return "HTTP status " + status + (shown.isEmpty() ? "" : ": " + shown);
  }

  @Override
  public String toString() {
    return describe(Quoting.SENT_DOCUMENTS);
  }
}
