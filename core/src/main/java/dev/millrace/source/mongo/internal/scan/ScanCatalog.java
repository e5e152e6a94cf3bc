package dev.millrace.source.mongo.internal.scan;

import com.mongodb.client.MongoClient;
import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.Scope;
import dev.millrace.source.mongo.internal.connection.ConcurrentRequests;
import dev.millrace.source.mongo.internal.connection.MongoRefusals;
import dev.millrace.source.mongo.internal.lookup.PositionCollections;
import dev.millrace.source.mongo.internal.protocol.DocumentReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/** Decides which collections, time series and views a scan reads. Thread-safe. */
public final class ScanCatalog {
  private static final String ASK_FOR_IT = "add --scan, or set `source.scan: always`";

  private final MongoClient client;
  private final MongoSourceOptions options;
  private final Scope scope;
  private final boolean includesViews;
  private final ConcurrentRequests requests;

  /** The collections that store resume positions, as the last listing found them. */
  private volatile Set<Namespace> positions = Set.of();

  /**
   * @param includesViews whether time series and named views are read
   */
  public ScanCatalog(MongoClient client, MongoSourceOptions options, boolean includesViews) {
    this.client = client;
    this.options = options;
    this.scope = options.scope();
    this.includesViews = includesViews;
    this.requests = new ConcurrentRequests(client, options.uri());
  }

  boolean follows(Namespace name) {
    return scope.includes(name) && !PrivateFields.isTemporary(name) && !positions.contains(name);
  }

  /** The UUIDs of all that the scope's databases have, followed or not. */
  public Map<Namespace, UUID> existing() {
    Map<Namespace, UUID> all = new TreeMap<>();
    for (Map<String, Definition> database : databases()) {
      database.values().forEach(it -> all.put(it.name(), it.uuid(database)));
    }
    return all;
  }

  /** Lists what the pipeline follows. */
  Map<Namespace, Entry> list() {
    Map<Namespace, Entry> found = new ConcurrentHashMap<>();
    List<Definition> collections = new ArrayList<>();
    for (Map<String, Definition> database : databases()) {
      for (Definition each : database.values()) {
        if (!scope.includes(each.name()) || PrivateFields.isTemporary(each.name())) {
          continue;
        }
        if (each.isCollection()) {
          collections.add(each);
        } else {
          found.put(each.name(), ofView(each, database));
        }
      }
    }
    positions =
        new PositionCollections(DocumentReads.ofPrimary(client), scope, true)
            .among(collections.stream().map(Definition::name).toList(), requests);
    collections.removeIf(it -> positions.contains(it.name()));
    requests.forEach(collections, it -> found.put(it.name(), measured(it)));
    scope.named().stream()
        .filter(scope::includes)
        .forEach(name -> found.putIfAbsent(name, Entry.NotCopyable.ABSENT));
    return Map.copyOf(found);
  }

  private List<Map<String, Definition>> databases() {
    String only = scope.database();
    // With authorizedDatabasesOnly unset, a lost privilege would look like dropped databases.
    List<String> names =
        only != null
            ? List.of(only)
            : client
                .listDatabases(BsonDocument.class)
                .nameOnly(true)
                .authorizedDatabasesOnly(false)
                .map(it -> it.getString("name").getValue())
                .into(new ArrayList<>());
    return requests.map(
        names.stream().filter(scope::includesDatabase).toList(),
        name -> Definition.list(client, name, new BsonDocument()));
  }

  private Entry ofView(Definition it, Map<String, Definition> database) {
    boolean isView = it.type().equals("view");
    boolean isNamed = scope.named().contains(it.name());
    if (includesViews && (!isView || isNamed)) {
      return new Entry.Copyable(
          it.uuid(database), false, -1, -1, it.options().containsKey("collation"));
    }
    if (!isView) {
      return new Entry.NotCopyable("a time-series collection; to copy it, " + ASK_FOR_IT);
    }
    return new Entry.NotCopyable(
        isNamed
            ? SkippedViews.MISTAKEN + ". To scan it as a collection, " + ASK_FOR_IT
            : SkippedViews.REASON);
  }

  private Entry measured(Definition it) {
    BsonDocument command = new BsonDocument("collStats", new BsonString(it.name().collection()));
    BsonDocument stats =
        MongoRefusals.preferred(
                "collStats",
                "a scan shows no percentage",
                () ->
                    client
                        .getDatabase(it.name().database())
                        .runCommand(command, BsonDocument.class))
            .orElseGet(BsonDocument::new);
    return new Entry.Copyable(
        it.uuid(Map.of()),
        false,
        stats.getNumber("count", new BsonInt32(-1)).longValue(),
        stats.getNumber("size", new BsonInt32(-1)).longValue(),
        it.options().containsKey("collation"));
  }

  /**
   * What has a name at present.
   *
   * @param privateInput a collection with private fields that this view reads
   */
  record Current(UUID uuid, boolean isCollection, Optional<String> privateInput) {}

  Optional<Current> current(Namespace name) {
    BsonDocument named = new BsonDocument("name", new BsonString(name.collection()));
    Map<String, Definition> alone = Definition.list(client, name.database(), named);
    Map<String, Definition> database =
        alone.values().stream().allMatch(Definition::isCollection)
            ? alone
            : Definition.list(client, name.database(), new BsonDocument());
    return Optional.ofNullable(database.get(name.collection()))
        .map(it -> new Current(it.uuid(database), it.isCollection(), privateInput(it, database)));
  }

  private Optional<String> privateInput(Definition it, Map<String, Definition> database) {
    if (!it.type().equals("view")) {
      return Optional.empty();
    }
    return it.inputs(database).stream()
        .filter(input -> database.containsKey(input) && !input.equals(it.name().collection()))
        .filter(input ->
            !options
                .privateFields()
                .of(new Namespace(it.name().database(), input), scope.isDeployment())
                .isEmpty())
        .findFirst();
  }
}
