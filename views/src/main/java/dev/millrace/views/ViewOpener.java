package dev.millrace.views;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.Origin;
import dev.millrace.source.Scanning;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Views;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.internal.holds.Holds;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.source.mongo.Members;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.source.mongo.ScanningOpener;
import dev.millrace.source.mongo.SchemaTypes;
import dev.millrace.source.mongo.SourceSampler;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.RequestTimes;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.fields.FieldSample;
import dev.millrace.source.mongo.fields.RowSample;
import dev.millrace.source.mongo.fields.SourceFields;
import dev.millrace.source.mongo.fields.SourceSamples;
import dev.millrace.source.mongo.fields.UnknownFields;
import dev.millrace.source.mongo.holds.Bypass;
import dev.millrace.source.mongo.holds.PrivacyHolds;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.scan.ScannedServer;
import dev.millrace.source.mongo.snapshot.MongoSnapshotSource;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.views.plan.Topology;
import dev.millrace.views.query.AbandonedTotals;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.remembered.RememberedViews;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the source of a pipeline that follows views. Each start reads their definitions, and its
 * stream and its snapshots use the same ones.
 */
public final class ViewOpener implements SourceOpener {
  private final MongoSourceOptions options;
  private final Views configured;
  private final boolean compares;
  private final Scanning scanning;
  private final Optional<String> obstacle;

  /** See {@link ResolvedViews.Request#remembered}. */
  private final Set<Namespace> remembered = ConcurrentHashMap.newKeySet();

  private final AbandonedTotals abandoned = new AbandonedTotals();
  private final RequestTimes times = new RequestTimes(System::nanoTime);

  /** The last start; null before the first. */
  private volatile @Nullable Start last;

  private record Start(
      CopyState.Edits edits, ResolvedViews views, ScanningOpener inputs, ViewSnapshots.Use use) {
    boolean hasViewsOf(CopyState.Edits other) {
      return edits.added().equals(other.added()) && edits.removed().equals(other.removed());
    }
  }

  /**
   * @param options whose scope names the views
   * @param compares whether it serves {@code verify} or the audit, which ask the views themselves
   */
  public ViewOpener(MongoSourceOptions options, Views configured, boolean compares) {
    this(options, configured, compares, Scanning.NEVER, Optional.empty());
  }

  /**
   * @param scanning its interval also applies to views that depend on the present time
   * @param obstacle why this pipeline cannot scan, with the remedy
   */
  public ViewOpener(
      MongoSourceOptions options,
      Views configured,
      boolean compares,
      Scanning scanning,
      Optional<String> obstacle) {
    this.scanning = scanning;
    this.obstacle = obstacle;
    this.options = options;
    this.configured = configured;
    this.compares = compares;
  }

  @Override
  public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
    Start before = last;
    RememberedViews earlier =
        before != null && before.use() instanceof ViewSnapshots.Use.Following it
            ? it.remembered()
            : null;
    try {
      Source source = start(checkpoint, first, edits);
      if (earlier != null && source instanceof ViewSource it && checkpoint.isPresent()) {
        it.continueFrom(earlier);
      }
      return source;
    } finally {
      Optional.ofNullable(earlier).ifPresent(RememberedViews::discardKept);
    }
  }

  private Source start(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
    CopyState stored = checkpoint.map(Checkpoint::copy).orElse(CopyState.NONE);
    boolean hasStreamed = checkpoint.filter(it -> !it.position().isOfScan()).isPresent();
    remembered.addAll(hasStreamed ? ResolvedViews.rememberedIn(stored) : List.of());
    return passingOnClient(client -> {
      ResolvedViews usual = validated(client, edits);
      // A pipeline that ends once it has caught up has too few changes to pay for a load of totals.
      ResolvedViews views =
          scanning.isOnce()
              ? ResolvedViews.validated(client, request(client, edits, false))
              : usual;
      List<ViewState> states = List.of();
      if (!compares) {
        // The user needs no advice for a way that serves only those few changes.
        ViewCheck check = new ViewCheck(client, usual);
        report(check.run(), checkpoint.isPresent(), usual);
        states = (scanning.isOnce() ? new ViewCheck(client, views) : check).states();
      }
      // The opener learns how long a slow server needs, and has the clock of scans, so keep it.
      Start before = last;
      ScanningOpener inputs =
          before != null && before.views().ofInputs().equals(views.ofInputs())
              ? before.inputs()
              : inputs(views.ofInputs());
      last = new Start(edits, views, inputs, new ViewSnapshots.Use.Scanning());
      Source stream =
          inputs.open(checkpoint.map(it -> ofInputs(it, views)), first, CopyState.Edits.NONE);
      if (stream.traits().scanEvery().isPresent() != (views.topology() == Topology.SCANNED)) {
        stream.close();
        throw Failure.transientFailure(
            "MR-SCAN-AHEAD",
            "Millrace cannot follow the views yet, because the server is changing between scans and its change stream. If that lasts, check MongoDB's clock",
            null);
      }
      if (stream.traits().scanEvery().isPresent()) {
        client.close();
        ViewStream scanned = new ViewStream(stream, views);
        scanned.checked(states);
        return scanned;
      }
      ViewSource source =
          new ViewSource(stream, client, views, hasStreamed ? stored : CopyState.NONE, compares);
      source.checked(states);
      last = new Start(edits, views, inputs, new ViewSnapshots.Use.Following(source.remembered()));
      return source;
    });
  }

  /** Opens the collections that the views read, with the stream or with scans. */
  public ScanningOpener inputs(MongoSourceOptions ofCollections) {
    return new ScanningOpener(ofCollections, scanning, obstacle);
  }

  /** Once a pipeline has run, a refused view does not stop the others. */
  private static void report(List<Finding> findings, boolean hasRun, ResolvedViews views) {
    for (Finding it : findings) {
      Failure failure = new Failure.Fatal(it.code(), it.message());
      if (it.level() == Finding.Level.FAULT
          && !(hasRun && views.refused().containsValue(failure))) {
        throw new MillraceException(failure, null);
      }
      if (it.level() != Finding.Level.OK) {
        Warning.from(it).log(ViewOpener.class);
      }
    }
  }

  /** A stored scope names views, so it cannot tell whether the stream has the same collections. */
  private static Checkpoint ofInputs(Checkpoint it, ResolvedViews views) {
    return it.withScope("").with(it.position().isOfScan() ? views.ofRoots(it.copy()) : it.copy());
  }

  @Override
  public ViewSnapshots copying(CopyState.Edits edits) {
    Start start = compares ? null : last;
    return passingOnClient(client -> {
      if (start != null && start.hasViewsOf(edits)) {
        return reader(client, start.views(), start.inputs(), start.use());
      }
      ResolvedViews views = new ResolvedViews(client, request(client, edits));
      return reader(
          client,
          views,
          inputs(views.ofInputs()),
          compares ? new ViewSnapshots.Use.Comparing() : new ViewSnapshots.Use.Previewing());
    });
  }

  private ViewSnapshots reader(
      MongoClient client, ResolvedViews views, ScanningOpener inputs, ViewSnapshots.Use use) {
    CopySource roots =
        views.topology() == Topology.SCANNED
            ? inputs.copying(CopyState.Edits.NONE)
            : new MongoSnapshotSource(views.ofRootIds(), times);
    return new ViewSnapshots(client, views, roots, use);
  }

  /** As {@link MongoSourceOptions#scopeOf}, with the present definitions. */
  public String scopeOf(CopyState.Edits edits) {
    return asking(client -> validated(client, edits).scope());
  }

  /** Returns the root collection of each view whose rows have the ids of their root documents. */
  public Map<Namespace, Namespace> rootsWithSameIds(CopyState.Edits edits) {
    Map<Namespace, Namespace> roots = new HashMap<>();
    asking(client -> new ResolvedViews(client, request(client, edits)))
        .usable()
        .forEach((name, view) -> {
          if (view.hasIdsOfRoot()) {
            roots.put(name, view.root());
          }
        });
    return roots;
  }

  /**
   * @param ofCollections the options for a {@code Preflight} of the collections that the views read
   */
  public record Checked(List<Finding> findings, MongoSourceOptions ofCollections) {}

  /** Whether a finding of {@link #check} says how a view is kept current. */
  public static boolean describesWay(Finding finding) {
    return finding.level() == Finding.Level.OK;
  }

  /**
   * @param tolerated the views whose refusal is no finding
   */
  public Checked check(Set<Namespace> tolerated) {
    try {
      return asking(client -> {
        ResolvedViews views = validated(client, CopyState.Edits.NONE);
        List<Finding> findings = new ArrayList<>(new ViewCheck(client, views).run());
        views
            .refused()
            .forEach((name, why) -> {
              if (tolerated.contains(name)) {
                findings.remove(Finding.fault(why));
              }
            });
        return new Checked(findings, views.ofCollections());
      });
    } catch (MillraceException e) {
      Failure explained = Members.explain(options.uri(), e.failure());
      return new Checked(List.of(Finding.fault(explained)), options);
    }
  }

  /**
   * As {@link ScanningOpener#checkFields}, with the rows of the views. Private rules also apply to
   * the collections that the views read.
   */
  public List<Finding> checkFields(List<NamedField> ofTarget, CopyState.Edits edits) {
    List<Namespace> views = options.scope().edited(edits).named();
    List<NamedField> fields =
        SourceFields.with(
            ofTarget.stream().map(it -> it.onlyIn(views::contains)).toList(), options);
    if (fields.isEmpty()) {
      return List.of();
    }
    return sampling(edits, it -> new UnknownFields(fields, it.all(), System::nanoTime).findings());
  }

  /** As {@link ScanningOpener#holds}. */
  public Holds holds(Predicate<Namespace> needsEveryChange) {
    return new PrivacyHolds(
        options, Bypass.NONE, this::sampling, needsEveryChange, System::nanoTime);
  }

  private <T> T sampling(CopyState.Edits edits, Function<SourceSamples, T> question) {
    // With the private rules, the rows would lack the very fields that those rules exclude.
    ViewOpener unmasked =
        new ViewOpener(
            options.edited(edits).withoutPrivateFields(), configured, false, scanning, obstacle);
    try (DeclaredTypes rows = unmasked.types()) {
      return asking(client -> {
        ResolvedViews views = new ResolvedViews(client, request(client, edits));
        SourceSamples inputs = SourceSampler.samplesOf(client, views.ofInputs(), false);
        Map<Namespace, FieldSample> ofViews = new HashMap<>();
        options
            .scope()
            .edited(edits)
            .named()
            .forEach(it -> ofViews.put(it, new RowSample(() -> rows.sample(it))));
        // A view that the file defines is not among the names in MongoDB.
        return question.apply(
            new SourceSamples(
                inputs.collections(),
                ofViews,
                views::readersOf,
                () ->
                    Stream.concat(inputs.existing().get().stream(), ofViews.keySet().stream())
                        .toList()));
      });
    }
  }

  /** What a target needs to know for the columns of views. */
  public DeclaredTypes types() {
    return new ViewTypes(new SchemaTypes(options), () -> copying(CopyState.Edits.NONE));
  }

  private ResolvedViews validated(MongoClient client, CopyState.Edits edits) {
    return ResolvedViews.validated(client, request(client, edits));
  }

  private ResolvedViews.Request request(MongoClient client, CopyState.Edits edits) {
    // A comparison has no totals. The way by group still tells it which rows a change affects.
    return request(client, edits, !compares);
  }

  private ResolvedViews.Request request(
      MongoClient client, CopyState.Edits edits, boolean usesDifferences) {
    return new ResolvedViews.Request(
        options.edited(edits),
        configured,
        topology(client),
        scanning.every(),
        remembered,
        usesDifferences,
        abandoned);
  }

  private Topology topology(MongoClient client) {
    if (scanning.when() == Scanning.When.ALWAYS) {
      return Topology.SCANNED;
    }
    try {
      return ServerFacts.probe(client).isSharded() ? Topology.SHARDED : Topology.REPLICA_SET;
    } catch (MillraceException e) {
      if (scanning.when() == Scanning.When.AUTO && ScanningOpener.isForLackOfStream(e.failure())) {
        return Topology.SCANNED;
      }
      throw ScanningOpener.withBothWays(e);
    }
  }

  private <T> T asking(Function<MongoClient, T> question) {
    return passingOnClient(client -> {
      try (client) {
        return question.apply(client);
      }
    });
  }

  /** Connects, and passes the client to {@code owner}, which must close it unless it throws. */
  private <T> T passingOnClient(Function<MongoClient, T> owner) {
    MongoClient client =
        MongoFailures.opened(
            "the source",
            () -> MongoClients.connect(options.uri(), MongoClients.USUAL_READ_TIMEOUT, times));
    try {
      return owner.apply(client);
    } catch (RuntimeException e) {
      client.close();
      throw e instanceof MongoException it
          ? MongoFailures.of(it, "reading the definitions of views")
          : e;
    }
  }

  @Override
  public Origin origin(CopyState.Edits edits) {
    return new Origin(
        MongoUri.hosts(options.uri()),
        options.scope().edited(edits)::includes,
        options.subset(),
        () -> asking(ScannedServer::userId));
  }
}
