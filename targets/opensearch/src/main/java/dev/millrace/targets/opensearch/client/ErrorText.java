package dev.millrace.targets.opensearch.client;

import dev.millrace.table.MissingValues;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Words a server's error and its causes. A reason can quote a document in any way, so this shows
 * only the parts that are known to be the server's own text.
 */
record ErrorText(Quoting quoting) {
  static final String SLOW_SEARCH = "the search took longer than search.default_search_timeout";
  static final String MISSING_SHARD = "a shard is not available";

  private static final int MAX_REASON_CHARACTERS = 500;

  /** Their reasons name only indexes, nodes, users and limits. */
  private static final Set<String> WITHOUT_VALUES =
      Set.of(
          "cluster_block_exception",
          "index_create_block_exception",
          "index_not_found_exception",
          "index_closed_exception",
          "process_cluster_event_timeout_exception",
          "security_exception",
          "validation_exception",
          "circuit_breaking_exception",
          "node_disconnected_exception",
          "node_not_connected_exception",
          "search_context_missing_exception");

  /** Only the beginning of a reason is certain to be the server's own text. */
  private static final Pattern FIELD =
      Pattern.compile(
          "(?:\\[\\d+:\\d+] )?(?:failed to parse field|object mapping for|mapping set to strict, dynamic introduction of) \\[([^\\]]+)]");

  /** Phrases that explain a failed write or login. The rest of their reasons can have values. */
  private static final Pattern KNOWN_PHRASE =
      Pattern.compile(
          String.join(
              "|",
              "^pipeline with id .*",
              "^no write index is defined",
              "^Limit of [a-z ]+ \\[\\d+]( has been exceeded)?",
              "^The number of nested documents has exceeded the allowed limit of \\[\\d+]",
              "^Document contains at least one immense term",
              "^Vector dimension mismatch\\. Expected: \\d+, Given: \\d+",
              "^illegal (latitude|longitude) value",
              "^failed to parse date field",
              "^rejected execution",
              "^no handler found for uri",
              "^" + SLOW_SEARCH,
              "^" + MISSING_SHARD,
              "^zero vector is not supported",
              "does not support vectors with zero magnitude",
              "not present as part of path",
              "^unable to (convert|parse date)",
              "is not an IP string literal",
              "is out of range for an? (long|integer|short|byte)",
              "is not authorized to perform: es:ESHttp(Get|Head|Post|Put|Delete)",
              "^The security token included in the request is (expired|invalid)",
              "^Signature expired",
              "Too many open files",
              "Read-only file system",
              "different number of dimensions",
              "primary shard is not active",
              "No space left on device"));

  private static final String SETTING =
      "(?:index|indices|search|cluster|action|script|ingest|http|plugins|xpack|knn)\\.[a-z_.]+";

  /** A setting, a limit, or a word of Millrace's own queries. */
  private static final String HARMLESS =
      String.join(
          "|",
          SETTING,
          "_millrace\\.[a-z_.]+",
          "\\d{1,6}(?:(?:\\.\\d)?(?:ms|[smhd]|[kmg]?b))?",
          "range|exists|ids|terms?|bool|scroll|size|search_after|text|keyword|_id|_source");

  /** Text up to the first quotation that may be a value. It can begin with the name of a shard. */
  private static final Pattern UNQUOTED =
      Pattern.compile(
          "(?:\\[[-\\w.]+]\\[\\d{1,4}] )?(?:[^\\[{\"'`:\\p{Cc}]++|(?<=\\p{L})'(?=\\p{L})|:(?= \\[)|\\[(?:%1$s)]|'(?:%1$s)')*+"
              .formatted(HARMLESS));

  /** The words after the name tell it from a value such as search.example.com. */
  private static final Pattern BLAMED_SETTING =
      Pattern.compile(
          "[\\['](" + SETTING + ")[\\]'] (?:is set to|(?:index |cluster )?(?:level )?setting)");

  String of(JsonNode error) {
    List<JsonNode> chain =
        Stream.iterate(Optional.of(error), Optional::isPresent, it -> it.flatMap(ErrorText::cause))
            .flatMap(Optional::stream)
            .toList();
    // A script reads stored documents, and can put them into any error.
    Quoting rule =
        chain.stream().anyMatch(it -> type(it).equals("script_exception"))
            ? Quoting.SENT_DOCUMENTS
            : quoting;
    Set<String> parts = new LinkedHashSet<>();
    for (int i = 0; i < chain.size(); i++) {
      String part = describe(chain.get(i), rule);
      if (i == 0 || i == chain.size() - 1 || !part.equals(type(chain.get(i)))) {
        parts.add(part);
      }
    }
    return String.join(", caused by ", parts);
  }

  /** The entry in {@code root_cause} comes last, because it lacks its own causes. */
  private static Optional<JsonNode> cause(JsonNode error) {
    return Stream.of("/failed_shards/0/reason", "/caused_by", "/root_cause/0")
        .map(error::at)
        .filter(it -> it.has("type"))
        .findFirst();
  }

  private static String type(JsonNode error) {
    return error.path("type").asString("");
  }

  private static String describe(JsonNode error, Quoting quoting) {
    String type = type(error);
    String reason = error.path("reason").asString("");
    Matcher field = FIELD.matcher(reason);
    if (field.lookingAt()) {
      return type + " in field " + MissingValues.shown(field.group(1));
    }
    String shown =
        quoting == Quoting.NOTHING || WITHOUT_VALUES.contains(type)
            ? reason.replaceAll("\\p{Cc}", " ")
            : withoutValues(reason, quoting);
    return shown.isEmpty() ? type : type + ": " + shown;
  }

  static String withoutValues(String reason, Quoting quoting) {
    String shown = ownText(reason, quoting);
    Matcher setting = BLAMED_SETTING.matcher(reason);
    return setting.find() && !shown.contains(setting.group(1))
        ? "%s (see the setting %s)".formatted(shown, setting.group(1)).strip()
        : shown;
  }

  private static String ownText(String reason, Quoting quoting) {
    Matcher known = KNOWN_PHRASE.matcher(reason);
    if (known.find()) {
      return known.group();
    }
    Matcher unquoted =
        UNQUOTED.matcher(reason).region(0, Math.min(reason.length(), MAX_REASON_CHARACTERS));
    if (quoting == Quoting.SENT_DOCUMENTS || !unquoted.lookingAt() || unquoted.end() == 0) {
      return "";
    }
    return unquoted.group().strip() + (unquoted.end() < reason.length() ? " …" : "");
  }
}
