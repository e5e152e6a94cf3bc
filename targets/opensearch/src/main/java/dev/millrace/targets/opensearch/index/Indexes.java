package dev.millrace.targets.opensearch.index;

import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.client.Reply;
import dev.millrace.targets.opensearch.client.Request;
import dev.millrace.targets.opensearch.client.SearchClient;
import dev.millrace.targets.opensearch.client.SearchFailures;
import dev.millrace.targets.opensearch.client.ServerError;
import dev.millrace.targets.opensearch.mapping.StoredDocument;
import dev.millrace.writer.storage.Blame;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Requests for whole indexes. None needs a privilege for the cluster or its nodes. */
public record Indexes(SearchClient client) {
  public static final String UNSUITABLE = "MR-SEARCH-INDEX";

  /** Versions that know only format 1 would write other ids, so they must refuse a native index. */
  private static final int NATIVE_FORMAT = 2;

  /** The names of all indexes and aliases with this beginning. */
  public Set<String> names(String prefix) {
    Set<String> names = new HashSet<>();
    client
        .call("listing", prefix + "*")
        .json(Request.of("GET", Request.step(prefix) + "*/_alias?expand_wildcards=all"))
        .forEachEntry((name, it) -> {
          names.add(name);
          names.addAll(it.path("aliases").propertyNames());
        });
    names.removeIf(it -> !it.startsWith(prefix));
    return names;
  }

  /** Describes each index that has this name or alias. */
  public List<Index> findAll(String name) {
    Reply reply =
        client
            .call("looking for", name)
            .send(
                Request.of("GET", Request.step(name) + "?flat_settings=true"),
                ServerError::isMissingIndex);
    return reply.error().isPresent()
        ? List.of()
        : reply.json().propertyStream().map(it -> Index.of(it.getKey(), it.getValue())).toList();
  }

  /** Describes the index with this name or alias, and requires that it can hold a collection. */
  public Optional<Index> find(String name) {
    List<Index> found = findAll(name);
    for (Index it : found) {
      Format.demand("index " + name, it.notes().path("format").asInt(Format.FIRST), NATIVE_FORMAT);
      JsonNode alias = it.aliases().path(name);
      if (it.mappings().has("_data_stream_timestamp")) {
        throw unsuitable(name, "it is a data stream, whose documents cannot be replaced");
      }
      if (found.size() > 1 || alias.has("filter") || alias.has("index_routing")) {
        throw unsuitable(name, "it is an alias of several indexes, or of a part of one");
      }
      if (it.mappings().at("/_routing/required").asBoolean(false)) {
        throw unsuitable(name, "it requires routing");
      }
      if (!it.mappings().at("/_source/enabled").asBoolean(true)
          || it.mappings().path("_source").has("includes")) {
        throw unsuitable(
            name,
            "its _source is disabled or has `includes`; only `excludes` keeps Millrace's own field");
      }
    }
    return found.stream().findFirst();
  }

  public Index require(String name) {
    return find(name)
        .orElseThrow(() -> SearchFailures.changed("index %s was deleted".formatted(name)));
  }

  public static MillraceException unsuitable(String name, String reason) {
    return Blame.table(
        Failure.transientFailure(
            UNSUITABLE,
            "Millrace cannot use index %s, because %s. Change the index or its template, or choose another name with `sink.indexes`"
                .formatted(name, reason),
            null));
  }

  /** Creates an index unless it exists. Returns the reason if the server refuses the definition. */
  public Optional<String> create(String name, ObjectNode definition) {
    return client
        .call("creating", name)
        .send(
            Request.of("PUT", Request.step(name), definition),
            it -> isInvalid(it) || it.type().equals("resource_already_exists_exception"))
        .error()
        .filter(Indexes::isInvalid)
        .map(Indexes::reason);
  }

  /**
   * As {@link #create}. OpenSearch searches vectors only if the index had {@code index.knn} from
   * its start, and refuses that setting if it lacks the plugin.
   */
  public Optional<String> createForVectors(String name, ObjectNode definition) {
    if (!client.isElasticsearch()
        && !definition.path("settings").has(Index.KNN)
        && createKeepingVectors(name, withSetting(definition, Index.KNN, true)).isEmpty()) {
      return Optional.empty();
    }
    return createKeepingVectors(name, definition);
  }

  /**
   * As {@link #create}, but turns {@link DerivedVectors} off, unless the definition has that
   * setting. An older plugin refuses the setting, and does not need it.
   */
  Optional<String> createKeepingVectors(String name, ObjectNode definition) {
    JsonNode settings = definition.path("settings");
    if (settings.has(Index.KNN)
        && !settings.has(DerivedVectors.SETTING)
        && create(name, withSetting(definition, DerivedVectors.SETTING, false)).isEmpty()) {
      return Optional.empty();
    }
    return create(name, definition);
  }

  private static ObjectNode withSetting(ObjectNode definition, String name, boolean value) {
    ObjectNode copy = definition.deepCopy();
    copy.withObjectProperty("settings").put(name, value);
    return copy;
  }

  private static boolean isInvalid(ServerError error) {
    return error
        .type()
        .matches(
            "(illegal_argument|illegal_state|mapper_parsing|mapper|settings|parse|x_content_parse|invalid_index_name)_exception");
  }

  private static String reason(ServerError error) {
    String cause = error.error().at("/caused_by/reason").asString("");
    return error.reason().contains(cause) ? error.reason() : error.reason() + ": " + cause;
  }

  /** Returns the reason if the server refuses the change. */
  public Optional<String> putMapping(String name, ObjectNode mappings) {
    return client
        .call("changing the mapping of", name)
        .send(Request.of("PUT", Request.step(name) + "/_mapping", mappings), Indexes::isInvalid)
        .error()
        .map(Indexes::reason);
  }

  /** Adds to {@link Index#notes}. */
  public void note(Index index, ObjectNode notes) {
    change(index, withNotes(index, notes));
  }

  /** Makes an index native, unless Millrace has written to it before. */
  public Index makeNativeIfNew(Index index) {
    if (index.hasFormat()) {
      return index;
    }
    note(
        index,
        index.isCreatedByMillrace() ? nativeNotes() : nativeNotes().put(Index.ADOPTED, true));
    return require(index.name());
  }

  /** Stores a native index's choice, which must precede its first document. */
  public void noteIds(Index index, NativeIds ids) {
    addOwnField(index, Index.NATIVE_IDS, ids.toDefinition());
  }

  void addOwnField(Index index, String name, JsonNode definition) {
    ObjectNode own = StoredDocument.ownFields();
    own.withObjectProperty(StoredDocument.OWN)
        .withObjectProperty("properties")
        .set(name, definition);
    change(index, Json.of("{'properties': %s}", own));
  }

  static ObjectNode nativeNotes() {
    return Json.of("{'format': %s, %s: true}", NATIVE_FORMAT, Index.NATIVE);
  }

  private static ObjectNode withNotes(Index index, ObjectNode notes) {
    ObjectNode meta = index.mappings().deepCopy().withObjectProperty("_meta");
    meta.withObjectProperty("millrace").setAll(notes);
    return Json.of("{'_meta': %s}", meta);
  }

  private void change(Index index, ObjectNode mappings) {
    putMapping(index.name(), mappings)
        .ifPresent(reason -> {
          throw unsuitable(
              index.name(), "the server refuses Millrace's own field (%s)".formatted(reason));
        });
  }

  /** Adds the note by which Millrace knows the indexes that it has created. */
  public static ObjectNode marked(ObjectNode definition) {
    definition.withObject("/mappings/_meta/millrace").put("format", Format.FIRST);
    return definition;
  }

  /**
   * Adds Millrace's own field, unless the index has it. An index that Millrace has created is
   * completed only here, because its templates are known only afterwards.
   */
  public Index prepare(Index index) {
    if (index.mappings().path("properties").has(StoredDocument.OWN)) {
      requireOwnField(index);
      return index;
    }
    ObjectNode mappings = Json.of("{'properties': %s}", StoredDocument.ownFields());
    if (!index.isCreatedByMillrace()) {
      refuseRoutedDocuments(index.name());
    } else {
      boolean mapsFields =
          index.notes().path("maps_fields").asBoolean(true)
              && !index.mappings().has("dynamic")
              && index.mappings().path("dynamic_templates").isEmpty()
              && !index.mapping().hasIngestPipeline();
      mappings.setAll(
          withNotes(
              index,
              Json.of(
                  "{'maps_fields': %s, 'fingerprint': %s}",
                  mapsFields, index.notes().path("fingerprint").asString(index.fingerprint()))));
      if (mapsFields) {
        mappings.put("dynamic", false);
      }
    }
    change(index, mappings);
    return require(index.name());
  }

  /**
   * A {@code _reindex} copies Millrace's field, and the server then guesses types that cannot be
   * sorted.
   */
  private static void requireOwnField(Index index) {
    JsonNode own = index.mappings().path("properties").path(StoredDocument.OWN).path("properties");
    if (!Stream.of(StoredDocument.KEY, StoredDocument.VERSION)
        .allMatch(it -> own.path(it).path("type").asString("").equals("keyword"))) {
      throw Blame.table(
          Failure.transientFailure(
              UNSUITABLE,
              "Millrace cannot use index %s, because its field _millrace has another mapping than Millrace's, as after a _reindex. Create the index again, and add \"_source\": {\"excludes\": [\"_millrace\"]} to the source of the _reindex, or leave the index empty for Millrace to fill. A rebuild changes a mapping without these steps: see `millrace help rebuild`"
                  .formatted(index.name()),
              null));
    }
  }

  /** Millrace would write to other shards, and leave these documents as duplicates. */
  private void refuseRoutedDocuments(String name) {
    refresh(name);
    if (new Documents(client, name, DocumentIds.MILLRACE).anyHas("_routing")) {
      throw unsuitable(name, "its documents were written with routing");
    }
  }

  /** Applies actions on aliases, all or none. */
  public void changeAliases(String name, List<ObjectNode> actions) {
    changeAliases(name, actions, error -> false);
  }

  /** Returns false, and changes nothing, after an expected error. */
  boolean changeAliases(String name, List<ObjectNode> actions, Predicate<ServerError> isExpected) {
    Reply reply =
        client
            .call("changing the aliases of", name)
            .send(Request.of("POST", "/_aliases", Json.of("{'actions': %s}", actions)), isExpected);
    if (reply.error().isPresent()) {
      return false;
    }
    if (!reply.json().path("acknowledged").asBoolean(false)) {
      throw Failure.transientFailure(
          SearchFailures.AWAY, "not all nodes have confirmed the aliases of index " + name, null);
    }
    return true;
  }

  /**
   * @param action {@code add} or {@code remove}
   */
  public static ObjectNode alias(String action, Index index, String alias) {
    return Json.of("{%s: {'index': %s, 'alias': %s}}", action, index.name(), alias);
  }

  public void delete(Index index) {
    client
        .call("deleting", index.name())
        .send(Request.of("DELETE", Request.step(index.name())), ServerError::isMissingIndex);
  }

  /** Makes all written documents visible to searches. */
  public void refresh(String name) {
    client
        .call("refreshing", name)
        .ofAllShards(Request.of("POST", Request.step(name) + "/_refresh"));
  }
}
