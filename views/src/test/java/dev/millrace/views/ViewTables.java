package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.FailedRow;
import dev.millrace.lab.Lab;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.model.ViewChanges;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.Views;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.connection.RequestTimes;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.source.mongo.snapshot.MongoSnapshotSource;
import dev.millrace.views.plan.Topology;
import dev.millrace.views.query.AbandonedTotals;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.query.ViewRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Keeps views in maps. The test makes each step, so it decides where writes and kills fall, also
 * between the batches of one reply.
 */
final class ViewTables implements AutoCloseable {
  static final BsonDocument FAILED = new BsonDocument("failed", BsonBoolean.TRUE);

  /** The message of a network error that a test has made up. */
  static final String CUT = "the test has cut the connection";

  private final MongoDatabase database;
  private final MongoSourceOptions options;
  private final ViewRules rules;
  private final Map<String, Map<String, BsonDocument>> tables = new TreeMap<>();
  private final ResolvedViews.Request request;
  private ResolvedViews views;
  private ViewSnapshots snapshots;
  private ViewSource source;

  /** The views that need a snapshot. Like the engine's record of them, it survives a kill. */
  private final Set<Namespace> pending = new TreeSet<>();

  private final Set<Namespace> readSinceStart = new TreeSet<>();

  private Position position;
  private long frontier = ClusterTime.NONE;
  private long streamFrontier = ClusterTime.NONE;

  /** The views that had a snapshot since the first. */
  final List<String> outdated = new ArrayList<>();

  /** How many rows came from the stream. */
  int delivered;

  ViewTables(MongoDatabase database, List<String> names, ViewRules rules) {
    this(database, names, rules, true);
  }

  /** Reads totals by group or whole, as on shards. */
  static ViewTables withoutDifferences(
      MongoDatabase database, List<String> names, ViewRules rules) {
    return new ViewTables(database, names, rules, false);
  }

  private ViewTables(
      MongoDatabase database, List<String> names, ViewRules rules, boolean usesDifferences) {
    this.database = database;
    this.rules = rules;
    options = options(database, names, PrivateFields.NONE);
    request = request(options, Views.NONE, Topology.REPLICA_SET, usesDifferences);
    open(new StartFrom.Now());
    position = source.opened();
    snapshotAll();
  }

  void snapshotAll() {
    pending.addAll(views.usable().keySet());
    while (!pending.isEmpty()) {
      restartingIfAsked(this::takeSnapshots);
    }
  }

  static ResolvedViews.Request request(
      MongoSourceOptions options, Views configured, Topology topology) {
    return request(options, configured, topology, true);
  }

  private static ResolvedViews.Request request(
      MongoSourceOptions options, Views configured, Topology topology, boolean usesDifferences) {
    return new ResolvedViews.Request(
        options,
        configured,
        topology,
        Duration.ofMinutes(1),
        ConcurrentHashMap.newKeySet(),
        usesDifferences,
        new AbandonedTotals());
  }

  /** The cluster time at which a remembered view was last read whole. */
  long lastWholeRead(String view) {
    return source
        .remembered()
        .of(views.usable().get(new Namespace(database.getName(), view)))
        .covers();
  }

  /** What the status says of the first view. */
  ViewState state() {
    return states().getFirst();
  }

  List<ViewState> states() {
    source.checked(new ViewCheck(Lab.mongo().client(), views).states());
    return source.viewStates();
  }

  /** Asks as the check of a sweep does, which reads the view again. */
  void confirmAbsent(String view, BsonValue id) {
    snapshots.find(
        new CopySource.Wanted(
            new Namespace(database.getName(), view), List.of(id), snapshots.now(), false, true));
  }

  /** Asks for rows as a repair does, and writes them. */
  void repair(String view, List<BsonValue> ids) {
    Outcome outcome =
        snapshots.find(
            new CopySource.Wanted(
                new Namespace(database.getName(), view), ids, snapshots.now(), false, false));
    ids.forEach(it -> table(view).remove(CanonicalKey.of(it)));
    ((Outcome.Rows) outcome)
        .rows()
        .forEach(it -> table(view).put(CanonicalKey.of(it.id()), decoded(it.document())));
  }

  /** The reason for each view that is no longer kept by differences. */
  List<String> abandonedTotals() {
    return views.usable().values().stream()
        .flatMap(it -> views.abandonedBecause(it).stream())
        .toList();
  }

  Position position() {
    return position;
  }

  static MongoSourceOptions options(
      MongoDatabase database, List<String> views, PrivateFields hidden) {
    return new MongoSourceOptions(
        Lab.mongo().uri(),
        new Scope(database.getName(), views, Set.of()),
        Subset.ALL,
        EnumSet.allOf(Operation.class),
        FullDocument.LOOKUP,
        PreImage.OFF,
        0,
        hidden);
  }

  private void open(StartFrom from) {
    views = new ResolvedViews(Lab.mongo().client(), request);
    assertThat(views.refused()).isEmpty();
    Source stream =
        new MongoSourceOpener(views.ofInputs()).open(Optional.empty(), from, CopyState.Edits.NONE);
    source =
        new ViewSource(
            stream, MongoClients.create(options.uri()), views, CopyState.NONE, false, rules);
    snapshots =
        new ViewSnapshots(
            MongoClients.create(options.uri()),
            views,
            new MongoSnapshotSource(views.ofRootIds(), new RequestTimes(System::nanoTime)),
            new ViewSnapshots.Use.Following(source.remembered()));
    readSinceStart.clear();
  }

  private void takeSnapshots() {
    for (Namespace view : List.copyOf(pending)) {
      tables.put(view.collection(), read(snapshots, view));
      pending.remove(view);
      readSinceStart.add(view);
    }
  }

  private void restartingIfAsked(Runnable work) {
    try {
      work.run();
    } catch (MillraceException e) {
      boolean wasCut = e.getCause() != null && CUT.equals(e.getCause().getMessage());
      if (!wasCut
          && Stream.of("several rows for one document", "will be read by group")
              .noneMatch(e.failure().message()::contains)) {
        throw e;
      }
      kill();
    }
  }

  /** The rows that {@code verify} reads. */
  Map<String, BsonDocument> compared(String view) {
    try (ViewSnapshots reader =
        new ViewOpener(options, Views.NONE, true).copying(CopyState.Edits.NONE)) {
      return read(reader, new Namespace(database.getName(), view));
    }
  }

  private static Map<String, BsonDocument> read(ViewSnapshots snapshots, Namespace view) {
    Map<String, BsonDocument> table = new TreeMap<>();
    long now = snapshots.now();
    snapshots.list(now);
    Span span = new Span(null, null, null);
    while (true) {
      Chunk chunk = new Chunk(view, new UUID(0, 0), span, now, false, 150);
      Outcome outcome = snapshots.read(chunk);
      assertThat(outcome).isInstanceOf(Outcome.Rows.class);
      Outcome.Rows rows = (Outcome.Rows) outcome;
      for (Row row : rows.rows()) {
        table.put(CanonicalKey.of(row.id()), decoded(row.document()));
      }
      if (rows.complete()) {
        return table;
      }
      span = rows.last() == null ? span : new Span(rows.last(), null, null);
    }
  }

  private static BsonDocument decoded(RawValue row) {
    return FailedRow.is(row) ? FAILED : row.toDocument();
  }

  /** Applies one batch. */
  void step() {
    restartingIfAsked(() -> {
      applyBatch();
      takeSnapshots();
    });
  }

  private void applyBatch() {
    Batch batch = source.poll(1);
    streamFrontier = batch.ofViews().progress().frontier();
    ViewChanges changes = batch.ofViews();
    if (changes != null) {
      for (Change.Renewed row : changes.rows()) {
        delivered++;
        RawValue document = row.document();
        table(row.namespace().collection())
            .compute(
                CanonicalKey.of(row.id()),
                (id, old) -> document == null ? null : decoded(document));
      }
      for (Namespace view : changes.outdated()) {
        outdated.add(view.collection());
        pending.add(view);
      }
      batch.ofViews().progress().unknown().stream()
          .filter(it -> !readSinceStart.contains(it))
          .forEach(pending::add);
    }
    position = Objects.requireNonNullElse(batch.through(), position);
    frontier = ClusterTime.later(frontier, batch.frontier());
  }

  /** Begins again at the last position. */
  void kill() {
    close();
    open(new StartFrom.After(position));
  }

  /** Reads all events, also if a view pauses. */
  void readStream() {
    long now = snapshots.now();
    while (!ClusterTime.isAfter(streamFrontier, now)) {
      step();
    }
  }

  void catchUp() {
    long now = snapshots.now();
    while (!ClusterTime.isAfter(frontier, now) || !pending.isEmpty()) {
      step();
    }
  }

  Map<String, BsonDocument> table(String view) {
    return tables.get(view);
  }

  /**
   * Catches up, and describes a view whose rows differ from MongoDB's. If the view gives each row a
   * valid id of its own, the table must have these ids. Otherwise any will do.
   */
  Optional<String> difference() {
    catchUp();
    for (String view : tables.keySet()) {
      List<BsonDocument> rows =
          database.getCollection(view, BsonDocument.class).find().into(new ArrayList<>());
      boolean hasIds =
          rows.stream()
                  .map(it -> it.get("_id"))
                  .filter(it -> it != null && IdQuery.canBeId(it))
                  .map(CanonicalKey::of)
                  .distinct()
                  .count()
              == rows.size();
      List<String> expected = texts(rows, hasIds);
      List<String> stored = texts(table(view).values(), hasIds);
      if (!expected.equals(stored)) {
        List<String> extra = new ArrayList<>(stored);
        expected.removeIf(extra::remove);
        return Optional.of("%s has %s, not %s".formatted(view, extra, expected));
      }
    }
    return Optional.empty();
  }

  /** The field {@code set} has the result of an $addToSet, whose order means nothing. */
  private static List<String> texts(Collection<BsonDocument> rows, boolean withIds) {
    List<String> texts = new ArrayList<>();
    for (BsonDocument row : rows) {
      BsonDocument copy = row.clone();
      copy.remove(withIds ? "" : "_id");
      copy.getArray("set", new BsonArray()).sort(Comparator.comparing(it -> CanonicalKey.of(it)));
      texts.add(text(copy));
    }
    texts.sort(null);
    return texts;
  }

  /** The order of fields means nothing. */
  private static String text(BsonValue value) {
    return switch (value) {
      case BsonDocument it ->
          new TreeSet<>(it.keySet())
              .stream()
                  .map(name -> name + ": " + text(it.get(name)))
                  .collect(Collectors.joining(", ", "{", "}"));
      case BsonArray it -> it.stream().map(ViewTables::text).toList().toString();
      default -> CanonicalKey.of(value);
    };
  }

  @Override
  public void close() {
    source.close();
    snapshots.close();
  }
}
