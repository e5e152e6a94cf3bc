package dev.millrace.source.mongo;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import com.mongodb.connection.ClusterConnectionMode;
import dev.millrace.internal.advice.Mongosh;
import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Nearest;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.connection.Atlas;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.RemovedShards;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.stream.FilterCollations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.jspecify.annotations.Nullable;

/**
 * Checks the source for {@code millrace check}, without moving data. Each finding is a passed
 * check, a warning or an error.
 */
public final class Preflight {
  private static final int MAX_NAMES = 10;

  /**
   * A replica set's first reply shows a refusal or a lost position. A longer wait only brings
   * events.
   */
  private static final long SHORTEST_POLL_MILLIS = 1;

  /** A mongos answers when the time is up, even if a shard has yet to report a lost position. */
  private static final long SHARDED_POLL_MILLIS = 1_000;

  /**
   * The warning for Atlas Free and Flex clusters. Its figures are from the pages {@code
   * free-shared-limitations} and {@code flex-limitations} under
   * https://www.mongodb.com/docs/atlas/reference/.
   */
  private static final String ATLAS_LIMITS =
      "this is an Atlas Free or Flex cluster: Atlas allows only 100 (Free) or 500 (Flex) operations per second, so snapshots are slow and changes can arrive late. For production, use a dedicated cluster (M10 or larger)";

  private final MongoSourceOptions options;
  private final Optional<Namespace> checkpoint;
  private final List<Finding> findings = new ArrayList<>();
  private boolean mayBeSharded = true;

  /**
   * @param checkpoint the collection for resume positions, if they are stored in this deployment
   */
  public Preflight(MongoSourceOptions options, Optional<Namespace> checkpoint) {
    this.options = options;
    this.checkpoint = checkpoint;
  }

  /** Runs the checks, until an error prevents further ones. */
  public List<Finding> run() {
    return run(Map.of());
  }

  /**
   * As {@link #run()}, and also reports collection names in the target's settings that match
   * nothing in MongoDB.
   *
   * @param namedByTarget maps the key of each target setting that names collections to the names
   *     and patterns in its value
   */
  public List<Finding> run(Map<String, Set<String>> namedByTarget) {
    return run(namedByTarget, /* mayScan= */ false);
  }

  /**
   * @param mayScan whether a missing privilege comes with the advice to scan
   */
  List<Finding> run(Map<String, Set<String>> namedByTarget, boolean mayScan) {
    try (MongoClient client = MongoClients.connect(options.uri())) {
      ServerFacts facts = ServerFacts.probe(client);
      mayBeSharded = facts.isSharded();
      findings.add(
          Finding.ok(
              "MongoDB %s, %s, session timeout %d minutes"
                  .formatted(
                      facts.version(),
                      facts.isSharded() ? "sharded cluster" : "replica set " + facts.setName(),
                      facts.sessionTimeout().toMinutes())));
      boolean isAtlasFreeOrFlex = ServerFacts.isAtlasFreeOrFlex(client);
      if (isAtlasFreeOrFlex) {
        findings.add(Finding.warning("MR-SOURCE-ATLAS-SHARED", ATLAS_LIMITS));
      }
      checkDirectConnection(facts);
      if (facts.isSharded()) {
        checkShards(client, facts);
      }
      boolean isAtlas = isAtlasFreeOrFlex || Atlas.runs(client);
      if (!new Privileges(client, options.scope(), checkpoint, isAtlas).check(findings, mayScan)) {
        // The other checks would only fail for the same reason.
        return List.copyOf(findings);
      }
      SecondaryCheck.of(client, options).ifPresent(findings::add);
      checkDatabase(client);
      checkCollections(client);
      checkViewsAndTimeSeries(client);
      checkUnusedRules(new UnusedRules(client, options), namedByTarget);
      findings.addAll(new FilterCollations(client, options).ofExpressions());
      checkOplog(client, facts);
      checkStream();
    } catch (MillraceException e) {
      findings.add(explained(e.failure()));
    } catch (MongoException e) {
      findings.add(explained(MongoFailures.of(e, "checking the source").failure()));
    }
    return List.copyOf(findings);
  }

  /** The checks that apply if the pipeline scans. */
  List<Finding> runForScans(Map<String, Set<String>> namedByTarget, boolean hasViews) {
    findings.clear();
    try (MongoClient client = MongoClients.connect(options.uri())) {
      SecondaryCheck.ofScans(options).ifPresent(findings::add);
      checkDatabase(client);
      checkHiddenCollections(client);
      checkUnusedRules(new UnusedRules(client, options, hasViews), namedByTarget);
    } catch (MongoException e) {
      findings.add(explained(MongoFailures.of(e, "checking the source").failure()));
    }
    return List.copyOf(findings);
  }

  /** Warns if the selection may match collections that the user cannot see. */
  private void checkHiddenCollections(MongoClient client) {
    Scope scope = options.scope();
    String database = scope.database();
    boolean namesEach =
        !scope.patterns().isEmpty() && scope.patterns().stream().noneMatch(NamePattern::isPattern);
    if (database != null && !namesEach && !mayListAll(client, database)) {
      findings.add(
          Warning.of(
                  "MR-SCAN-AUTHORIZED",
                  "Millrace scans only the collections of {database} on which the MongoDB user has a privilege, because that user may not list the others",
                  database)
              .advice(
                  "If that is what you want, name them in --collections or `source.collections`")
              .finding());
    }
  }

  private static boolean mayListAll(MongoClient client, String database) {
    try {
      client.getDatabase(database).listCollectionNames().first();
      return true;
    } catch (MongoCommandException e) {
      MongoFailures.throwIfWorthRetrying(e);
      return !MongoRefusals.isForbidden(e);
    }
  }

  private void checkUnusedRules(UnusedRules unused, Map<String, Set<String>> namedByTarget) {
    findings.addAll(unused.ofSourcePatterns());
    findings.addAll(unused.ofExclusions());
    findings.addAll(unused.ofSubsetRules());
    findings.addAll(unused.ofFilterTypes());
    findings.addAll(unused.ofFilters());
    findings.addAll(unused.ofAmbiguousNames());
    findings.addAll(unused.ofPrivateCollections());
    namedByTarget.forEach((setting, names) -> findings.addAll(unused.ofTarget(setting, names)));
  }

  private Finding explained(Failure failure) {
    return Finding.fault(Members.explain(options.uri(), failure));
  }

  private void checkDirectConnection(ServerFacts facts) {
    ConnectionString uri = ConnectionStrings.parse(options.uri());
    ClusterConnectionMode mode =
        MongoClientSettings.builder()
            .applyConnectionString(uri)
            .build()
            .getClusterSettings()
            .getMode();
    if (mode == ClusterConnectionMode.SINGLE) {
      findings.add(ofSingleServer(facts, uri));
    }
  }

  private void checkShards(MongoClient client, ServerFacts facts) {
    findings.add(
        Finding.ok(
            "while a shard or the config server is idle, a change can take 10 s or more, because mongos waits for each of them"
                + (Atlas.runs(client)
                    ? ""
                    : ": to shorten that, start every mongod with --setParameter periodicNoopIntervalSecs=1")));
    if (facts.deployment().isEmpty() || !RemovedShards.areVisible(client)) {
      findings.add(
          Finding.warning("MR-SOURCE-CLUSTER-UNKNOWN", RemovedShards.MISSING_PRIVILEGE_WARNING));
    }
  }

  static Finding ofSingleServer(ServerFacts facts, ConnectionString uri) {
    List<String> edits = new ArrayList<>();
    if (uri.getRequiredReplicaSetName() == null) {
      edits.add("add replicaSet=%s to the URI".formatted(facts.setName()));
    }
    if (Boolean.TRUE.equals(uri.isDirectConnection())) {
      edits.add("remove directConnection=true");
    }
    return Finding.warning(
        "MR-SOURCE-DIRECT",
        facts.isSharded()
            ? "Millrace cannot continue while this mongos is down, because the URI connects to it"
                + " only: name several mongos in the URI and remove directConnection=true, unless this is the address of a load balancer"
            : "Millrace cannot continue when another member becomes primary, because the URI"
                + " connects to one server only: "
                + String.join(" and ", edits));
  }

  /**
   * Detects a misspelt database, for which a pipeline would wait for ever. A missing database may
   * also be one that the application creates later. So its absence is an error only if another
   * database has a similar name, or if other databases exist and the configuration names no
   * collection. Otherwise it is a warning.
   */
  private void checkDatabase(MongoClient client) {
    String wanted = options.scope().database();
    if (wanted == null) {
      return;
    }
    List<String> others;
    boolean exists;
    try {
      others = client.listDatabaseNames().into(new ArrayList<>());
      exists = others.remove(wanted) && hasCollections(client, wanted);
    } catch (MongoCommandException notAllowed) {
      MongoRefusals.doWithout(notAllowed, "listDatabases", "it cannot notice a misspelt database");
      return;
    }
    if (exists) {
      return;
    }
    others.removeIf(Scope::isSystemDatabase);
    Optional<String> near = Nearest.to(wanted, others);
    String absent =
        "database %s does not exist, or has no collections%s"
            .formatted(wanted, mayListAll(client, wanted) ? "" : " that the MongoDB user may see");
    boolean namesCollections =
        !options.scope().named().isEmpty()
            || !options.scope().expressions().collections().isEmpty();
    if (near.isPresent() || (!others.isEmpty() && !namesCollections)) {
      findings.add(
          Finding.fault(
              "MR-SOURCE-DATABASE",
              absent
                  + near.map(": did you mean %s?"::formatted)
                      .orElseGet(() -> ": this deployment has " + listed(others))
                  + " If it was dropped, the target may have the last copy, so back that up: once the database has a collection again, a run can DELETE the old rows"));
    } else {
      findings.add(
          Finding.warning(
              "MR-SOURCE-ABSENT",
              absent + ": Millrace replicates it as soon as its first collection is created"));
    }
  }

  private static String listed(List<String> names) {
    return String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)))
        + (names.size() > MAX_NAMES ? " and others." : ".");
  }

  /** Whether the database has collections other than those that store resume positions. */
  private boolean hasCollections(MongoClient client, String database) {
    PositionCollections positions =
        new PositionCollections(DocumentReads.ofSamples(client, options), options.scope(), true);
    return client
        .getDatabase(database)
        .listCollectionNames()
        .authorizedCollections(true)
        .into(new ArrayList<>())
        .stream()
        .map(name -> new Namespace(database, name))
        .anyMatch(name ->
            !options.scope().own().contains(name)
                && !checkpoint.equals(Optional.of(name))
                && !positions.storesPositions(name));
  }

  private void checkCollections(MongoClient client) {
    Scope scope = options.scope();
    if (scope.named().isEmpty() && options.preImage() == PreImage.OFF && !needsPostImages()) {
      return;
    }
    PositionCollections positions =
        new PositionCollections(DocumentReads.ofSamples(client, options), scope, true);
    Map<Namespace, BsonDocument> known = new HashMap<>();
    for (String database : databases(client)) {
      for (BsonDocument info : client.getDatabase(database).listCollections(BsonDocument.class)) {
        known.put(new Namespace(database, info.getString("name").getValue()), info);
      }
    }
    for (Namespace name : scope.named()) {
      checkNamedCollection(name, known.get(name));
    }
    known.forEach((name, info) -> {
      if (scope.includes(name)
          && info.getString("type").getValue().equals("collection")
          && !positions.storesPositions(name)) {
        checkImages(name, info);
      }
    });
  }

  /**
   * Warns that views and time series in the followed scope are not replicated. It skips those that
   * the configuration names explicitly, because another check reports them as errors.
   */
  private void checkViewsAndTimeSeries(MongoClient client) {
    List<String> views = unnamedOfType(client, "view");
    if (!views.isEmpty()) {
      findings.add(SkippedViews.leftOut("the pipeline", views).finding());
    }
    List<String> series = unnamedOfType(client, "timeseries");
    if (!series.isEmpty()) {
      findings.add(
          Finding.warning(
              "MR-SOURCE-NO-STREAM",
              "the pipeline leaves out time-series collections, because MongoDB has no change streams for them: "
                  + String.join(", ", series)));
    }
  }

  private List<String> unnamedOfType(MongoClient client, String type) {
    Scope scope = options.scope();
    List<String> names = new ArrayList<>();
    try {
      for (String database : databases(client)) {
        client
            .getDatabase(database)
            .listCollectionNames()
            .authorizedCollections(true)
            .filter(Filters.eq("type", type))
            .map(name -> new Namespace(database, name))
            .into(new TreeSet<>())
            .stream()
            .filter(name -> scope.includes(name) && !scope.named().contains(name))
            .forEach(name -> names.add(name.toString()));
      }
    } catch (MongoCommandException notAllowed) {
      MongoRefusals.doWithout(
          notAllowed, "listCollections", "it cannot warn of views and time series");
    }
    return names;
  }

  private List<String> databases(MongoClient client) {
    String database = options.scope().database();
    if (database != null) {
      return List.of(database);
    }
    return client.listDatabaseNames().into(new ArrayList<>()).stream()
        .filter(options.scope()::includesDatabase)
        .toList();
  }

  private void checkNamedCollection(Namespace name, @Nullable BsonDocument info) {
    if (info == null) {
      findings.add(
          Warning.of(
                  "MR-SOURCE-ABSENT",
                  "collection {collection} does not exist yet: Millrace replicates it as soon as it is created",
                  name)
              .finding());
      return;
    }
    String type = info.getString("type").getValue();
    if (type.equals("view")) {
      findings.add(
          Warning.of("MR-SOURCE-NO-STREAM", "{view} is a view and no collection", name)
              .advice("Instead, {}", SkippedViews.CURE)
              .finding(Finding.Level.FAULT));
    } else if (!type.equals("collection")) {
      findings.add(
          Warning.of(
                  "MR-SOURCE-NO-STREAM",
                  "{collection} is a {}, and MongoDB has no change stream for it",
                  name,
                  type.equals("timeseries") ? "time-series collection" : type)
              .finding(Finding.Level.FAULT));
    }
  }

  private boolean needsPostImages() {
    return options.fullDocument() == FullDocument.POST_IMAGE
        || options.fullDocument() == FullDocument.POST_IMAGE_WHEN_AVAILABLE;
  }

  private void checkImages(Namespace name, BsonDocument info) {
    if (PositionCollections.storesImages(info)
        || (!needsPostImages() && options.preImage() == PreImage.OFF)) {
      return;
    }
    String message =
        "collection %s does not store pre-images and post-images: run in mongosh: %s"
            .formatted(name, Mongosh.enablingImages(name));
    findings.add(
        options.requiresImages()
            ? Finding.fault("MR-SOURCE-IMAGES-OFF", message)
            : Finding.warning("MR-SOURCE-IMAGES-OFF", message));
  }

  private void checkOplog(MongoClient client, ServerFacts facts) {
    if (facts.isSharded()) {
      findings.add(
          Finding.warning(
              "MR-SOURCE-OPLOG-UNKNOWN",
              "Millrace cannot check how much time the oplogs cover, because mongos does not show"
                  + " them: "
                  + (Atlas.runs(client)
                      ? "see the metric Replication Oplog Window in Atlas"
                      : "run rs.printReplicationInfo() in mongosh on each shard")));
      return;
    }
    try {
      var oplog = client.getDatabase("local").getCollection("oplog.rs", BsonDocument.class);
      BsonDocument oldest =
          oplog.find().sort(new BsonDocument("$natural", new BsonInt32(1))).first();
      BsonDocument newest =
          oplog.find().sort(new BsonDocument("$natural", new BsonInt32(-1))).first();
      if (oldest == null || newest == null) {
        return;
      }
      int seconds = newest.getTimestamp("ts").getTime() - oldest.getTimestamp("ts").getTime();
      findings.add(Finding.ok("the oplog covers the last %s".formatted(duration(seconds))));
    } catch (MongoCommandException e) {
      findings.add(
          Finding.warning(
              "MR-SOURCE-OPLOG-UNKNOWN",
              "Millrace cannot check how much time the oplog covers, because "
                  + (MongoFailures.isRefusedByAtlas(e)
                      ? "Atlas refuses to read local.oplog.rs"
                      : "the MongoDB user may not read local.oplog.rs")));
    }
  }

  private static String duration(int seconds) {
    return seconds < 120
        ? seconds + " seconds"
        : seconds < 7200 ? seconds / 60 + " minutes" : "%.1f hours".formatted(seconds / 3600.0);
  }

  private void checkStream() {
    try (Source source =
        new MongoSourceOpener(options)
            .open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE)) {
      source.poll(SHORTEST_POLL_MILLIS);
      findings.add(
          Finding.ok(
              "Millrace can open the change stream of %s"
                  .formatted(options.scope().description())));
    }
  }

  /**
   * Checks whether the stream can resume from a stored position.
   *
   * @param snapshotAgain whether the pipeline takes a new snapshot if the oplog no longer has the
   *     position
   */
  public Finding position(Checkpoint stored, boolean snapshotAgain) {
    try (Source source =
        new MongoSourceOpener(options)
            .open(Optional.of(stored), new StartFrom.Now(), stored.copy().edits())) {
      source.poll(mayBeSharded ? SHARDED_POLL_MILLIS : SHORTEST_POLL_MILLIS);
      return Finding.ok(
          "Millrace can resume from the stored position %s"
              .formatted(stored.position().withoutDocumentKey()));
    } catch (MillraceException e) {
      return e.failure() instanceof Failure.PositionLost lost && snapshotAgain
          ? Finding.warning(
              lost.code(),
              lost.message() + ". At its next start, Millrace takes a new snapshot by itself")
          : Finding.fault(e.failure());
    }
  }
}
