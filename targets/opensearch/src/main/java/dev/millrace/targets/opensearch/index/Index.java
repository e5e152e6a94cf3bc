package dev.millrace.targets.opensearch.index;

import dev.millrace.table.RowKey;
import dev.millrace.targets.opensearch.mapping.FieldType;
import dev.millrace.targets.opensearch.mapping.Mapping;
import dev.millrace.targets.opensearch.mapping.StoredDocument;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One index as the server describes it.
 *
 * @param name its own name, not an alias
 * @param settings with flat names
 */
public record Index(String name, ObjectNode aliases, ObjectNode mappings, ObjectNode settings) {
  /** No index can have a capital letter, so a request to a removed alias cannot create one. */
  static final String WRITER = "-Writer-";

  private static final Pattern WRITER_ALIAS = Pattern.compile(".*" + WRITER + "(\\d{1,10})");

  /** Ends the alias of the index that a rebuild fills. */
  public static final String NEXT = "-Next";

  /** The settings that describe an index's history or state, and cannot be given to another. */
  private static final Pattern SERVERS_SETTING =
      Pattern.compile(
          "index\\.(uuid|creation_date|provided_name|verified_.*|(version|history|blocks|resize|shrink|remote_store|replication|routing\\.allocation\\.initial_recovery)\\..*|routing\\.allocation\\.include\\._tier_preference)");

  /** The setting with which OpenSearch can search an index's vectors. */
  public static final String KNN = "index.knn";

  /** The note that makes an index native. */
  static final String NATIVE = "native";

  /** The note in a user's index, which has notes only because it is native. */
  static final String ADOPTED = "adopted";

  /**
   * The field of {@code _millrace} whose definition holds a native index's choice of ids. It is no
   * note, because a user's update of {@code _meta} removes all notes. A field cannot be removed.
   */
  static final String NATIVE_IDS = "native_ids";

  static Index of(String name, JsonNode it) {
    return new Index(
        name,
        it.withObjectProperty("aliases"),
        it.withObjectProperty("mappings"),
        it.withObjectProperty("settings"));
  }

  /** What Millrace has noted in an index that it created or made native; missing in others. */
  public JsonNode notes() {
    return mappings.at("/_meta/millrace");
  }

  boolean isCreatedByMillrace() {
    return !notes().isMissingNode() && !notes().has(ADOPTED);
  }

  Optional<NativeIds> nativeIds() {
    JsonNode own = mappings.path("properties").path(StoredDocument.OWN).path("properties");
    return Optional.ofNullable(own.get(NATIVE_IDS)).map(NativeIds::ofDefinition);
  }

  public boolean isNative() {
    return notes().has(NATIVE) || nativeIds().isPresent();
  }

  /** Whether it is native, or Millrace has written to it in the other format. */
  public boolean hasFormat() {
    return isNative() || mappings.path("properties").has(StoredDocument.OWN);
  }

  /** Whether it is native, and has yet to choose the ids of its documents. */
  public boolean awaitsIds() {
    return notes().has(NATIVE) && nativeIds().isEmpty();
  }

  /** The ids that the index has chosen, or else those of the configuration. */
  public DocumentIds ids(DocumentIds configured) {
    return nativeIds().map(DocumentIds.class::cast).orElse(configured);
  }

  public Mapping mapping() {
    return new Mapping(mappings, mapsOwnFields(), isNative(), settings);
  }

  boolean mapsOwnFields() {
    return notes().path("maps_fields").asBoolean(false)
        && mappings.path("dynamic").asString("").equals("false");
  }

  public List<String> writerAliases() {
    return aliases.propertyNames().stream().filter(WRITER_ALIAS.asMatchPredicate()).toList();
  }

  /** The number in the last writer's alias; 0 if there is none. */
  public long epoch() {
    return writerAliases().stream()
        .mapToLong(it -> Long.parseLong(WRITER_ALIAS.matcher(it).replaceFirst("$1")))
        .max()
        .orElse(0);
  }

  public String writerAlias(long epoch) {
    return name + WRITER + epoch;
  }

  public ObjectNode userAliases() {
    return aliases
        .deepCopy()
        .remove(writerAliases())
        .remove(aliases.propertyNames().stream().filter(it -> it.endsWith(NEXT)).toList());
  }

  public ObjectNode userSettings() {
    return settings
        .deepCopy()
        .remove(
            settings.propertyNames().stream().filter(SERVERS_SETTING.asMatchPredicate()).toList());
  }

  /** The mappings without what Millrace has added, and would add to a new index. */
  public ObjectNode userMappings() {
    return mappingsWithout(FieldType::isCertainlyOwn);
  }

  /** The mappings without Millrace's notes, and without its value of {@code dynamic}. */
  ObjectNode definitions() {
    ObjectNode copy = mappings.deepCopy();
    copy.withObjectProperty("_meta").remove("millrace");
    if (mapsOwnFields()) {
      copy.remove("dynamic");
    }
    return copy;
  }

  private ObjectNode mappingsWithout(Predicate<JsonNode> isOwn) {
    ObjectNode copy = definitions();
    copy.withObjectProperty("properties").remove(StoredDocument.OWN);
    removeFields(copy, isOwn);
    return copy;
  }

  private static void removeFields(ObjectNode object, Predicate<JsonNode> isOwn) {
    if (object.path("dynamic").asString("true").equals("true")
        && object.get("properties") instanceof ObjectNode fields) {
      fields.forEach(it -> removeFields((ObjectNode) it, isOwn));
      if (fields.removeIf(it -> it.isEmpty() || isOwn.test(it)).isEmpty()) {
        object.remove("properties");
      }
    }
  }

  /** A hash of all that does not come from Millrace. The servers list names in a fixed order. */
  String fingerprint() {
    return RowKey.sha256(
        List.of(userAliases(), mappingsWithout(FieldType::isOwn), userSettings()).toString());
  }

  /** Whether a new index of this name would lack something that a user has given to this one. */
  public boolean isCustomized() {
    return !notes().path("fingerprint").asString("").equals(fingerprint());
  }

  /**
   * Whether a document may come back in another form than it was sent. Newer servers keep vectors
   * apart from the source, and round them.
   */
  public boolean rewritesDocuments() {
    return mappings.has("_source")
        || Stream.of(
                "default_pipeline",
                "final_pipeline",
                "mapping.source.mode",
                "derived_source.enabled")
            .anyMatch(it ->
                !settings.path("index." + it).asString("false").matches("(?i)false|_none|stored"))
        || vectorFields().findAny().isPresent();
  }

  Stream<JsonNode> vectorFields() {
    return vectorsIn(mappings);
  }

  private static Stream<JsonNode> vectorsIn(JsonNode field) {
    return field.path("type").asString("").matches(".*_vectors?|semantic(_text)?")
        ? Stream.of(field)
        : field.path("properties").valueStream().flatMap(Index::vectorsIn);
  }
}
