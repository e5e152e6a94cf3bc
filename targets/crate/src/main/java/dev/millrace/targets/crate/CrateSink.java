package dev.millrace.targets.crate;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.DeadLetterSink;
import dev.millrace.sink.Delivery;
import dev.millrace.sink.Parcel;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SuspendingSink;
import dev.millrace.sink.TableSink;
import dev.millrace.sink.WrittenBeside;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.RecoveringSink;
import dev.millrace.table.MissingTables;
import dev.millrace.table.RowKey;
import dev.millrace.table.TableParcel;
import dev.millrace.table.TableStep;
import dev.millrace.table.TableView;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.ServerVersion;
import dev.millrace.targets.crate.state.CommitTable;
import dev.millrace.targets.crate.state.CrateDeadLetterStore;
import dev.millrace.targets.crate.state.DeadLetters;
import dev.millrace.targets.crate.state.StateTable;
import dev.millrace.targets.crate.state.SuspendedTables;
import dev.millrace.targets.crate.writing.BatchWriter;
import dev.millrace.targets.crate.writing.CrateCatalog;
import dev.millrace.targets.crate.writing.LackingValues;
import dev.millrace.targets.crate.writing.RejectedDocuments;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.bson.BsonValue;

/**
 * Writes each collection to a CrateDB table, with one row for each document. A separate thread
 * sends the requests, so that the next batch is converted meanwhile.
 *
 * <p>CrateDB has no transactions. The resume position is stored elsewhere, and changes are repeated
 * after a crash. The result is the same, because no write replaces or deletes a row with a newer
 * version.
 *
 * <p>A delayed upsert from a broken connection or an old leader can restore a deleted row. {@code
 * soft_deletes} prevents this: the row then stays, with the version of the delete.
 */
public final class CrateSink implements TableSink, DeadLetterSink, SuspendingSink, RecoveringSink {
  /** Longer keys are hashed. CrateDB allows about 30,000 bytes, but stores a key several times. */
  private static final int KEY_BYTES = 2_000;

  private final String pipeline;
  private final CrateClient client;
  private final StateTable state;
  private final CommitTable commits;
  private final DeadLetters deadLetters;
  private final RetriedDocuments retries = new RetriedDocuments();
  private final SuspendedTables suspended;
  private final CrateCatalog tables;
  private final BatchWriter batches;
  private final LackingValues lacking;
  private final OnMisfit onMisfit;
  private final boolean keepsDropped;
  private final ExecutorService writer;
  private final JsonBuffer json = new JsonBuffer();
  private final TableParcel.Form form;

  /**
   * The random id from {@code millrace_state}. Checkpoints store it, to detect a replaced schema.
   * Empty before {@link #fence}.
   */
  private Optional<String> dataId = Optional.empty();

  private CrateSink(CrateTarget config, String pipeline) {
    this.pipeline = pipeline;
    this.client = new CrateClient(config.settings());
    this.state = new StateTable(client, config.schema(), pipeline);
    this.commits = new CommitTable(client, config.schema(), pipeline, state);
    this.deadLetters = new DeadLetters(client, config.schema(), pipeline);
    RejectedDocuments rejected = new RejectedDocuments(config.onMisfit().policy(), deadLetters);
    this.lacking = rejected.lacking();
    this.tables = new CrateCatalog(client, config.settings(), rejected);
    this.suspended = new SuspendedTables(client, config.schema(), pipeline);
    this.batches = new BatchWriter(client, tables, deadLetters, suspended, commits);
    this.onMisfit = config.onMisfit();
    this.keepsDropped = config.keepsDropped();
    this.writer = WrittenBeside.thread("millrace-" + pipeline + "-crate");
    this.form =
        new TableParcel.Form(
            config.tables().json(),
            config.tables().softDeletes(),
            config.onMisfit() == OnMisfit.DEAD_LETTER,
            RowKey.within(KEY_BYTES));
  }

  /**
   * Creates a sink, which first connects in {@link #fence}.
   *
   * @param pipeline the name of its row in {@code millrace_state}
   */
  public static Sink open(CrateTarget config, String pipeline) {
    return new CrateSink(config, pipeline);
  }

  /** Opens the pipeline's dead letters. The store connects on first use. */
  public static DeadLetterStore letters(CrateTarget config, String pipeline) {
    return new CrateDeadLetterStore(new CrateClient(config.settings()), config.schema(), pipeline);
  }

  /** Opens the tables for reading. */
  public static TableView view(CrateTarget config, String pipeline) {
    return new CrateTableView(config.settings(), RowKey.within(KEY_BYTES), pipeline);
  }

  @Override
  public void escalateWith(Escalation escalation) {
    client.escalateWith(escalation);
  }

  @Override
  public boolean isMakingProgress() {
    return client.isMakingProgress();
  }

  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    ServerVersion.requireSupported(client);
    state.create();
    Optional<StateTable.State> before = state.read();
    String mark = stored.map(Checkpoint::mark).orElse("");
    if (!mark.isEmpty() && before.filter(it -> it.dataId().equals(mark)).isEmpty()) {
      throw positionLost();
    }
    String marked = state.raise(term);
    commits.create();
    tables.load(pipeline);
    deadLetters.load();
    suspended.load();
    dataId = Optional.of(marked);
    stored.ifPresent(checkpoint ->
        checkpoint.copy().collections().keySet().forEach(tables::requireConfiguredName));
    stored.ifPresent(checkpoint -> tables.reviewNames(checkpoint.copy().collections().keySet()));
    Set<Namespace> missing =
        stored
            .map(it -> tables.withMissingTables(it.copy().collections().keySet()))
            .orElse(Set.of());
    MissingTables missingTables = new MissingTables(client.name(), "MR-CRATE-TABLE-GONE");
    return stored
        .map(checkpoint -> missingTables.leftOut(missing, checkpoint, ""))
        .map(checkpoint -> checkpoint.marked(marked));
  }

  private MillraceException positionLost() {
    return new MillraceException(
        new Failure.PositionLost(
            "MR-SINK-RESET",
            "the stored resume position does not belong to the data that is now in %s, so documents may be missing. Restore the earlier data, take a new snapshot, or accept missing changes with `millrace position set --now`"
                .formatted(client.name())),
        null);
  }

  @Override
  public boolean keepsCheckpoint() {
    return false;
  }

  @Override
  public Set<Namespace> collections() {
    return tables.collections();
  }

  @Override
  public Map<Namespace, Boolean> areEmpty(Set<Namespace> collections) {
    return await(submit(() -> tables.areEmpty(collections)));
  }

  @Override
  public long mismatches() {
    return lacking.total();
  }

  @Override
  public Map<Namespace, Map<String, Long>> missingValues() {
    return lacking.byField();
  }

  @Override
  public long deadLetters() {
    return deadLetters.count();
  }

  @Override
  public Map<Namespace, List<BsonValue>> rejected() {
    if (onMisfit == OnMisfit.STOP) {
      // With `on_misfit: stop`, retry no dead letters, because another rejection would stop the
      // pipeline. With `on_misfit: text` (below), retrying invalid BSON would stop it too, so only
      // documents that failed with an unknown error are retried.
      return Map.of();
    }
    RetriedDocuments.Pages pages =
        onMisfit == OnMisfit.TEXT ? deadLetters::unexplained : deadLetters.store()::page;
    return await(submit(() -> retries.next(pages, suspended().keySet())));
  }

  @Override
  public boolean keepsDropped() {
    return keepsDropped;
  }

  @Override
  public boolean needsEmptyCollections() {
    return true;
  }

  @Override
  public boolean handlesKeptRows() {
    return true;
  }

  @Override
  public Map<Namespace, String> bookmarks() {
    return suspended.bookmarks();
  }

  @Override
  public void continuesFrom(Checkpoint stored, Set<Namespace> resumed) {
    suspended.continuesFrom(stored, resumed);
  }

  @Override
  public Map<Namespace, String> suspended() {
    return suspended.reasons();
  }

  @Override
  public Parcel newParcel() {
    return new TableParcel(form, json, retries, this::send);
  }

  private Delivery send(List<TableStep> steps, Checkpoint through) {
    String mark =
        dataId.orElseThrow(() ->
            new IllegalStateException("the pipeline was not taken over before the first write"));
    Future<Checkpoint> done = submit(() -> write(steps, through.marked(mark)));
    return () -> await(done);
  }

  private <T> T await(Future<T> done) {
    return WrittenBeside.await(done, client.name(), CrateFailures::closed);
  }

  private <T> Future<T> submit(Callable<T> work) {
    try {
      return writer.submit(work);
    } catch (RejectedExecutionException e) {
      throw CrateFailures.closed(e);
    }
  }

  private Checkpoint write(List<TableStep> steps, Checkpoint through) {
    // Check that no newer leader has taken over. A batch that only records a commit point (a time
    // at which the target is consistent) needs no separate check, because the statement that writes
    // the point includes one.
    boolean isOnlyCommit =
        steps.stream().allMatch(TableStep.Commit.class::isInstance) && suspended().isEmpty();
    if (!steps.isEmpty() && !isOnlyCommit) {
      state.check(through.term());
    }
    batches.write(steps, through);
    return through;
  }

  @Override
  public void close() {
    client.close();
    for (Runnable waiting : writer.shutdownNow()) {
      ((Future<?>) waiting).cancel(false);
    }
  }
}
