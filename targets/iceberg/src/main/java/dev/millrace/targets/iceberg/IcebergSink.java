package dev.millrace.targets.iceberg;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;

import dev.millrace.internal.log.LogContext;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.batch.WrittenBeside;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.ColumnCounts;
import dev.millrace.sink.parts.Commits;
import dev.millrace.sink.parts.Seizing;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.table.TableParcel;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.iceberg.catalog.IcebergFailures;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.writer.LakeWriter;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.TableWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link LakeWriter} on a thread of its own: batches, commits and maintenance take turns.
 */
final class IcebergSink extends TableWriter implements Commits, ColumnCounts, Seizing {
  /** Usually enough to unlock the index, which spares the next start from building another one. */
  private static final Duration CLOSE_WITHIN = Duration.ofSeconds(2);

  private static final Duration STALLED_AFTER = Duration.ofSeconds(10);

  /**
   * After a reconnect, changes have waited already, so the first interval is this many times
   * shorter.
   */
  private static final int SPEEDUP_AFTER_RECONNECT = 10;

  private final IcebergSettings settings;
  private final Lake lake;
  private final LakeWriter writer;
  private final TableParcel.Form form;
  private final JsonBuffer json = new JsonBuffer();
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final Queue<Future<?>> unfinished = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private volatile boolean closed;
  private volatile boolean hasSentBatch;
  private volatile boolean isRecovering;

  /** After an error, the writer's state is undefined until the next fence. */
  private volatile @Nullable MillraceException failure;

  IcebergSink(IcebergSettings settings, SinkContext context, InstantSource clock) {
    super(settings.tables(), context);
    this.settings = settings;
    this.lake = Lake.forWriting(settings.catalog(), context.pipeline(), context.escalation());
    this.writer = new LakeWriter(settings, lake, clock);
    this.form = settings.form();
    this.thread =
        Thread.ofPlatform()
            .daemon()
            .name("millrace-" + context.pipeline() + "-iceberg")
            .start(LogContext.inherited(this::run));
  }

  private void run() {
    try (lake;
        writer) {
      while (!closed) {
        Runnable task =
            tasks.poll(
                Math.max(1_000, settings.lake().commitInterval().toMillis()),
                TimeUnit.MILLISECONDS);
        if (task != null) {
          task.run();
        } else {
          maintain();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      cancelAll();
    }
  }

  private <T> Future<T> submit(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    unfinished.add(result);
    tasks.add(() -> {
      try {
        MillraceException earlier = failure;
        if (earlier != null) {
          throw earlier;
        }
        result.complete(lake.call(work));
      } catch (MillraceException e) {
        failure = e;
        result.completeExceptionally(e);
      } catch (LinkageError e) {
        // A catalog property can name a class whose library is not shipped.
        failure = Failure.fault(e);
        result.completeExceptionally(failure);
      }
      unfinished.removeIf(Future::isDone);
    });
    if (closed) {
      cancelAll();
    }
    return result;
  }

  private static <T> T resultOf(Future<T> result) {
    return WrittenBeside.await(result, "Iceberg", e -> IcebergFailures.closed());
  }

  /** Queues a turn of maintenance. The next batch reports its error. */
  Future<Boolean> maintain() {
    return submit(() -> {
      writer.maintain();
      return true;
    });
  }

  /** Building an index, compacting, and a commit to many tables can each take minutes. */
  private boolean isMakingProgress() {
    return unfinished.stream().anyMatch(it -> !it.isDone())
        && lake.sinceProgress().compareTo(STALLED_AFTER) < 0;
  }

  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    tasks.add(() -> failure = null);
    // Only a reconnect finds a checkpoint of its own term.
    isRecovering = stored.filter(it -> it.term().equals(term)).isPresent();
    return resultOf(submit(() -> writer.fence(term, stored, sweepCheck())));
  }

  @Override
  public Parcel newParcel() {
    return new TableParcel(
        form,
        json,
        (steps, through) -> {
          hasSentBatch = true;
          Future<Checkpoint> written =
              submit(() -> {
                writer.writeBatch(steps, through);
                return through;
              });
          return () -> resultOf(written);
        });
  }

  @Override
  public Checkpoint commit() {
    Checkpoint committed = resultOf(submit(writer::commit));
    isRecovering = false;
    maintain();
    return committed;
  }

  @Override
  public Duration commitInterval() {
    return settings.lake().commitInterval().dividedBy(isRecovering ? SPEEDUP_AFTER_RECONNECT : 1);
  }

  @Override
  public boolean needsCommit() {
    return writer.needsCommit();
  }

  /** The first batch makes the writer compare the tables with the settings. */
  @Override
  public boolean needsParcel() {
    return !hasSentBatch || writer.needsCommit() || failure != null;
  }

  private Set<Namespace> collections() {
    return resultOf(submit(writer::collections));
  }

  @Override
  public Set<Namespace> seize(Set<Namespace> collections, boolean keepsRows) {
    return resultOf(submit(() -> writer.seize(collections, keepsRows)));
  }

  @Override
  protected Bookkeeping<?, ?> books() {
    return writer.books();
  }

  /** Invalid BSON stays invalid until its document changes. */
  @Override
  public Map<Namespace, List<BsonValue>> rejected() {
    return Map.of();
  }

  /** It need not be told of empty collections, because each commit creates their tables. */
  @Override
  public SinkTraits traits() {
    return OF_TABLES.with(KEEPS_CHECKPOINT, MOVES_RENAMED);
  }

  @Override
  public SinkParts parts() {
    return bookkeepingParts()
        .withListing(CollectionListing.of(this::collections))
        .withCommits(this)
        .withColumnCounts(this)
        .withProgressCheck(this::isMakingProgress)
        .withSeizing(this);
  }

  @Override
  public long mismatches() {
    return writer.mismatches();
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    return writer.missingValues();
  }

  private void cancelAll() {
    closed = true;
    unfinished.forEach(it -> it.cancel(false));
  }

  @Override
  protected void disconnect() {
    cancelAll();
    thread.interrupt();
    lake.close();
    try {
      thread.join(CLOSE_WITHIN);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
