package dev.millrace.tap;

import dev.millrace.config.ConfigProblem;
import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Recognizes the files of the three other programs that are called tap-mongodb. If the tap ignored
 * what they ask for, it would deliver other data, or fields that the user wants hidden.
 */
public final class OtherTaps {
  private static final String Z3Z1MA = "z3z1ma's tap-mongodb";
  private static final String MELTANO_LABS = "MeltanoLabs' tap-mongodb";
  private static final String PIPELINEWISE = "PipelineWise's tap-mongodb";
  private static final String SDK = "taps made with Meltano's SDK";

  private static final String CONNECT =
      "give the server, the login and the options in connection_string";
  private static final String SELECT =
      "select the streams in the catalog (in Meltano: select: [DATABASE-COLLECTION.*])";
  private static final String INFER =
      "use connection_string, with which the tap describes all fields";
  private static final String RENAME = "set the name in the catalog's key stream";
  private static final String NEW_TABLES =
      "Millrace's records and stream names differ, so load them into new tables";

  /**
   * @param matters whether a value that is not empty or false would change the data
   */
  private record Key(String name, String tap, String instead, Predicate<JsonNode> matters) {
    Key(String name, String tap, String instead) {
      this(name, tap, instead, any -> true);
    }
  }

  private OtherTaps() {}

  private static List<Key> keys(JsonNode config) {
    // Without this key, the config may be of singer-io's tap, which ignores keys such as
    // start_date.
    boolean isOfMeltanoLabs = isOfMeltanoLabs(config);
    return List.of(
        new Key(
            "stream_maps",
            SDK,
            "use connection_string and select the fields that you want, or move the maps to a mapper such as meltano-map-transformer"),
        new Key("flattening_enabled", SDK, "set it in the target"),
        new Key("batch_config", SDK, "let the target read RECORD messages"),
        new Key("mongo", Z3Z1MA, CONNECT),
        new Key("mongo_file_location", Z3Z1MA, CONNECT),
        new Key("database_includes", Z3Z1MA, SELECT),
        new Key("database_excludes", Z3Z1MA, SELECT),
        new Key("stream_prefix", Z3Z1MA, RENAME),
        new Key(
            "strategy",
            Z3Z1MA,
            "set tap-mongodb-projection to {\"document\": \"$$ROOT\"} in the catalog",
            it -> is(it, "envelope")),
        new Key(
            "strategy",
            Z3Z1MA,
            INFER,
            it -> is(it, "infer") && !isSet(config.path("describe_all_fields"))),
        new Key("infer_schema", Z3Z1MA, INFER, any -> !isSet(config.path("describe_all_fields"))),
        new Key(
            "start_date",
            MELTANO_LABS,
            "give an INCREMENTAL stream a bookmark in the state",
            it -> isOfMeltanoLabs && !it.asString("").startsWith("1970-01-01")),
        new Key("documentdb_credential_json_string", MELTANO_LABS, CONNECT),
        new Key("documentdb_credential_json_extra_options", MELTANO_LABS, CONNECT),
        new Key("filter_collections", MELTANO_LABS, SELECT),
        new Key("prefix", MELTANO_LABS, RENAME),
        new Key(
            "add_record_metadata", MELTANO_LABS, "set it in the target", any -> isOfMeltanoLabs),
        new Key(
            "datetime_conversion",
            MELTANO_LABS,
            "convert dates with $toLong in tap-mongodb-projection",
            it -> is(it, "datetime_ms")),
        new Key(
            "operation_types",
            MELTANO_LABS,
            "filter the records in a mapper; those of deletes have _sdc_deleted_at",
            it -> !texts(it).containsAll(Set.of("insert", "update", "replace", "delete"))),
        new Key(
            "srv",
            PIPELINEWISE,
            "write mongodb+srv:// before the host",
            any -> !config.toString().contains("mongodb+srv://")));
  }

  /** The errors quote no value, because some of them are passwords. */
  static List<ConfigProblem> inConfig(JsonNode config) {
    return keys(config).stream()
        .filter(
            key -> isSet(config.path(key.name())) && key.matters().test(config.path(key.name())))
        .map(OtherTaps::problem)
        .toList();
  }

  private static ConfigProblem problem(Key key) {
    return new ConfigProblem(
        key.name(),
        "a setting of %s, which Millrace does not apply".formatted(key.tap()),
        "a config without it: instead, " + key.instead());
  }

  /**
   * The taps of PipelineWise and MeltanoLabs read only {@code database}, so their users can select
   * {@code *.*} and mean that database. Millrace accepts their keys for the login too. It refuses
   * to begin a stream of another database only if such a selection can explain it.
   *
   * @param unselected the collections that the catalog lists, but does not select
   */
  public static Optional<ConfigProblem> inSelection(
      JsonNode config, List<TapStream> streams, Set<Namespace> unselected, TapState state) {
    String only = config.path("database").asString("");
    List<TapStream> others =
        streams.stream().filter(it -> !it.namespace().database().equals(only)).toList();
    // PipelineWise's tap has no key for a connection string, and Millrace ignores `database`
    // beside one.
    boolean mayBeOfPipelineWise =
        isSet(config.path("auth_database"))
            && TapConfigReader.URIS.stream().noneMatch(it -> isSet(config.path(it)));
    List<Namespace> selected = streams.stream().map(TapStream::namespace).toList();
    boolean isOfOtherTap =
        isOfMeltanoLabs(config) || (mayBeOfPipelineWise && mayMeanOnly(only, selected, unselected));
    return isOfOtherTap && others.stream().noneMatch(state::has)
        ? beyondDatabase(config, others.stream().map(it -> it.namespace().database()).toList())
        : Optional.empty();
  }

  /**
   * Whether rules that were written for one database can have made this selection. Such rules name
   * only collections of that database. They select all others, as {@code *.*} with {@code
   * !*-sessions.*} does, or those with the same names, as {@code *-orders.*} does.
   */
  private static boolean mayMeanOnly(
      String database, Collection<Namespace> selected, Collection<Namespace> unselected) {
    Set<String> selectedThere = namesIn(selected, database::equals);
    Set<String> selectedNames = namesIn(selected, any -> true);
    Set<String> unselectedElsewhere = namesIn(unselected, it -> !it.equals(database));
    return unselected.isEmpty()
        || (!selectedThere.isEmpty()
            && Collections.disjoint(selectedNames, unselectedElsewhere)
            && (selectedThere.equals(selectedNames)
                || namesIn(unselected, database::equals).containsAll(unselectedElsewhere)));
  }

  private static Set<String> namesIn(Collection<Namespace> all, Predicate<String> databases) {
    return all.stream()
        .filter(it -> databases.test(it.database()))
        .map(Namespace::collection)
        .collect(Collectors.toSet());
  }

  /** Refuses a discovery that would list more databases than MeltanoLabs' tap does. */
  public static Optional<ConfigProblem> inDiscovery(
      JsonNode config, Supplier<List<String>> databases) {
    return isOfMeltanoLabs(config) ? beyondDatabase(config, databases.get()) : Optional.empty();
  }

  private static Optional<ConfigProblem> beyondDatabase(JsonNode config, List<String> databases) {
    String only = config.path("database").asString("");
    return databases.stream()
        .filter(it -> !Set.of("", "admin").contains(only) && !it.equals(only))
        .findFirst()
        .map(other ->
            new ConfigProblem(
                "database",
                "the only database that %s would read, but Millrace would also read %s"
                    .formatted(isOfMeltanoLabs(config) ? MELTANO_LABS : PIPELINEWISE, other),
                "a config without it, which the login does not need: instead, " + SELECT));
  }

  private static boolean isOfMeltanoLabs(JsonNode config) {
    return isSet(config.path("mongodb_connection_string"));
  }

  /**
   * @param metadata the stream's own metadata
   */
  static Optional<ConfigProblem> inCatalog(JsonNode stream, JsonNode metadata, String at) {
    return writerOf(stream, metadata)
        .map(tap ->
            new ConfigProblem(
                at,
                "a stream of " + tap,
                "a catalog as printed by millrace tap --discover. " + NEW_TABLES));
  }

  private static Optional<String> writerOf(JsonNode stream, JsonNode metadata) {
    JsonNode fields = stream.path("schema").path("properties");
    // That projection is the advised way to keep a column with the whole document.
    boolean lacksDocument =
        fields.has("document") && !TapProjection.in(metadata).toString().contains("$$ROOT");
    if (lacksDocument && fields.has("object_id") && fields.has("replication_key")) {
      return Optional.of(MELTANO_LABS);
    }
    if (lacksDocument
        && texts(fields.path("document").path("type"))
            .equals(Set.of("object", "array", "string", "null"))) {
      return Optional.of(PIPELINEWISE);
    }
    boolean isEnvelope =
        lacksDocument
            && is(fields.path("document").path("description"), "The document from the collection");
    return isEnvelope || (stream.has("database_name") && !metadata.has("database-name"))
        ? Optional.of(Z3Z1MA)
        : Optional.empty();
  }

  /**
   * Another tap's keys stay in the state, so they count only until Millrace has written a bookmark.
   */
  static Optional<ConfigProblem> inBookmarks(JsonNode bookmarks) {
    if (bookmarks.valueStream().anyMatch(it -> it.has("stream_name") || it.has("oplog_ts_time"))) {
      return Optional.empty();
    }
    return bookmarks
        .valueStream()
        .filter(it -> it.has("token") || it.has("replication_key"))
        .findAny()
        .map(it ->
            new ConfigProblem(
                "bookmarks",
                "the state of " + (it.has("token") ? PIPELINEWISE : SDK),
                "no state, or one of Millrace or of singer-io's tap-mongodb. " + NEW_TABLES));
  }

  /** Meltano writes the defaults of all settings, which are empty or false. */
  private static boolean isSet(JsonNode value) {
    return value.isContainer()
        ? !value.isEmpty()
        : !value.isNull()
            && !Set.of("", "false", "{}")
                .contains(value.asString("").strip().toLowerCase(Locale.ROOT));
  }

  private static boolean is(JsonNode value, String text) {
    return value.asString("").equalsIgnoreCase(text);
  }

  private static Set<String> texts(JsonNode array) {
    return array.valueStream().map(it -> it.asString("")).collect(Collectors.toSet());
  }
}
