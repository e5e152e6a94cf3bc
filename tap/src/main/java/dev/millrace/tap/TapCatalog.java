package dev.millrace.tap;

import com.mongodb.MongoNamespace;
import dev.millrace.config.ConfigProblem;
import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import dev.millrace.tap.singer.SingerColumns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.json.JsonParseException;
import tools.jackson.databind.JsonNode;

/** Reads the selected streams from a Singer catalog, and collects all its errors. */
public final class TapCatalog {
  private static final String METHODS = "FULL_TABLE, LOG_BASED or INCREMENTAL";

  private final TapConfig config;
  private final MeltanoSelection meltano;
  private final List<TapStream> selected = new ArrayList<>();
  private final Set<Namespace> unselected = new HashSet<>();
  private final List<ConfigProblem> problems = new ArrayList<>();

  /** Reads a catalog that Meltano has not written. */
  public TapCatalog(JsonNode catalog, TapConfig config) {
    this(catalog, config, MeltanoSelection.UNKNOWN);
  }

  /**
   * @param config determines the streams' names at the target, and whether all fields are described
   */
  public TapCatalog(JsonNode catalog, TapConfig config, MeltanoSelection meltano) {
    this.config = config;
    this.meltano = meltano;
    JsonNode streams = catalog.path("streams");
    if (!streams.isArray()) {
      problems.add(
          new ConfigProblem(
              "streams", "nothing", "a catalog, as printed by millrace tap --discover"));
      return;
    }
    Set<String> names = new HashSet<>();
    for (int i = 0; i < streams.size(); i++) {
      JsonNode metadata = ofTheStream(streams.get(i).path("metadata"));
      boolean usual = FieldSelection.booleanOr(metadata.path("selected-by-default"), false);
      if (FieldSelection.booleanOr(metadata.path("selected"), usual)) {
        String at = "streams[" + i + "]";
        Optional<ConfigProblem> foreign = OtherTaps.inCatalog(streams.get(i), metadata, at);
        if (foreign.isPresent()) {
          // All other streams would only repeat this error.
          problems.add(foreign.get());
          return;
        }
        read(streams.get(i), metadata, at, names);
      } else {
        unselected.add(
            new Namespace(
                metadata.path("database-name").asString(""), collectionOf(streams.get(i))));
      }
    }
  }

  public List<ConfigProblem> problems() {
    return List.copyOf(problems);
  }

  public List<TapStream> selected() {
    return List.copyOf(selected);
  }

  /** The collections that the catalog lists, but does not select. */
  public Set<Namespace> unselected() {
    return Set.copyOf(unselected);
  }

  private static String collectionOf(JsonNode stream) {
    return stream.path("table_name").asString(stream.path("stream").asString(""));
  }

  /** Returns the stream's own metadata: the entry with an empty breadcrumb. */
  private static JsonNode ofTheStream(JsonNode metadata) {
    JsonNode found = metadata.path("none");
    for (JsonNode entry : metadata.values()) {
      if (entry.path("breadcrumb").isEmpty()) {
        found = entry.path("metadata");
      }
    }
    return found;
  }

  private void read(JsonNode stream, JsonNode metadata, String at, Set<String> names) {
    int before = problems.size();
    String id = stream.path("tap_stream_id").asString("");
    String collection = collectionOf(stream);
    String database = metadata.path("database-name").asString("");
    demand(at + ".tap_stream_id", id, "the ID of the stream, as database-collection");
    demand(at + ".table_name", collection, "a collection name");
    demand(at + ".metadata database-name", database, "a database name");
    if (!database.isEmpty() && !isDatabase(database)) {
      addProblem(at + ".metadata database-name", "\"" + database + "\"", "a database name");
    }
    Optional<TapStream.Method> method = method(at, metadata);
    Optional<String> key =
        Optional.of(metadata.path("replication-key").asString("")).filter(name -> !name.isBlank());
    if (method.filter(TapStream.Method.INCREMENTAL::equals).isPresent() && key.isEmpty()) {
      addProblem(
          at + ".metadata replication-key",
          "nothing",
          "the name of a field, which INCREMENTAL requires");
    }
    boolean isListed = FieldSelection.booleanOr(metadata.path(Discovery.FIELDS_LISTED), false);
    FieldSelection selection =
        new FieldSelection(
            id,
            subset(at + ".metadata tap-mongodb.projection", metadata, key),
            key,
            stream.path("metadata"),
            isListed ? meltano.excludedFields(id) : List.of());
    String called = stream.path("stream").asString(collection);
    String name = config.databaseInNames() ? database + "_" + called : called;
    if (!names.add(name)) {
      addProblem(
          at + ".stream",
          "\"" + name + "\", which another selected stream already has",
          "a unique name (include_schemas_in_destination_stream_name: true adds the database name)");
    }
    boolean isDescribed =
        config.describing() == Describing.ALWAYS
            || (config.describing() == Describing.NEW_STREAMS && isListed);
    JsonNode schema =
        isListed ? Discovery.withoutListedFields(stream.path("schema")) : stream.path("schema");
    if (problems.size() == before) {
      selected.add(
          new TapStream(
              id,
              new Namespace(database, collection),
              name,
              method.orElseThrow(),
              key,
              selection.subset(),
              selection.fields(isDescribed, declared(schema.path("properties")), schema)));
    }
  }

  /** Reads the column types that the user has written into the catalog's schema. */
  private static Map<String, SingerColumns.Type> declared(JsonNode properties) {
    Map<String, SingerColumns.Type> types = new HashMap<>();
    properties
        .properties()
        .forEach(field -> {
          JsonNode type = field.getValue().path("type");
          List<String> words =
              type.isArray() ? type.values().stream().map(JsonNode::asString).toList() : List.of();
          List<String> one = words.stream().filter(word -> !word.equals("null")).toList();
          String word = one.size() == 1 ? one.getFirst() : type.isArray() ? "" : type.asString("");
          String format = field.getValue().path("format").asString("");
          SingerColumns.Type.of(format.equals("date-time") ? format : word)
              .ifPresent(it -> types.put(field.getKey(), it));
        });
    return types;
  }

  private void demand(String key, String value, String expected) {
    if (value.isEmpty()) {
      addProblem(key, "nothing", expected);
    }
  }

  private static boolean isDatabase(String name) {
    try {
      MongoNamespace.checkDatabaseNameValidity(name);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private Optional<TapStream.Method> method(String at, JsonNode metadata) {
    String text =
        metadata
            .path("replication-method")
            .asString(metadata.path("forced-replication-method").asString(""));
    for (TapStream.Method method : TapStream.Method.values()) {
      if (method.name().equals(text)) {
        return Optional.of(method);
      }
    }
    addProblem(
        at + ".metadata replication-method",
        text.isEmpty() ? "nothing" : "\"" + text + "\"",
        METHODS);
    return Optional.empty();
  }

  private Subset subset(String key, JsonNode metadata, Optional<String> replicationKey) {
    JsonNode given = TapProjection.in(metadata);
    String text = given.isContainer() ? given.toString() : given.asString("");
    if (text.isBlank() || text.equals("\"\"")) {
      return Subset.ALL;
    }
    BsonDocument projection;
    try {
      projection = BsonDocument.parse(text);
    } catch (JsonParseException | BsonInvalidOperationException | IllegalArgumentException e) {
      addProblem(key, "a text that is not valid JSON", TapProjection.EXPECTED);
      return Subset.ALL;
    }
    Optional<BsonDocument> valid = TapProjection.of(projection, replicationKey);
    if (valid.isEmpty()) {
      addProblem(key, text, TapProjection.EXPECTED);
    }
    return valid.map(it -> new Subset(new BsonDocument(), it)).orElse(Subset.ALL);
  }

  private void addProblem(String key, String found, String expected) {
    problems.add(new ConfigProblem(key, found, expected));
  }
}
