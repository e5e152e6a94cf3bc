package dev.millrace.source.mongo.scan;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.model.internal.CollectionUuids;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Decides which collections, time series and views a scan reads. The user needs only {@code find}
 * on these. A name that the user may not see never counts as missing. Thread-safe.
 */
public final class ScanCatalog {
  private static final String ASK_FOR_IT = "add --scan, or set `source.scan: always`";

  private final MongoClient client;
  private final MongoSourceOptions options;
  private final Scope scope;
  private final boolean includesViews;
  private final ConcurrentRequests requests;
  private final WarnOnce warnings = new WarnOnce(ScanCatalog.class);

  /** The collections that store resume positions, as the last listing found them. */
  private volatile Set<Namespace> positions = Set.of();

  /**
   * The databases that the last listing could show only in part. The requests for each page skip
   * their full listing, because the server logs every refusal.
   */
  private volatile Set<String> partlyListed = Set.of();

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
    for (DatabaseListing database : databases().listings()) {
      database.byName().values().forEach(it -> all.put(it.name(), it.uuid(database.byName())));
    }
    return all;
  }

  /**
   * Lists what the pipeline follows. A hidden name that the settings or {@code scanned} have is
   * listed as a collection, whose reads then report the missing privilege.
   */
  Map<Namespace, Entry> list(ScannedNames scanned) {
    Map<Namespace, Entry> found = new ConcurrentHashMap<>();
    List<Definition> collections = new ArrayList<>();
    Databases databases = databases();
    partlyListed = databases.names(/* areComplete= */ false);
    for (DatabaseListing listing : databases.listings()) {
      Map<String, Definition> database = listing.byName();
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
    Set<Namespace> earlier = scanned.all();
    Set<Namespace> unlisted = new HashSet<>(earlier);
    unlisted.addAll(scope.named());
    unlisted.removeIf(name -> !follows(name) || found.containsKey(name));
    List<Namespace> doubtful = unlisted.stream().filter(databases.mayHide()).toList();
    for (Namespace name : doubtful) {
      if (mayExist(name, earlier.contains(name))) {
        found.put(
            name, new Entry.Copyable(CollectionUuids.ofName(name.toString()), false, -1, -1, true));
      }
    }
    scope.named().stream()
        .filter(scope::includes)
        .forEach(name -> found.putIfAbsent(name, Entry.NotCopyable.ABSENT));
    scanned.listed(scope::includes, new Listing(found, ClusterTime.NONE).copyable().keySet());
    return Map.copyOf(found);
  }

  /**
   * @param areAll whether the scope has no further databases that the user may not see
   */
  private record Databases(List<DatabaseListing> listings, boolean areAll) {
    Set<String> names(boolean areComplete) {
      return listings.stream()
          .filter(it -> it.isComplete() == areComplete)
          .map(DatabaseListing::database)
          .collect(Collectors.toSet());
    }

    /** Tests whether a collection could exist although the listings lack it. */
    Predicate<Namespace> mayHide() {
      Set<String> complete = names(/* areComplete= */ true);
      Set<String> partial = names(/* areComplete= */ false);
      return name ->
          areAll ? partial.contains(name.database()) : !complete.contains(name.database());
    }
  }

  private Databases databases() {
    String only = scope.database();
    if (only != null) {
      return new Databases(List.of(DatabaseListing.of(client, only, new BsonDocument())), true);
    }
    List<String> names;
    boolean areAll = true;
    try {
      names = databaseNames(false);
    } catch (MongoCommandException e) {
      if (!MongoRefusals.isForbidden(e)) {
        throw e;
      }
      names = databaseNames(null);
      areAll = false;
      MongoRefusals.doWithout(
          e, "listDatabases", "a scan reads only the databases in which the user has a privilege");
    }
    return new Databases(
        requests.map(names.stream().filter(scope::includesDatabase).toList(), this::amongMany),
        areAll);
  }

  /**
   * @param authorizedOnly false fails unless the user may list all databases; null returns those
   *     that the user may see
   */
  private List<String> databaseNames(@Nullable Boolean authorizedOnly) {
    return client
        .listDatabases(BsonDocument.class)
        .nameOnly(true)
        .authorizedDatabasesOnly(authorizedOnly)
        .map(it -> it.getString("name").getValue())
        .into(new ArrayList<>());
  }

  /** A user can have the privilege to list a database's name, and none within that database. */
  private DatabaseListing amongMany(String database) {
    return MongoRefusals.unlessRefused(
            "listCollections in " + database,
            "a scan leaves out that database",
            () -> DatabaseListing.of(client, database, new BsonDocument()))
        .orElseGet(() -> new DatabaseListing(database, Map.of(), false));
  }

  /** Whether a name that a partial listing lacks is hidden from the user, or has appeared since. */
  private boolean mayExist(Namespace name, boolean wasScanned) {
    try {
      return hasDocuments(name);
    } catch (MongoCommandException e) {
      if (!MongoRefusals.isForbidden(e)) {
        throw e;
      }
      if (wasScanned) {
        warnings.warn(
            Warning.of(
                    "MR-SOURCE-PRIVILEGE",
                    "the rows of {collection} stay in the target and get no changes, because the MongoDB user may not read that collection",
                    name)
                .advice("Grant the action `find` on it, or leave it out"));
      }
      return true;
    }
  }

  /**
   * MongoDB checks the privilege before it looks for the collection. So this throws if the user may
   * not read the name, and returns false for a dropped collection.
   */
  private boolean hasDocuments(Namespace name) {
    return client
            .getDatabase(name.database())
            .getCollection(name.collection(), RawBsonDocument.class)
            .find()
            .projection(new BsonDocument("_id", new BsonInt32(1)))
            .first()
        != null;
  }

  private Entry ofView(Definition it, Map<String, Definition> database) {
    boolean isView = it.type().equals("view");
    boolean isNamed = scope.named().contains(it.name());
    if (includesViews && (!isView || isNamed)) {
      return new Entry.Copyable(it.uuid(database), false, -1, -1, it.mayHaveCollation());
    }
    if (!isView) {
      return new Entry.NotCopyable(
          Reason.other("a time-series collection; to copy it, " + ASK_FOR_IT));
    }
    return new Entry.NotCopyable(
        isNamed
            ? Reason.Kind.NAMED_VIEW.with(
                "instead, " + SkippedViews.CURE + ". To scan it as a collection, " + ASK_FOR_IT)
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
        it.mayHaveCollation());
  }

  /**
   * What has a name at present.
   *
   * @param exposure why this view could show private fields, with the remedy
   */
  record Current(UUID uuid, boolean isCollection, Optional<String> exposure) {}

  /**
   * Returns empty only if the name certainly does not exist.
   *
   * @throws MongoCommandException if the user may not see the name, among other errors
   */
  Optional<Current> current(Namespace name) {
    BsonDocument named = new BsonDocument("name", new BsonString(name.collection()));
    DatabaseListing alone =
        partlyListed.contains(name.database())
            ? DatabaseListing.ofAuthorized(client, name.database(), named)
            : DatabaseListing.of(client, name.database(), named);
    boolean needsInputs =
        alone.isComplete() && !alone.byName().values().stream().allMatch(Definition::isCollection);
    DatabaseListing listing =
        needsInputs ? DatabaseListing.of(client, name.database(), new BsonDocument()) : alone;
    Map<String, Definition> database = listing.byName();
    if (!listing.isComplete() && !database.containsKey(name.collection()) && hasDocuments(name)) {
      throw Failure.transientFailure(
          "MR-SOURCE-UNAVAILABLE",
          "MongoDB returns documents of %s, but has not listed that collection yet".formatted(name),
          null);
    }
    return Optional.ofNullable(database.get(name.collection()))
        .map(it -> new Current(it.uuid(database), it.isCollection(), exposure(it, database)));
  }

  private Optional<String> exposure(Definition it, Map<String, Definition> database) {
    if (!it.type().equals("view") || options.privateFields().isNone()) {
      return Optional.empty();
    }
    if (it.isNameOnly()) {
      return Optional.of(
          "the view could show private fields under other names, and the MongoDB user may not see which collections it reads: leave the view out, or grant the action `listCollections` on database "
              + it.name().database());
    }
    return privateInput(it, database)
        .map(
            "the view reads %s, which has private fields, and could show them under other names: leave the view out, or limit the private fields to other collections with `private.collections`"
                ::formatted);
  }

  private Optional<String> privateInput(Definition it, Map<String, Definition> database) {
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
