package dev.millrace.wiring;

import static dev.millrace.targets.TargetTraits.Flag.MIRRORS_DOCUMENTS;
import static dev.millrace.targets.TargetTraits.Flag.SOFT_DELETES;

import com.mongodb.MongoException;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.MovedStore;
import dev.millrace.checkpoint.internal.scope.RecordedPrivateFields;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.ClusterConfig;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.LimitsConfig;
import dev.millrace.config.LoginFiles;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.SourceConfig;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.ha.Leadership;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.ha.raft.RaftLeadership;
import dev.millrace.ha.roster.MongoRosterStore;
import dev.millrace.ha.roster.RosterStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Probe;
import dev.millrace.owner.OwnedTables;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.CopySource;
import dev.millrace.source.FullDocument;
import dev.millrace.source.LastStates;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.Subset;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.internal.holds.Holds;
import dev.millrace.source.mongo.MongoPing;
import dev.millrace.source.mongo.ScanningOpener;
import dev.millrace.source.mongo.SchemaTypes;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.targets.PositionFile;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.views.ViewOpener;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Builds the components of pipelines from the configuration. It chooses the implementation of the
 * source; targets register themselves.
 */
public final class Wiring {
  private final MillraceConfig config;

  public Wiring(MillraceConfig config) {
    this.config = config;
  }

  /** The HTTP settings, which decide which certificates of other instances are accepted. */
  public HttpConfig http() {
    return config.http();
  }

  public PipelinePlan plan(PipelineConfig pipeline) {
    return plan(pipeline, new ScanLimiter(pipeline.source().scanLimit()));
  }

  /**
   * @param limiter slows down the snapshots
   */
  public PipelinePlan plan(PipelineConfig pipeline, ScanLimiter limiter) {
    LimitsConfig limits = pipeline.limits();
    return new PipelinePlan(
            pipeline.name(),
            limiter.ofSnapshots(
                new WarningOpener(source(pipeline), edits -> checkFields(pipeline, edits))),
            SinkOpener.of(pipeline.target().traits(), context -> sink(pipeline, context))
                .checking(new MappingCheck(this, pipeline)::requireHarmless),
            () -> store(pipeline, /* isForStart= */ true),
            pipeline.source().start(),
            pipeline.source().operations(),
            limits.readAheadBytes(),
            limits.transactionBytes(),
            limits.saveEvery(),
            limits.stopWithin(),
            pipeline.target().traits().has(MIRRORS_DOCUMENTS)
                ? pipeline.copy()
                : pipeline.copy().forLog())
        .gathering(pipeline.gather())
        .storing(recordedSettings(pipeline))
        .holding(holds(pipeline));
  }

  /**
   * Joins the cluster's leader election. Without a cluster, this process is always the leader.
   *
   * @param http the HTTP address of this instance, as {@code host:port}
   * @param pipelines supplies the running pipelines, whose current login the roster store uses
   */
  public Leadership leadership(String http, Supplier<List<PipelineConfig>> pipelines) {
    return config
        .cluster()
        .<Leadership>map(cluster ->
            MongoFailures.opened(
                "the cluster",
                () -> RaftLeadership.join(cluster, rotatingRoster(cluster, pipelines), http)))
        .orElseGet(SoloLeadership::new);
  }

  /** Opens the store in which the cluster's instances register. */
  public RosterStore roster(ClusterConfig cluster) {
    return roster(cluster, cluster.registry().uri());
  }

  private RosterStore rotatingRoster(ClusterConfig cluster, Supplier<List<PipelineConfig>> now) {
    return new RotatingRosterStore(cluster.registry(), now, it -> roster(cluster, it));
  }

  private static RosterStore roster(ClusterConfig cluster, Secret uri) {
    return MongoFailures.opened(
        "the cluster's registry",
        () -> new MongoRosterStore(uri.reveal(), cluster.registry().namespace(), cluster.name()));
  }

  /** Converts the pipeline's settings into the options of the MongoDB source. */
  public MongoSourceOptions sourceOptions(PipelineConfig pipeline) {
    return sourceOptions(pipeline, pipeline.source().fullDocument(), false);
  }

  /**
   * Like {@link #sourceOptions(PipelineConfig)}, but prefers post-images to lookups if the target
   * keeps a history or rows without documents, and snapshots are on. Snapshots must be on because
   * Millrace then reads the documents without a post-image itself, which requires the same
   * privilege. A log of events prefers them unless {@code full_document} is set, because a lookup
   * turns the updates of a deleted document into deletes.
   */
  MongoSourceOptions deliveryOptions(PipelineConfig pipeline) {
    boolean keepsStates =
        pipeline.source().fullDocument() == FullDocument.LOOKUP
            && (pipeline.target().traits().keepsHistory()
                || lastStates(pipeline) != LastStates.NONE)
            && pipeline.copy().isOn();
    boolean prefersImages =
        !pipeline.source().isFullDocumentSet()
            && !pipeline.target().traits().has(MIRRORS_DOCUMENTS);
    return keepsStates
        ? sourceOptions(pipeline, FullDocument.POST_IMAGE_WHEN_AVAILABLE, false)
        : sourceOptions(pipeline, pipeline.source().fullDocument(), prefersImages);
  }

  private MongoSourceOptions sourceOptions(
      PipelineConfig pipeline, FullDocument updates, boolean prefersImages) {
    SourceConfig source = pipeline.source();
    Scope scope = source.scope(config.own());
    // In an archive, no rename replaces a table. So a snapshot delivers the result of $out, and the
    // tables of its temporary collections would only pile up.
    boolean snapshotsOut =
        pipeline.copy().isOn()
            && (pipeline.keptRows().ofReplacedCollections()
                || !source.operations().contains(Operation.RENAME));
    return new MongoSourceOptions(
            source.uri().reveal(),
            snapshotsOut ? scope.withoutTemporary() : scope,
            source.subset(),
            streamedOperations(pipeline),
            updates,
            source.preImage(),
            0,
            source.privateFields(),
            EventRules.NONE.with(lastStates(pipeline)).preferringImages(prefersImages))
        .with(source.secondaries());
  }

  private static LastStates lastStates(PipelineConfig pipeline) {
    KeptRows kept = pipeline.keptRows();
    if (kept.ofDeletedDocuments() || pipeline.target().traits().has(SOFT_DELETES)) {
      return LastStates.OF_DELETED;
    }
    return kept.keepsOnDrop() || kept.ofReplacedCollections()
        ? LastStates.OF_DROPPED
        : LastStates.NONE;
  }

  /**
   * Returns the operations to read from the change stream. Snapshots need all events about whole
   * collections, even those that the target does not receive. Rules that hide fields of single
   * collections need those that give a name to other documents.
   */
  private static Set<Operation> streamedOperations(PipelineConfig pipeline) {
    Set<Operation> operations = EnumSet.copyOf(pipeline.source().operations());
    if (pipeline.copy().isOn()) {
      for (Operation operation : Operation.values()) {
        if (!operation.isOnDocument()) {
          operations.add(operation);
        }
      }
    } else if (pipeline.source().privateFields().dependOnNames()
        || pipeline.source().subset().projectsByName()) {
      operations.addAll(List.of(Operation.RENAME, Operation.DROP));
    }
    return operations;
  }

  public SourceOpener source(PipelineConfig pipeline) {
    return hasViews(pipeline) ? views(pipeline, false) : collections(pipeline);
  }

  /** Asks the source for the pipeline's collections or views. */
  public CopySource.Listing list(PipelineConfig pipeline, CopyState.Edits edits) {
    try (CopySource source = source(pipeline).copying(edits)) {
      return source.list(ClusterTime.NONE);
    }
  }

  /**
   * Compares the fields that the settings name with the source. Asks no server if there are none.
   */
  List<Finding> checkFields(PipelineConfig pipeline, CopyState.Edits edits) {
    List<NamedField> ofTarget =
        pipeline
            .target()
            .parts()
            .columns()
            .filter(it -> it.options().allowsColumns())
            .map(TargetParts.Columns::namedFields)
            .orElse(List.of());
    return hasViews(pipeline)
        ? views(pipeline, false).checkFields(ofTarget, edits)
        : collections(pipeline).checkFields(ofTarget, edits);
  }

  /** The settings that the pipeline's checkpoints record. */
  List<LastingSetting> recordedSettings(PipelineConfig pipeline) {
    List<LastingSetting> all = new ArrayList<>(pipeline.recordedSettings());
    if (config.origin().file().isEmpty()) {
      all.add(RecordedPrivateFields.FROM_OPTIONS);
    }
    return all;
  }

  /** Creates the holds for one set of settings. It asks no server. */
  Holds holds(PipelineConfig pipeline) {
    TargetTraits target = pipeline.target().traits();
    boolean keepsEachChange =
        !target.has(MIRRORS_DOCUMENTS) || lastStates(pipeline) != LastStates.NONE;
    Predicate<Namespace> needsEveryChange = name -> keepsEachChange || target.keepsHistoryOf(name);
    return hasViews(pipeline)
        ? views(pipeline, false).holds(needsEveryChange)
        : collections(pipeline).holds(needsEveryChange, !target.has(MIRRORS_DOCUMENTS));
  }

  static boolean hasViews(PipelineConfig pipeline) {
    return !pipeline.source().views().isNone();
  }

  ViewOpener views(PipelineConfig pipeline, boolean compares) {
    return new ViewOpener(
        sourceOptions(pipeline),
        pipeline.source().views(),
        compares,
        pipeline.source().scanning(),
        pipeline.obstacleToScans());
  }

  ScanningOpener collections(PipelineConfig pipeline) {
    return opener(pipeline, deliveryOptions(pipeline));
  }

  private static ScanningOpener opener(PipelineConfig pipeline, MongoSourceOptions options) {
    return new ScanningOpener(options, pipeline.source().scanning(), pipeline.obstacleToScans());
  }

  /**
   * Returns the text by which checkpoints identify what the pipeline replicates. For views, it asks
   * MongoDB for their definitions.
   *
   * @param edits the collections that commands have added or removed
   */
  public String scope(PipelineConfig pipeline, CopyState.Edits edits) {
    return hasViews(pipeline)
        ? views(pipeline, true).scopeOf(edits)
        : sourceOptions(pipeline).scopeOf(edits);
  }

  /** Whether a checkpoint was stored with this pipeline's scope, or does not record its scope. */
  public boolean hasScopeOf(PipelineConfig pipeline, Checkpoint stored) {
    return stored.scope().isEmpty()
        || stored.scope().equals(scope(pipeline, stored.copy().edits()));
  }

  /**
   * Whether a checkpoint was stored with this pipeline's database, filters, projections and private
   * fields, or does not record them. Its collections may differ.
   */
  public boolean hasDocumentSettingsOf(PipelineConfig pipeline, Checkpoint stored) {
    StoredScope its = StoredScope.of(stored);
    return !its.isKnown()
        || its.describesSameDocumentsAs(new StoredScope(scope(pipeline, CopyState.Edits.NONE)));
  }

  /** The fingerprint that these private fields would have in the pipeline's scope. */
  public String fingerprintOf(PipelineConfig pipeline, PrivateFields rules) {
    MongoSourceOptions options = sourceOptions(pipeline);
    return new MongoSourceOptions(
            options.uri(),
            options.scope(),
            options.subset(),
            options.operations(),
            options.fullDocument(),
            options.preImage(),
            options.batchSize(),
            rules)
        .privateFingerprints()
        .ofAll();
  }

  /** A cheaper {@link #source} that reports all operations, but looks up no documents. */
  public SourceOpener changes(PipelineConfig pipeline) {
    if (hasViews(pipeline)) {
      return views(pipeline, true);
    }
    MongoSourceOptions options = sourceOptions(pipeline);
    return opener(
        pipeline,
        new MongoSourceOptions(
                options.uri(),
                options.scope(),
                options.subset(),
                EnumSet.allOf(Operation.class),
                FullDocument.DELTA,
                PreImage.OFF,
                options.batchSize(),
                options.privateFields())
            .with(options.secondaries().withStream()));
  }

  /** Opens a reader that finds the pipeline's documents without its filters and views. */
  public CopySource unfiltered(PipelineConfig pipeline) {
    MongoSourceOptions usual = sourceOptions(pipeline);
    MongoSourceOptions options =
        new MongoSourceOptions(
            usual.uri(),
            new Scope(usual.scope().database(), List.of(), config.own()),
            Subset.ALL,
            usual.operations(),
            FullDocument.DELTA,
            PreImage.OFF,
            usual.batchSize(),
            usual.privateFields());
    return opener(pipeline, options.with(usual.secondaries())).copying(CopyState.Edits.NONE);
  }

  /**
   * Returns the collection of which a filter or a view selects some documents under their own ids,
   * for each name that has one.
   */
  public Function<Namespace, Optional<Namespace>> filteredInputs(
      PipelineConfig pipeline, CopyState.Edits edits) {
    if (hasViews(pipeline)) {
      Map<Namespace, Namespace> roots = views(pipeline, true).rootsWithSameIds(edits);
      return view -> Optional.ofNullable(roots.get(view));
    }
    return name -> Optional.of(name).filter(it -> pipeline.source().subset().of(it).isFiltering());
  }

  /** Opens the store that a pipeline keeps its position in. */
  public CheckpointStore store(PipelineConfig pipeline) {
    return store(pipeline, /* isForStart= */ false);
  }

  /**
   * @param isForStart whether the source must be able to replicate. Commands such as {@code status}
   *     also read the position while a member runs as a standalone
   */
  private CheckpointStore store(PipelineConfig pipeline, boolean isForStart) {
    return MongoFailures.opened(
        "the checkpoint store", () -> store(pipeline, pipeline.checkpoint(), isForStart));
  }

  private CheckpointStore store(
      PipelineConfig pipeline, CheckpointConfig place, boolean isForStart) {
    return switch (place) {
      case CheckpointConfig.Source s ->
          new MongoCheckpointStore(
                  pipeline.source().uri().reveal(),
                  s.namespace(),
                  pipeline.name(),
                  pipeline.source().scanning())
              .following(pipeline.source().scope(config.own())::includes);
      case CheckpointConfig.File f -> PositionFile.format().open(f.path(), pipeline.name());
      case CheckpointConfig.InSink in -> storeInTarget(pipeline, in.earlier(), isForStart);
    };
  }

  private CheckpointStore storeInTarget(
      PipelineConfig pipeline, Optional<CheckpointConfig> earlier, boolean isForStart) {
    TargetParts parts = pipeline.target().parts();
    boolean isMissingFile =
        earlier.orElse(null) instanceof CheckpointConfig.File file && !Files.exists(file.path());
    if (earlier.isPresent() && !isMissingFile && parts.positionKeeper().isPresent()) {
      CheckpointStore second = store(pipeline, earlier.get(), isForStart);
      return new MovedStore(
          parts.positionKeeper().get().open(pipeline.name()),
          second,
          isForStart && second instanceof MongoCheckpointStore inSource
              ? inSource::readAtStart
              : second::read,
          it -> it.getCause() instanceof MongoException cause && MongoRefusals.isRefusal(cause));
    }
    return parts
        .anyPositions()
        .orElseThrow(() ->
            Failure.fatal(
                "MR-CONFIG",
                "`checkpoint: sink` requires a target that stores documents and resume position together"))
        .open(pipeline.name());
  }

  public DeclaredTypes schemaTypes(PipelineConfig pipeline) {
    return hasViews(pipeline)
        ? views(pipeline, false).types()
        : new SchemaTypes(
            deliveryOptions(pipeline),
            pipeline.source().operations(),
            pipeline.source().scanning().when());
  }

  /** Opens the pipeline's sink for a command. */
  public Sink sink(PipelineConfig pipeline) {
    return sink(pipeline, SinkContext.of(pipeline.name()));
  }

  Sink sink(PipelineConfig pipeline, SinkContext context) {
    return MongoFailures.opened(
        "the target", () -> pipeline.target().open(context.withTypes(schemaTypes(pipeline))));
  }

  /**
   * Opens the pipeline's dead letter store.
   *
   * @throws MillraceException {@code MR-LETTERS-NONE} if the target stores no dead letters
   */
  public DeadLetterStore letters(PipelineConfig pipeline) {
    return lettersIfAny(pipeline)
        .orElseThrow(() -> DeadLetterStore.none(pipeline.name(), pipeline.target().type()));
  }

  /** Opens the pipeline's dead letter store; empty if the target stores no dead letters. */
  public Optional<DeadLetterStore> lettersIfAny(PipelineConfig pipeline) {
    return MongoFailures.opened(
        "the dead letters",
        () -> pipeline.target().parts().deadLetters().map(it -> it.open(pipeline.name())));
  }

  /** Opens the target's tables for reading, to compare them with the source. */
  public TableView tables(PipelineConfig pipeline) {
    return tablesIfAny(pipeline)
        .orElseThrow(() ->
            Failure.fatal(
                "MR-VERIFY-LOG",
                "pipeline %s cannot be verified: its target does not show Millrace its current documents, as a log of changes"
                    .formatted(pipeline.name())));
  }

  /** As {@link #tables}; empty if the target cannot show its documents. */
  public Optional<TableView> tablesIfAny(PipelineConfig pipeline) {
    return MongoFailures.opened(
        "the target", () -> pipeline.target().parts().tables().map(it -> it.open(pipeline.name())));
  }

  /** As {@link #tables}, with their owners; empty if the target records none. */
  public Optional<OwnedTables> ownedTables(PipelineConfig pipeline) {
    return MongoFailures.opened(
        "the target", () -> pipeline.target().parts().owners().map(it -> it.open(pipeline.name())));
  }

  /** Opens the upgrade of the target's tables; empty if the target has no columns for fields. */
  public Optional<TableUpgrade> upgrade(
      PipelineConfig pipeline, Map<Namespace, Map<String, ColumnType>> types) {
    Optional<TableUpgrade> upgrade =
        MongoFailures.opened(
            "the target",
            () -> pipeline.target().parts().upgrades().map(it -> it.open(pipeline.name(), types)));
    Scope scope = pipeline.source().scope(Set.of());
    upgrade.ifPresent(it -> {
      it.limitTo(scope::includes);
      it.sampleWith(name -> {
        try (DeclaredTypes source = schemaTypes(pipeline)) {
          return source.sample(name);
        }
      });
      it.limitSnapshotsTo((name, edits) -> scope.edited(edits).includes(name));
    });
    return upgrade;
  }

  /** The health check of one server of a pipeline. */
  public Probe probe(PipelineConfig pipeline, LoginFiles.Server server) {
    return switch (server) {
      case SOURCE -> new MongoPing(pipeline.source().uri());
      case TARGET -> pipeline.target().probe();
    };
  }
}
