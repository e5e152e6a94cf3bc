package dev.millrace.targets.iceberg.writer;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import dev.millrace.owner.TableGuard;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.DataMark;
import dev.millrace.table.MissingValues;
import dev.millrace.table.Row;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.table.internal.rules.DropAction;
import dev.millrace.targets.iceberg.catalog.IcebergFailures;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.catalog.TableErrors;
import dev.millrace.targets.iceberg.catalog.TableJobs;
import dev.millrace.targets.iceberg.commit.CommitProtocol;
import dev.millrace.targets.iceberg.commit.Contents;
import dev.millrace.targets.iceberg.commit.LakeState;
import dev.millrace.targets.iceberg.commit.PendingCommit;
import dev.millrace.targets.iceberg.commit.TableCommitter;
import dev.millrace.targets.iceberg.commit.TableNaming;
import dev.millrace.targets.iceberg.commit.VacantTables;
import dev.millrace.targets.iceberg.commit.WriterIndex;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.writer.batch.BatchSteps;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.Tables;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * Collects the steps of batches for the tables, and commits them. Any thread may ask for counts,
 * suspensions and needs; all other methods belong to the sink's writing thread.
 */
public final class LakeWriter implements Tables<RuntimeException>, AutoCloseable {
  // A commit lists its deletes and files in the state table, which is written from memory.
  private static final long MAX_DELETE_BYTES = 4L << 20;
  private static final int MAX_FILES = 2_000;

  /**
   * A review of columns reads all manifests of a table, and only reports. During a backlog, a turn
   * of maintenance reviews at most this many tables.
   */
  private static final int REVIEWS_DURING_BACKLOG = 25;

  private final IcebergSettings settings;
  private final Lake lake;
  private final WriterIndex index;
  private final TableCommitter committer;
  private final CommitProtocol protocol;
  private final TableSet tables;
  private final WriteMemory memory;
  private final Maintenance maintenance;
  private final Optional<Erasure> erasure;
  private final WarnOnce warnings = new WarnOnce(LakeWriter.class);
  private final NextContents next = new NextContents();
  private final Suspensions suspensions = next.books().suspensions();
  private final DeadLetters deadLetters = next.letters();
  private final LongAdder mismatches = new LongAdder();
  private final ChangeClock times = new ChangeClock();
  private final Set<Namespace> renamed = new HashSet<>();
  private DataMark mark = DataMark.of(Optional.empty());

  /**
   * The checkpoint of the last batch, or the one that was resumed from; null if there is neither.
   */
  private @Nullable Checkpoint checkpoint;

  private boolean hasReviewedSettings;
  private boolean hasPendingCommit;
  private long documentBytes;
  private long deleteBytes;
  private int reviewsLeft = Integer.MAX_VALUE;
  private volatile boolean needsCommit;
  private volatile Map<Namespace, Map<MissingField, Long>> missingValues = Map.of();

  public LakeWriter(IcebergSettings settings, Lake lake, InstantSource clock) {
    this.settings = settings;
    this.lake = lake;
    this.index = new WriterIndex(settings.indexFolder(lake.pipeline()));
    this.committer = new TableCommitter(settings, index, warnings);
    this.protocol = new CommitProtocol(lake, committer);
    this.tables = new TableSet(settings, lake, warnings, mismatches, times, this::requestSnapshot);
    this.memory = new WriteMemory(settings, lake, this::failed);
    this.maintenance = new Maintenance(settings.lake(), lake, warnings, clock, protocol::read);
    this.erasure =
        settings
            .lake()
            .eraseWithin()
            .map(any -> new Erasure(settings.lake(), lake, index, warnings, clock, protocol::read));
  }

  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored, SweepCheck sweeps) {
    committer.checkSweepsWith(sweeps);
    LakeState state = protocol.fence(term);
    PendingCommit pending = state.pending();
    hasPendingCommit = pending != null;
    if (pending != null) {
      state =
          state
              .with(pending.contents(), pending)
              .advancedTo(Checkpoint.ofJson(pending.checkpoint()));
    }
    Optional<Checkpoint> own = state.parsedCheckpoint();
    Optional<Checkpoint> resumed = DataMark.holding(own, stored, settings.catalog().describe());
    mark = DataMark.of(own);
    checkpoint = resumed.orElse(null);
    resumed.ifPresent(it -> suspensions.continuesFrom(it, Set.of()));
    continueFrom(state.contents());
    times.continueAfter(own);
    CommitPoint commitPoint = state.contents().commitPoint();
    if (mark.written() == 0 && commitPoint != null) {
      // `position set` has removed the mark, and may have moved the position back.
      times.skipPast(ChangeClock.microsOf(commitPoint.time()) + TimeUnit.SECONDS.toMicros(1));
    }
    if (hasPendingCommit) {
      return resumed;
    }
    List<CollectionTable> recovered =
        tables.recoverUnlisted(
            protocol::read, protocol::hasTriedToRename, maintenance::watchDropped);
    index.retain(tables.entries());
    if (resumed.isPresent()) {
      if (resumed.get().copy().active()) {
        recovered.forEach(it ->
            suspend(
                it.collection(),
                "the pipeline's state is older than table %s, so it needs a new snapshot"
                    .formatted(it.name())));
      }
      TableJobs.run(
          lake,
          tables.all().stream().filter(this::mustBeIntact).toList(),
          it -> WriterIndex.fileOf(it.id()),
          this::requireIntact,
          this::failed);
      lake.forgetTables();
      // Report the suspensions before they are stored: a restart would find the same ones.
      suspensions.restore(suspensions.all());
    }
    return resumed;
  }

  /**
   * Takes the tables of other pipelines that these collections need, and returns those that still
   * have their rows.
   */
  public Set<Namespace> seize(Set<Namespace> collections, boolean keepsRows) {
    Set<Namespace> withRows = new HashSet<>();
    for (Namespace each : collections) {
      if (keepsRows && tables.adopt(each)) {
        withRows.add(each);
      } else {
        tables.seize(each);
      }
    }
    return withRows;
  }

  private void continueFrom(Contents contents) {
    IcebergSettings named = TableNaming.applied(settings, lake, contents);
    tables.restore(contents.tables(), named.tables().name());
    contents.nameWarnings(named).forEach(warnings::warn);
    contents.suspended().stream()
        .filter(it -> !suspensions.contains(it.collection()))
        .forEach(it -> logSuspension(it.collection(), it.reason()));
    next.continueFrom(contents);
    documentBytes = 0;
    deleteBytes = 0;
    needsCommit = false;
  }

  /**
   * Returns the table if it is intact. Suspends its collection if another program has changed it.
   */
  private Optional<Table> inspect(CollectionTable table) {
    try {
      return mustBeIntact(table) ? requireIntact(table) : Optional.empty();
    } catch (RuntimeException e) {
      failed(table, e);
      return Optional.empty();
    }
  }

  private boolean mustBeIntact(CollectionTable table) {
    return !suspensions.contains(table.collection()) && !table.beginsSnapshot();
  }

  private Optional<Table> requireIntact(CollectionTable table) {
    return table
        .stored()
        .map(entry -> {
          Table found =
              lake.findRecent(entry.name(), entry.id())
                  .orElseThrow(() -> TableException.missing(entry.name()));
          committer.checkUnchanged(found, entry.commit());
          return found;
        });
  }

  public void writeBatch(List<TableStep> steps, Checkpoint through) {
    checkpoint = through;
    if (!hasReviewedSettings) {
      // Only a batch's checkpoint shows whether this start takes snapshots.
      hasReviewedSettings = true;
      if (hasPendingCommit) {
        continueFrom(protocol.completePending(through.copy()));
        hasPendingCommit = false;
        VacantTables.findDropped(lake, lake.tableNames()).forEach(maintenance::watchDropped);
      }
      tables.all().forEach(CollectionTable::reviewSettings);
      if (through.position().isOfScan()) {
        Warning.of(
                "MR-ICEBERG-SCAN",
                "each scan writes every row to Iceberg again, also the unchanged ones")
            .advice(
                "To limit storage and requests, scan rarely: set --scan-every or `source.scan_every` to hours")
            .log(LakeWriter.class);
      }
    }
    if (suspensions.resume()) {
      needsCommit = true;
    }
    times.include(steps, through);
    var batch =
        new BatchSteps<>(
            settings.tables(), next.books(), deadLetters.open(), this, through, TableGuard.NONE);
    batch.apply(steps);
    // A review can request a snapshot, so it follows the move of the suspensions.
    renamed.forEach(it -> tables.find(it).ifPresent(CollectionTable::reviewSettings));
    renamed.clear();
    batch.finish();
    List<CollectionTable> all = tables.all();
    memory.limit(all);
    requireRepairable();
    if (documentBytes >= settings.lake().commitBytes()
        || deleteBytes >= MAX_DELETE_BYTES
        || all.stream().mapToInt(it -> it.files().finishedFiles()).sum() >= MAX_FILES) {
      needsCommit = true;
    }
  }

  @Override
  public void write(TableStep.Rows step) {
    step.byNamespace()
        .forEach((name, rows) -> attempt(name, () -> add(tables.getOrPlan(name), rows)));
  }

  @Override
  public void attempt(Namespace collection, Work<RuntimeException> work) {
    CollectionTable table = tables.getOrPlan(collection);
    try {
      work.run();
    } catch (RuntimeException e) {
      failed(table, e);
    }
  }

  @Override
  public void create(Namespace collection) {
    tables.getOrPlan(collection);
  }

  @Override
  public void drop(Namespace collection, DropAction action, String version) {
    tables.drop(collection, action, version);
  }

  @Override
  public void rename(TableStep.Rename step, DropAction replaced) {
    boolean isFollowed =
        settings.tables().columns().declared().replicates(step.to(), checkpoint().copy().edits());
    if (isFollowed || !tables.isForeign(step.to())) {
      tables.rename(step, replaced);
      renamed.add(step.to());
    } else if (!step.keepsRows() || PrivateFields.isTemporary(step.from())) {
      // The rows cannot follow their collection, and no snapshot would end a suspension.
      drop(step.from(), DropAction.of(settings.tables(), step.from()), step.version());
    }
  }

  @Override
  public void beginSnapshot(TableStep.Reset step) {
    tables.getOrPlan(step.namespace()).beginSnapshot(step.keepsRows());
  }

  @Override
  public void endSnapshot(TableStep.Sweep step) {
    if (!step.keepsRows()) {
      deadLetters.recount(deadLetters.open());
      tables
          .getOrPlan(step.namespace())
          .endSnapshot(step.version(), deadLetters.mayHaveAny(step.namespace()));
    }
  }

  @Override
  public List<Namespace> collections(String database) {
    return tables.collections().stream().filter(it -> it.database().equals(database)).toList();
  }

  private void add(CollectionTable table, Map<String, Row> rows) {
    if (deadLetters.mayHaveAny(table.collection())) {
      deadLetters.accepted(
          deadLetters.open(),
          table.collection(),
          rows.keySet().stream().filter(id -> !(rows.get(id) instanceof Row.Misfit)).toList());
    }
    rows.forEach((id, row) -> {
      switch (row) {
        case Row.Put put -> put(table, id, put);
        case Row.Gone gone -> delete(table, id, gone.version());
        case Row.Marked marked -> {
          put(table, id, new Row.Put(marked.version(), marked.json(), marked.fields()));
          delete(table, id, marked.version());
        }
        case Row.Misfit it -> {
          deadLetters.rejected(
              deadLetters.open(),
              List.of(
                  new Contents.Rejected(
                          table.collection(), id, it.version(), it.code(), it.reason())
                      .toDeadLetter()),
              retry -> false);
        }
      }
    });
  }

  private void put(CollectionTable table, String id, Row.Put row) {
    table.put(id, row);
    documentBytes += row.json().length;
  }

  private void delete(CollectionTable table, String id, String version) {
    table.delete(id, version);
    deleteBytes += id.length() + version.length();
  }

  public Checkpoint commit() {
    if (documentBytes >= settings.lake().commitBytes()) {
      reviewsLeft = REVIEWS_DURING_BACKLOG;
    }
    String id = IcebergNames.randomId();
    lake.forgetTables();
    tables.adaptToSnapshots(checkpoint().copy(), suspensions::contains);
    List<PendingCommit.TableChange> changes = prepare(id);
    requireRepairable();
    mark = mark.next(times.latest());
    Checkpoint through = checkpoint().marked(mark.text());
    Contents contents = next.with(tables.entries(), tables.chosenNames());
    tables.vacatedNames().forEach(maintenance::watchDropped);
    Contents stored =
        protocol.commit(
            new PendingCommit(
                id, through.toJson(), contents, tables.drops(), tables.renames(), changes));
    deadLetters.committed();
    continueFrom(stored);
    index.retain(tables.entries());
    times.continueAfter(Optional.of(through));
    suspensions.continuesFrom(through, Set.of());
    tables.all().stream()
        .filter(it -> !suspensions.contains(it.collection()))
        .forEach(it -> tryToCount(it, it::countMissingValues));
    publishMissingValues();
    return through;
  }

  private List<PendingCommit.TableChange> prepare(String commitId) {
    List<CollectionTable> changed =
        tables.all().stream().filter(CollectionTable::isChanged).toList();
    Map<CollectionTable, PendingCommit.TableChange> prepared = new ConcurrentHashMap<>();
    memory.write(changed, table -> prepared.put(table, table.prepare(commitId)));
    memory.release();
    return changed.stream().flatMap(it -> Stream.ofNullable(prepared.get(it))).toList();
  }

  /** Counts missing values. An error only causes a warning, and the count is repeated later. */
  private void tryToCount(CollectionTable table, Runnable count) {
    try {
      count.run();
    } catch (MillraceException e) {
      throw e;
    } catch (RuntimeException e) {
      warnings.warn(
          Warning.of(
                  "MR-ICEBERG-MAINTENANCE",
                  "cannot count the values that the columns of table {table} lack: {}",
                  table.name(),
                  lake.failures().reason(e))
              .advice("Millrace tries again")
              .about(table.collection()));
    }
  }

  private void publishMissingValues() {
    MissingValues all = new MissingValues();
    tables.collections().stream()
        .sorted()
        .flatMap(it -> tables.find(it).stream())
        .forEach(it -> all.addAll(it.collection(), it.missingValues()));
    missingValues = all.counts();
  }

  /** Takes one turn of {@link Maintenance}, and notices dead letters that a user has discarded. */
  public void maintain() {
    if (checkpoint == null || hasPendingCommit) {
      return;
    }
    if (protocol.read().contents().deadLetters().size() != deadLetters.count()) {
      needsCommit = true;
    }
    // Compaction would move clear values into files that outlast the snapshot.
    boolean takesSnapshot = checkpoint.copy().isAnyPending();
    maintenance.run(
        tables.all().stream().filter(it -> !(takesSnapshot && it.hasClearValues())).toList(),
        table -> {
          Optional<Table> intact = inspect(table);
          if (intact.isPresent() && !table.hasReviewedColumns() && reviewsLeft > 0) {
            reviewsLeft--;
            tryToCount(table, () -> table.reviewColumns(intact.get()));
          }
          return intact;
        });
    reviewsLeft = Integer.MAX_VALUE;
    erasure.ifPresent(it -> it.run(tables.all()));
    lake.forgetTables();
    publishMissingValues();
  }

  private void failed(CollectionTable table, RuntimeException e) {
    Namespace collection = table.collection();
    String reason =
        TableErrors.blame(lake, e, collection, table.name(), checkpoint().copy().active());
    if (TableErrors.losesNoRows(e, collection)) {
      logSuspension(collection, reason);
      suspensions.leaveOut(collection, Reason.other(reason), checkpoint());
      needsCommit = true;
    } else {
      suspend(collection, reason);
    }
    table.discard();
  }

  private void suspend(Namespace collection, String reason) {
    logSuspension(collection, reason);
    suspensions.suspend(collection, Reason.other(reason), checkpoint());
    needsCommit = true;
  }

  private static void logSuspension(Namespace collection, String reason) {
    Warning.of(TableException.CODE, "collection {collection} is suspended: {}", collection, reason)
        .log(LakeWriter.class);
  }

  /** The jobs of several tables can call it at once. */
  private synchronized void requestSnapshot(Namespace collection, String reason) {
    warnings.warn(
        Warning.of(
                "MR-ICEBERG-COLUMNS",
                "older rows of the table of {collection} can lack values until a new snapshot completes, because {}",
                collection,
                reason)
            .advice("If `millrace status` shows no such snapshot, run `millrace snapshot`"));
    if (checkpoint().copy().active()) {
      if (!suspensions.contains(collection)) {
        needsCommit = true;
      }
      suspensions.requestSnapshot(collection, Reason.other(reason), checkpoint());
    }
  }

  private void requireRepairable() {
    if (suspensions.cannotBeRepaired(checkpoint())) {
      throw IcebergFailures.withoutSnapshots(
          suspensions.all().values().iterator().next().reason().toString());
    }
  }

  private Checkpoint checkpoint() {
    return Objects.requireNonNull(checkpoint);
  }

  public Set<Namespace> collections() {
    return tables.collections();
  }

  public boolean needsCommit() {
    return needsCommit;
  }

  public Bookkeeping<?, ?> books() {
    return next.books();
  }

  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    return missingValues;
  }

  public long mismatches() {
    return mismatches.sum();
  }

  @Override
  public void close() {
    deadLetters.flushLog();
    index.close();
    tables.all().forEach(CollectionTable::discard);
    memory.release();
  }
}
