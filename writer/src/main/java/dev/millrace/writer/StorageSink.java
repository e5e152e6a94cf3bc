package dev.millrace.writer;

import static dev.millrace.sink.SinkTraits.Flag.NEEDS_EMPTY_COLLECTIONS;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.internal.log.LogContext;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.Owners;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.ColumnCounts;
import dev.millrace.sink.parts.ProgressCheck;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.table.MissingTables;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableParcel;
import dev.millrace.table.TableStep;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.TargetParts.PositionKeeper;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.GuardedOwners;
import dev.millrace.writer.batch.TableWriter;
import dev.millrace.writer.batch.WritingThread;
import dev.millrace.writer.internal.ThreadBoundOwners;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableStorage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Writes each collection to a table of a {@link TableStorage}, with one row for each document.
 *
 * <p>There are no transactions. The resume position is stored elsewhere, and changes are repeated
 * after a crash. That is harmless: each row has a {@linkplain dev.millrace.table.RowVersion
 * version}, and no write replaces or deletes a row with a newer version.
 *
 * <p>A former leader notices a takeover only at the start of its next batch.
 *
 * <p>A delayed write from a broken connection or a former leader can restore a deleted row. Soft
 * deletes prevent this: the row then stays, with the version of the delete. A storage can also
 * prevent it, by making the requests of earlier connections fail: see {@link
 * TableStorage#takeOver}.
 */
final class StorageSink extends TableWriter implements ColumnCounts {
  private final TableStorage storage;
  private final TableOptions options;

  /** The settings for converting documents to rows. */
  private final TableParcel.Form form;

  private final SinkTraits traits;
  private final ProgressCheck progressCheck;
  private final WritingThread thread;
  private final GuardedOwners owning;
  private final RetriedDocuments retries = new RetriedDocuments();
  private final JsonBuffer json = new JsonBuffer();
  private final StorageCalls calls;
  private final StorageTables tables;

  /**
   * The random id that the target stores for this pipeline's data. Each checkpoint has it too, in
   * its field {@code mark}, so that a starting pipeline notices if the target was replaced. Empty
   * before {@link #fence}.
   */
  private Optional<String> dataId = Optional.empty();

  StorageSink(
      TableStorage storage,
      TableOptions options,
      TableParcel.Form form,
      SinkContext context,
      @Nullable PositionKeeper positions) {
    super(options, context);
    this.storage = storage;
    this.options = options;
    this.form = form;

    this.traits =
        OF_TABLES.with(NEEDS_EMPTY_COLLECTIONS).withBatchInterval(storage.batchInterval());
    this.calls = new StorageCalls(storage, context.escalation());
    this.tables = new StorageTables(calls, options, context.pipeline(), positions);
    this.progressCheck = storage.progressCheck().orElse(tables::hasProgressed);
    this.thread =
        new WritingThread(
            LogContext.singleThread("millrace-" + context.pipeline() + "-tables"),
            storage.name(),
            calls::closedError);
    this.owning =
        new GuardedOwners(
            new ThreadBoundOwners(tables.ownerStore(), thread),
            this::filledTables,
            /* isReadableBeforeFence= */ true);
  }

  @Override
  protected Bookkeeping<?, ?> books() {
    return tables.books();
  }

  private Map<Namespace, FilledTable> filledTables(
      Set<Namespace> sources, boolean includesRecorded) {
    return thread.call(() -> tables.existingRows().filledTables(sources, includesRecorded));
  }

  /**
   * Takes the pipeline over from former leaders, and returns the checkpoint to resume from.
   * Collections whose tables are missing get a new snapshot.
   */
  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    String id = thread.call(() -> takeOver(term, stored.map(Checkpoint::mark).orElse("")));
    Owners owners = thread.call(() -> load(stored));
    dataId = Optional.of(id);
    // review() returns the collections whose tables are missing, and leftOut() marks their
    // snapshots as pending in the checkpoint.
    return stored.map(checkpoint ->
        new MissingTables(storage.name(), calls.errorCode("TABLE-GONE"))
            .leftOut(
                thread.call(() ->
                    tables.catalog().review(checkpoint.copy().collections().keySet(), owners)),
                checkpoint,
                "")
            .marked(id));
  }

  /** Checks that the target has the expected data id, stores the term, and returns the data id. */
  private String takeOver(Term term, String expectedId) {
    if (!expectedId.isEmpty() && !tables.records().dataId().equals(Optional.of(expectedId))) {
      throw new MillraceException(
          new Failure.PositionLost(
              "MR-SINK-RESET",
              "the stored resume position does not belong to the data that is now in %s, so documents may be missing. Restore the earlier data, take a new snapshot, or accept missing changes with `millrace position set --now`"
                  .formatted(storage.name())),
          null);
    }
    String id = tables.records().takeOver(term);
    storage.takeOver(() -> tables.records().requireTerm(term));
    return id;
  }

  private Owners load(Optional<Checkpoint> stored) {
    tables.settleFormat();
    Owners owners = Owners.read(tables.ownerStore(), stored);
    tables.load(owners);
    return owners;
  }

  @Override
  public SinkTraits traits() {
    return traits;
  }

  @Override
  public SinkParts parts() {
    return bookkeepingParts()
        .withListing(CollectionListing.of(this::collections))
        .withEmptinessCheck(this::areEmpty)
        .withColumnCounts(this)
        .withTableTimes(tables.times::shares)
        .withProgressCheck(progressCheck)
        .withOwning(owning);
  }

  private Set<Namespace> collections() {
    return thread.call(tables::collections);
  }

  private Map<Namespace, Boolean> areEmpty(Set<Namespace> collections) {
    return thread.call(() -> tables.catalog().areEmpty(collections));
  }

  @Override
  public long mismatches() {
    return tables.missingValues().total();
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    return tables.missingValues().byField();
  }

  /**
   * Returns the ids of the dead letters to retry next. Returns none with the setting {@code
   * on_misfit: stop}, under which a rejected document stops the pipeline: a failed retry would stop
   * it too.
   */
  @Override
  public Map<Namespace, List<BsonValue>> rejected() {
    return options.misfits() == MisfitPolicy.STOP
        ? Map.of()
        : thread.call(
            () -> retries.next(tables.records().deadLetters()::page, suspended().keySet()));
  }

  /** Returns an empty batch, which the engine fills and then sends. */
  @Override
  public Parcel newParcel() {
    return new TableParcel(form, json, retries, this::send);
  }

  @Override
  public boolean needsParcel() {
    return false;
  }

  /**
   * Starts writing a batch in the background. The returned {@code Delivery} waits for the write.
   */
  private Delivery send(List<TableStep> steps, Checkpoint checkpoint) {
    Checkpoint withDataId =
        checkpoint.marked(
            dataId.orElseThrow(() ->
                new IllegalStateException(
                    "the pipeline was not taken over before the first write")));
    return thread.start(() -> {
      // sweepCheck() must agree before the rows that a snapshot did not find are deleted.
      tables.writeBatch(steps, withDataId, sweepCheck(), owning.guard());
      return withDataId;
    })
        ::get;
  }

  @Override
  protected void disconnect() {
    calls.refuseFurtherCalls();
    thread.close();
    storage.close();
  }
}
