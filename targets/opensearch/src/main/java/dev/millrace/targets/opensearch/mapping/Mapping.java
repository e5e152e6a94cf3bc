package dev.millrace.targets.opensearch.mapping;

import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.NamePattern;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The mapping of an index, with the limits that its settings put on it. */
public final class Mapping {
  /** Names that the servers keep for themselves at the top of a document, and Millrace's own. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "(?s)_(id|uid|index|type|source|version|routing|seq_no|primary_term|field_names|ignored|ignored_source|doc_count|nested_path|tier|size|feature|tsid|ts_routing_hash|data_stream_timestamp|index_mode|inference_fields|recovery_source|tombstone|millrace|_soft_deletes)(\\..*)?");

  private static final int MAX_MISSING_FIELDS = 5_000;

  final Field root;
  final int maxDepth;
  final boolean isNative;

  /** How many further fields the index can have. */
  final int room;

  /**
   * Whether the name {@code a.b} is indexed as the field {@code b} inside {@code a}, as the users
   * of other programs' indexes expect. MongoDB's queries tell the two apart, so Millrace's own do
   * not.
   */
  final boolean readsDotsAsSteps;

  /** False if the user has said that text stays text, even if it looks like a date. */
  final boolean detectsDates;

  /**
   * Whether each {@link MongoPoint} is indexed. An ingest pipeline may expect the original form.
   */
  final boolean convertsPoints;

  private final JsonNode templates;
  private final Map<String, MissingField> missingFields = new HashMap<>();
  private final boolean hasIngestPipeline;

  /**
   * @param isOwn whether Millrace, and not the user, has set {@code dynamic} to false
   * @param settings the index's, with flat names
   */
  public Mapping(ObjectNode mappings, boolean isOwn, boolean isNative, JsonNode settings) {
    root =
        isOwn
            ? new Field(mappings.deepCopy().without("dynamic"), Field.NewFields.MILLRACE)
            : new Field(mappings, Field.NewFields.MILLRACE_OR_SERVER);
    this.isNative = isNative;
    readsDotsAsSteps = !isOwn;
    detectsDates = mappings.path("date_detection").asBoolean(true);
    templates = mappings.path("dynamic_templates");
    hasIngestPipeline =
        Stream.of("index.default_pipeline", "index.final_pipeline")
            .anyMatch(it -> !settings.path(it).asString("_none").equals("_none"));
    convertsPoints = isNative && !hasIngestPipeline;
    maxDepth = settings.path("index.mapping.depth.limit").asInt(20);
    room =
        settings.path("index.mapping.total_fields.limit").asInt(1_000)
            - root.size()
            - mappings.path("runtime").size();
  }

  /** Whether the server may convert values, and add fields, before it applies the mapping. */
  public boolean hasIngestPipeline() {
    return hasIngestPipeline;
  }

  /** The servers read a dot as a step into an object, and reject blank steps. */
  static boolean isValid(String name, boolean isTop) {
    if (isTop && name.startsWith("_") && RESERVED.matcher(name).matches()) {
      return false;
    }
    return name.indexOf('.') < 0
        ? !name.trim().isEmpty() && !name.isBlank()
        : Stream.of(name.split("\\.", -1)).allMatch(it -> isValid(it, false));
  }

  /** The name under which {@code _millrace.lacks} and messages have the field with this path. */
  static String shown(List<String> path) {
    return MissingValues.shown(
        path.stream()
            .map(FieldRules::escaped)
            .collect(Collectors.joining("."))
            .replaceFirst("^_millrace\\.id", "_id"));
  }

  /** A field with its place in the mapping. */
  record Entry(List<String> path, Field parent, Field field) {
    /** Whether Millrace may choose another definition without overruling the user. */
    boolean isReplaceable() {
      return StoredDocument.newFields(parent, path) != Field.NewFields.USER
          && (FieldType.isAutomatic(field.definition)
              || (field.definition.size() == 1
                  && !field.inner.isEmpty()
                  && children(field, path).allMatch(Entry::isReplaceable)));
    }
  }

  private static Stream<Entry> children(Field object, List<String> path) {
    return object.inner.entrySet().stream()
        .map(it ->
            new Entry(
                Stream.concat(path.stream(), Stream.of(it.getKey())).toList(),
                object,
                it.getValue()));
  }

  private static Stream<Entry> descendants(Field object, List<String> path) {
    return children(object, path)
        .flatMap(it -> Stream.concat(Stream.of(it), descendants(it.field(), it.path())));
  }

  /** All fields, each before those inside it. */
  Stream<Entry> entries() {
    return descendants(root, List.of());
  }

  /**
   * Finds the cause for a name of {@code _millrace.lacks}, so that the advice fits it. Not
   * thread-safe.
   */
  public MissingField withCause(String missed) {
    if (missingFields.size() > MAX_MISSING_FIELDS) {
      missingFields.clear();
    }
    return missingFields.computeIfAbsent(missed, this::findCause);
  }

  /**
   * The shown name of the field that holds the values with this name of {@code _millrace.lacks}.
   */
  String mappedName(String missed) {
    return readsDotsAsSteps ? missed.replace("\\.", ".") : missed;
  }

  private MissingField findCause(String missed) {
    String name = mappedName(missed);
    List<Entry> fields = entries().filter(it -> shown(it.path()).equals(name)).toList();
    if (fields.isEmpty()) {
      return Cause.UNMAPPED.in(missed);
    }
    return fields.stream().anyMatch(Entry::isReplaceable)
        ? Cause.MAPPING.in(missed)
        : Cause.KEPT_MAPPING.in(missed);
  }

  /** Whether a name of {@code _millrace.lacks} is that of a further field in a point. */
  public boolean isInsidePoint(String missed) {
    return entries()
        .anyMatch(it -> it.field().isPoint() && missed.startsWith(shown(it.path()) + "."));
  }

  /** The paths of the fields that are indexed as maps. */
  public List<String> maps() {
    return maps(root, "").sorted().toList();
  }

  private static Stream<String> maps(Field field, String path) {
    return field.isMap()
        ? Stream.of(path.substring(1))
        : field.inner.entrySet().stream()
            .flatMap(it -> maps(it.getValue(), path + "." + it.getKey()));
  }

  /**
   * Whether one of the user's dynamic templates may apply to a new field. If in doubt, it does.
   *
   * @param jsonType as in a template's {@code match_mapping_type}
   */
  boolean hasTemplateFor(List<String> path, String jsonType) {
    return templates
        .valueStream()
        .flatMap(JsonNode::valueStream)
        .anyMatch(it ->
            matches(it.path("match_mapping_type"), jsonType)
                && (it.has("match_pattern")
                    || (matches(it.path("match"), path.getLast())
                        && matches(it.path("path_match"), String.join(".", path)))));
  }

  private static boolean matches(JsonNode patterns, String text) {
    return patterns.isMissingNode()
        || NamePattern.matchesAny(
            (patterns.isArray() ? patterns.valueStream() : Stream.of(patterns))
                .map(JsonNode::asString)
                .toList(),
            text);
  }
}
