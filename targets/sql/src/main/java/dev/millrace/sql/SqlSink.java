package dev.millrace.sql;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_EMPTY_COLLECTIONS;

import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.time.RecentTimes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.owner.FilledTable;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.ColumnCounts;
import dev.millrace.sink.parts.Retyping;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.sink.parts.TableConstraints;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.sql.batch.AnnouncedBatch;
import dev.millrace.sql.batch.BatchTransaction.Parts;
import dev.millrace.sql.batch.BatchWrite;
import dev.millrace.sql.batch.Recovery;
import dev.millrace.sql.batch.RowSteps;
import dev.millrace.sql.batch.TableLimitBatch;
import dev.millrace.sql.batch.TimeLimitBatch;
import dev.millrace.sql.catalog.BetweenBatches;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.ForeignKeyCatalog;
import dev.millrace.sql.catalog.PostponedWork;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.ReadAhead;
import dev.millrace.sql.retype.RetypeWork;
import dev.millrace.sql.state.CommitTable;
import dev.millrace.sql.state.DeadLetters;
import dev.millrace.sql.state.FreshnessTable;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.SuspendedTables;
import dev.millrace.table.CellReader;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableParcel;
import dev.millrace.table.TableStep;
import dev.millrace.targets.SinkContext;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.GuardedOwners;
import dev.millrace.writer.batch.TableWriter;
import dev.millrace.writer.batch.WritingThread;
import dev.millrace.writer.columns.Layout;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonValue;

/**
 * Writes each collection to a table of a transactional SQL database. A row has a text form of the
 * {@code _id} in {@code id}, the JSON in {@code document}, and a {@link RowVersion} in {@code
 * version}. It can also have columns for fields, and {@code deleted_at} for soft deletes.
 *
 * <p>Changes arrive in order, so versions are needed in only two cases. After a snapshot, the rows
 * that it did not find are recognized by their older versions, and deleted. And if the resume
 * position is set back, old changes replace no newer row.
 *
 * <p>A batch is one transaction. Its first statement checks that no newer leader has taken over and
 * that the previous batch is stored, and writes the checkpoint to {@code millrace_state}. So rows
 * and resume position always agree, and an old leader writes nothing. Only some snapshot rows,
 * which other connections write ({@code EarlyWrites}), can commit before their batch. A separate
 * thread writes, so that the next batch is converted meanwhile.
 */
public final class SqlSink extends TableWriter implements TableConstraints, ColumnCounts, Retyping {
  /**
   * An idle sink checks that the database has not lost the last batch, as it can in a failover.
   * Frequent checks would keep a serverless database from suspending itself. So the sink checks
   * such a database once, this long after it last wrote rows, and then only every {@code
   * LATER_CHECKS}.
   */
  private static final Duration FIRST_CHECK = Duration.ofSeconds(10);

  private static final Duration LATER_CHECKS = Duration.ofMinutes(15);

  private final RecentTimes<Namespace> times = new RecentTimes<>(System::nanoTime);
  private final Database database;
  private final TableOptions config;
  private final Function<RawValue, String> key;
  private final StateTable state;
  private final SqlOwnerStore owners;
  private final GuardedOwners owning;

  /** Records in {@code millrace_commits} the cluster time at which the tables equal the source. */
  private final CommitTable commits;

  private final DeadLetters deadLetters;
  private final DeadLetterStore deadLetterStore;
  private final RetriedDocuments retries = new RetriedDocuments();

  /** Repeats failed transactions, or gives them up. */
  private final Recovery recovery;

  /** Writes the rows of a table, and handles the rows that the table rejects. */
  private final RowSteps rowSteps;

  /**
   * The collections whose changes are skipped, because their tables reject writes or need a new
   * snapshot.
   */
  private final SuspendedTables suspended;

  /** Records in {@code millrace_freshness} the time up to which each table is complete. */
  private final FreshnessTable freshness;

  private final WritingThread writer;
  private final JsonBuffer json = new JsonBuffer();
  private volatile Optional<Catalog> catalog = Optional.empty();

  /** Alters tables between batches, if a change such as a new column could not be made at once. */
  private volatile Optional<PostponedWork> postponed = Optional.empty();

  /** Changes the types of columns between batches; empty for tables without columns for fields. */
  private volatile Optional<RetypeWork> retypes = Optional.empty();

  /** Changes only after {@link #retypes} has, so that no gap appears between their notices. */
  private volatile List<Finding> postponedNotices = List.of();

  private final BetweenBatches turns;

  /** The rules by which a batch converts documents to rows. */
  private volatile TableParcel.Form form;

  private volatile Duration checkAfter = LATER_CHECKS;

  /** Numbers the batches, to detect a database that has lost commits. */
  private final BatchChain batchChain = new BatchChain(System::nanoTime);

  /**
   * Closing the sink closes the database.
   *
   * @param key converts an {@code _id} to the unique key of its row
   */
  public SqlSink(
      Database database, TableOptions config, Function<RawValue, String> key, SinkContext context) {
    super(config, context);
    String pipeline = context.pipeline();
    this.database = database;
    this.config = config;
    this.key = key;
    this.form = form(Layout.DOCUMENTS);
    this.commits = new CommitTable(database.dialect(), pipeline);
    this.deadLetters = new DeadLetters(database.dialect(), pipeline);
    this.deadLetterStore = new SqlDeadLetterStore(database, pipeline);
    this.recovery = new Recovery(database.dialect(), context.escalation());
    this.rowSteps = new RowSteps(database, deadLetters, recovery, config.misfits());
    this.suspended = new SuspendedTables(database.dialect(), pipeline, database.isTrial());
    this.freshness =
        new FreshnessTable(database.dialect(), pipeline, suspended, InstantSource.system());
    this.state = new StateTable(database.dialect(), pipeline);
    this.owners = new SqlOwnerStore(database, config.name(), pipeline);
    this.turns = new BetweenBatches(database, state, owners);
    this.owning = new GuardedOwners(owners, this::filledTables, /* isReadableBeforeFence= */ false);
    this.writer =
        new WritingThread(
            LogContext.singleThread("millrace-" + pipeline + "-sql"),
            database.name(),
            database::closed);
  }

  /** Returns the records that the sink stores in the same transactions as the rows. */
  @Override
  protected Bookkeeping<Connection, SQLException> books() {
    return new Bookkeeping<>(suspended, deadLetters, commits);
  }

  private Map<Namespace, FilledTable> filledTables(
      Set<Namespace> sources, boolean includesRecorded) {
    TableName template = catalog.map(it -> it.parts().config()).orElse(config).name();
    return new ExistingRows(database, template, state.pipeline())
        .filledTables(sources, includesRecorded);
  }

  private TableParcel.Form form(Layout layout) {
    return new TableParcel.Form(
        layout.json(config),
        config.softDeletes(),
        config.misfits() == MisfitPolicy.DEAD_LETTER,
        key,
        layout.hasColumns() ? CellReader.withOptionalCells(config.columns().rules()) : null);
  }

  /**
   * Takes the pipeline over from former leaders, and returns the checkpoint to resume from.
   *
   * @param term this leader's number, which grows with each takeover
   * @param stored the checkpoint from the pipeline's checkpoint store
   */
  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    database.prepare();
    Optional<Checkpoint> resumeFrom =
        database.write(
            "taking over the pipeline in", connection -> fence(connection, term, stored));
    suspended.committed();
    freshness.committed();
    return resumeFrom;
  }

  private Optional<Checkpoint> fence(Connection connection, Term term, Optional<Checkpoint> stored)
      throws SQLException {
    Takeover.Result start =
        new Takeover(database, config, state, owners, commits, deadLetters, suspended, batchChain)
            .run(connection, term, stored);
    form = form(start.layout());
    catalog = Optional.of(start.tables());
    if (!database.isTrial()) {
      postponed = Optional.of(new PostponedWork(database, start.tables(), start.layout(), turns));
      postponedNotices = postponed.orElseThrow().notices();
      if (start.layout().hasColumns()) {
        retypes =
            Optional.of(
                new RetypeWork(
                    database,
                    state,
                    owners,
                    start.tables(),
                    start.layout(),
                    turns,
                    InstantSource.system()));
      }
      freshness.streamsTo(start.owners().followed());
      freshness.start(
          connection,
          start
              .checkpoint()
              .map(it -> it.with(start.owners().withoutForeignTables(it.copy())))
              .orElse(null));
    }
    return start.checkpoint();
  }

  /** Returns the warnings about columns since the start. Do not call while a batch is in flight. */
  List<Finding> columnWarnings() {
    return requireCatalog().columnWarnings();
  }

  /**
   * Reports the tables in which row security can lose changes. Do not call while a batch is in
   * flight.
   */
  List<Finding> rowSecurityFindings(Set<Namespace> replicated) {
    return database.read(
        "reading the policies of tables in",
        connection -> requireCatalog().rowSecurity().findings(database, replicated));
  }

  @Override
  public SinkTraits traits() {
    return OF_TABLES.with(KEEPS_CHECKPOINT, MOVES_RENAMED, NEEDS_EMPTY_COLLECTIONS);
  }

  @Override
  public SinkParts parts() {
    return bookkeepingParts()
        .withListing(CollectionListing.of(this::collections))
        .withEmptinessCheck(this::areEmpty)
        .withConstraints(this)
        .withColumnCounts(this)
        .withPostponing(this::postponedChanges)
        .withRetyping(this)
        .withTableTimes(times::shares)
        .withProgressCheck(database::isMakingProgress)
        .withOwning(owning);
  }

  /**
   * Whether the collection's snapshot may run while its change events are delivered. False for a
   * table without the column {@code version}, which cannot show whether a snapshot row or an event
   * is newer. Waits for the batch in flight, whose connection it needs.
   *
   * @throws MillraceException when the database cannot be read
   */
  @Override
  public boolean allowsChangesDuringSnapshot(Namespace namespace) {
    Catalog tables = requireCatalog();
    return !read(
        "reading the columns of a table in",
        connection -> tables.inventory().isUnversioned(namespace));
  }

  @Override
  public Set<Namespace> needingSnapshotFirst(Set<Namespace> collections) {
    Catalog tables = requireCatalog();
    return read(
        "reading the columns of tables in",
        connection -> tables.inventory().unversioned(collections));
  }

  /** Returns, for each collection, the collections that its table's foreign keys refer to. */
  @Override
  public Map<Namespace, Set<Namespace>> parents(Set<Namespace> collections) {
    if (!database.dialect().constraints().enforcesForeignKeys()) {
      return Map.of();
    }
    ForeignKeyCatalog keys = requireCatalog().foreignKeys();
    return read("reading the foreign keys in", connection -> keys.read(collections).parents());
  }

  private Set<Namespace> collections() {
    Catalog tables = requireCatalog();
    return read("listing the tables in", connection -> tables.known().keySet());
  }

  private Map<Namespace, Boolean> areEmpty(Set<Namespace> collections) {
    return call(() -> new EmptyTables(database, config).among(collections));
  }

  @Override
  public long mismatches() {
    return catalog.map(it -> it.mismatches().total()).orElse(0L);
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    return catalog.map(it -> it.mismatches().byField()).orElse(Map.of());
  }

  /** Returns the ids of the dead letters to retry next. */
  @Override
  public Map<Namespace, List<BsonValue>> rejected() {
    return call(() -> retries.next(deadLetterStore::page, suspended().keySet()));
  }

  /** Returns an empty batch, which the pipeline fills with changes and then sends. */
  @Override
  public Parcel newParcel() {
    return new TableLimitBatch(
        new TimeLimitBatch(recovery.batchLimit(), this::newTableParcel),
        config.columns().rules(),
        database.tablesAtOnce());
  }

  private Parcel newTableParcel(IntSupplier changes) {
    return new AnnouncedBatch(
        database.readAhead(),
        () -> writer.isIdle() ? Optional.empty() : catalog,
        announced ->
            new TableParcel(
                form,
                json,
                retries,
                (steps, through) -> send(steps, through, changes.getAsInt(), announced.get())));
  }

  /**
   * Whether the sink needs a batch (a {@code Parcel}) even if no document has changed. An empty
   * batch has three uses. If the database is gone, as when a user has deleted its SQLite file, the
   * write fails with an error that says so. The write also checks that the database still has the
   * previous batch. And postponed alterations of tables run after it.
   */
  @Override
  public boolean needsParcel() {
    return database.isLost()
        || (database.dialect().maySleep()
            ? batchChain.isCheckDue(checkAfter)
            : batchChain.isCheckDue())
        || postponed.filter(PostponedWork::isDue).isPresent()
        || retypes.filter(RetypeWork::isDue).isPresent();
  }

  private List<Finding> postponedChanges() {
    return Stream.concat(
            postponedNotices.stream(), retypes.map(RetypeWork::underWay).orElse(List.of()).stream())
        .toList();
  }

  @Override
  public List<TypeNotice> typeNotices() {
    return retypes.map(RetypeWork::typeNotices).orElse(List.of());
  }

  @Override
  public void reviewTypes() {
    retypes.ifPresent(RetypeWork::reviewTypes);
  }

  /**
   * Starts to write a batch on the writing thread. The result lets the caller wait for the commit.
   *
   * @param steps the batch's operations on tables, in order
   * @param through the checkpoint after the batch's last change
   */
  private Delivery send(
      List<TableStep> steps, Checkpoint through, int changes, ReadAhead.Batch readAhead) {
    checkAfter = steps.isEmpty() ? LATER_CHECKS : FIRST_CHECK;
    // sweepCheck() decides which rows may be deleted because a snapshot did not find them.
    Parts parts =
        new Parts(
            database,
            requireCatalog(),
            rowSteps,
            deadLetters,
            commits,
            suspended,
            recovery,
            sweepCheck(),
            owning.guard(),
            times);
    return writer.start(() -> {
      List<TableStep> admitted = recovery.repeating(() -> owning.guard().admit(steps, through));
      reviewInherited(through);
      freshness.streamsTo(owning.guard().claimed());
      BatchWrite batch =
          new BatchWrite(parts, state, owners, freshness, batchChain, admitted, through);
      readAhead.beforeWrite();
      Checkpoint stored = recovery.repeatingBatch(changes, batch::write);
      readAhead.afterCommit();
      owning.guard().committed();
      // Run postponed changes of tables outside the retry above: the batch is committed, and must
      // not be written again if they fail.
      postponed.ifPresent(it -> workBetweenBatches(it, stored, steps.isEmpty()));
      return stored;
    })
        ::get;
  }

  private void workBetweenBatches(PostponedWork work, Checkpoint stored, boolean wasEmpty) {
    turns.afterBatch(wasEmpty);
    work.afterBatch(stored);
    retypes.ifPresent(it ->
        it.afterBatch(new RetypeWork.Situation(stored, suspended::contains, work::hasWorkFor)));
    postponedNotices = work.notices();
  }

  private void reviewInherited(Checkpoint through) {
    Set<Namespace> inherited = owning.guard().inherited();
    if (!inherited.isEmpty()) {
      recovery.repeating(() ->
          database.write(
              "comparing tables with the settings in",
              connection -> {
                requireCatalog()
                    .settings()
                    .reviewInherited(inherited, owners.owners(connection), through);
                return true;
              }));
    }
  }

  /** Reads on the writing thread, which owns the connection, after the batch in flight. */
  private <T> T read(String doing, Database.Work<T> work) {
    return call(() -> database.read(doing, work));
  }

  private Catalog requireCatalog() {
    return catalog.orElseThrow(
        () -> new IllegalStateException("the pipeline was not taken over before the first write"));
  }

  /** Runs a transaction on the writing thread, with retries. */
  private <T> T call(Supplier<T> transaction) {
    return writer.call(() -> recovery.repeating(transaction));
  }

  @Override
  protected void disconnect() {
    database.close();
    writer.close();
  }
}
