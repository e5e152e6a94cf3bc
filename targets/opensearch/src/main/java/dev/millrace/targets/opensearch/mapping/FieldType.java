package dev.millrace.targets.opensearch.mapping;

import dev.millrace.targets.opensearch.client.Json;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The definitions that Millrace gives to fields. Any other definition is the user's. If a field has
 * two types equally often, the earlier one wins, because it accepts more values.
 */
public enum FieldType {
  OBJECT("{'type': 'object'}"),
  TEXT("{'type': 'text', 'fields': {'keyword': {'type': 'keyword', 'ignore_above': %s}}}"),
  KEYWORD("{'type': 'keyword', 'ignore_above': %s}"),
  /** Without coercion, the text "7" is no number, as in MongoDB. */
  DOUBLE("{'type': 'double', 'ignore_malformed': true, 'coerce': false}"),
  LONG("{'type': 'long', 'ignore_malformed': true, 'coerce': false}"),
  /** Users write this definition and the next two as well, so these have a mark. */
  DATE("{'type': 'date', 'ignore_malformed': true, 'meta': {'by': 'millrace'}}"),
  BOOLEAN("{'type': 'boolean', 'meta': {'by': 'millrace'}}"),
  BINARY("{'type': 'binary', 'meta': {'by': 'millrace'}}"),
  ELASTICSEARCH_MAP("{'type': 'flattened'}"),
  OPENSEARCH_MAP("{'type': 'flat_object'}"),
  POINT("{'type': 'geo_point'}");

  /** Lucene's limit for a term. */
  static final int MAX_TERM_BYTES = 32_766;

  static final int MAX_TERM_CHARACTERS = MAX_TERM_BYTES / 4;

  /** The limit that the servers give to their own keywords. */
  static final int SHORT_KEYWORD_CHARACTERS = 256;

  private final String format;

  FieldType(String format) {
    this.format = format;
  }

  ObjectNode definition() {
    return definition(false, false);
  }

  /**
   * @param isShort whether keywords leave out long text
   * @param isQueriedAsText whether users expect the values in {@code NAME.keyword}, whatever they
   *     look like
   */
  ObjectNode definition(boolean isShort, boolean isQueriedAsText) {
    int longest = isShort || this == BINARY ? SHORT_KEYWORD_CHARACTERS : MAX_TERM_CHARACTERS;
    ObjectNode definition = Json.of(format, longest);
    if (isQueriedAsText && (this == DATE || this == KEYWORD || this == BINARY)) {
      definition.putObject("fields").set("keyword", Json.of(KEYWORD.format, longest));
    }
    // With the servers' own limit, only the mark tells these definitions from a user's.
    return isShort && (this == TEXT || this == KEYWORD) ? marked(definition) : definition;
  }

  /** Returns the same definition with keywords for long text, if this one has short keywords. */
  static Optional<ObjectNode> withLongKeywords(JsonNode definition) {
    for (FieldType type : List.of(TEXT, KEYWORD, DATE)) {
      for (boolean isQueriedAsText : List.of(false, true)) {
        if (type.definition(true, isQueriedAsText).equals(definition)) {
          return Optional.of(type.definition(false, isQueriedAsText));
        }
      }
    }
    return Optional.empty();
  }

  static ObjectNode marked(ObjectNode definition) {
    return definition.set("meta", Json.of("{'by': 'millrace'}"));
  }

  /** A point cannot have a mark in OpenSearch, so it always counts as the user's. */
  private static final Set<JsonNode> DEFINITIONS =
      Stream.of(values())
          .filter(it -> it != POINT)
          .flatMap(it ->
              Stream.of(
                  it.definition(false, false),
                  it.definition(false, true),
                  it.definition(true, false),
                  it.definition(true, true)))
          .collect(Collectors.toSet());

  /** What the servers choose for a field that has no definition. */
  private static final Set<JsonNode> GUESSES =
      Set.of(
          Json.of("{'type': 'long'}"),
          Json.of("{'type': 'float'}"),
          Json.of("{'type': 'date'}"),
          Json.of("{'type': 'boolean'}"),
          Json.of(TEXT.format, SHORT_KEYWORD_CHARACTERS));

  /** Whether Millrace or the server can have chosen this definition without a user. */
  static boolean isAutomatic(JsonNode definition) {
    return isCertainlyOwn(definition) || GUESSES.contains(definition) || isOwnVector(definition);
  }

  /**
   * The servers add their own defaults to a vector's definition, so only the mark identifies it.
   */
  private static boolean isOwnVector(JsonNode definition) {
    return definition.path("type").asString("").endsWith("_vector")
        && definition.at("/meta/by").asString("").equals("millrace");
  }

  public static boolean isOwn(JsonNode definition) {
    return DEFINITIONS.contains(definition) || isOwnVector(definition);
  }

  /**
   * Leaves out maps, which cannot have a mark in OpenSearch, and vectors, which a user may have
   * edited.
   */
  public static boolean isCertainlyOwn(JsonNode definition) {
    return DEFINITIONS.contains(definition)
        && !definition.path("type").asString().startsWith("flat");
  }
}
