package dev.millrace.health;

import dev.millrace.engine.PipelineState;
import dev.millrace.engine.Supervisor;
import dev.millrace.model.Checkpoint;
import dev.millrace.verify.RowId;
import dev.millrace.verify.record.VerifyRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what is stored about one pipeline in memory, so that the verdict has it after a restart and
 * while the pipeline does not run. It also stores what {@code verify} has found. Thread-safe.
 *
 * <p>It has no timer, and reads only for a reason: see {@link #isDue}. So it lets the server of an
 * idle pipeline sleep, and leaves the target of a stopped one alone.
 */
public final class RecordWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RecordWatch.class);

  static final Duration PAUSE = Duration.ofSeconds(3);
  static final Duration PAUSE_WHILE_STOPPED = Duration.ofMinutes(1);
  static final Duration LONGEST_PAUSE_AFTER_ERRORS = Duration.ofHours(1);

  /** The minimum pause after a reading, as a multiple of the time that it took. */
  private static final int PAUSE_FACTOR = 20;

  private final Supplier<PipelineMoment> pipeline;
  private final RecordReader reader;
  private final Executor threads;
  private final LongSupplier nanos;
  private final Listener listener;

  private @Nullable Known known;
  private VerifyRecord verified = VerifyRecord.NONE;

  /** Whether {@link #verified} is newer than the stored record. */
  private boolean isUnsaved;

  private @Nullable Attempt last;

  /** Completes when the running reading ends; null if none runs. */
  private @Nullable CompletableFuture<Void> running;

  /** A request that has arrived during a reading, which may have read too early for it. */
  private @Nullable CompletableFuture<Void> next;

  /** Runs on the reading thread. */
  interface Listener {
    void found(StoredRecords records, PipelineMoment began);

    void failed();
  }

  /** Records, and the moment at which their reading began. */
  record Known(StoredRecords records, PipelineMoment began) {}

  /**
   * @param errors how many readings in a row have failed
   * @param wasQuiet whether the target had stored no change since the reading before
   */
  private record Attempt(
      PipelineMoment began, long tookNanos, long endedNanos, int errors, boolean wasQuiet) {}

  RecordWatch(
      Supplier<PipelineMoment> pipeline,
      RecordReader reader,
      Executor threads,
      LongSupplier nanos,
      Listener listener) {
    this.pipeline = pipeline;
    this.reader = reader;
    this.threads = threads;
    this.nanos = nanos;
    this.listener = listener;
  }

  /**
   * @param afterError finds out whether a server is down, after a reading of a running pipeline has
   *     failed
   */
  public static RecordWatch of(
      Supervisor pipeline, RecordReader reader, Executor threads, Runnable afterError) {
    Listener listener =
        new Listener() {
          @Override
          public void found(StoredRecords records, PipelineMoment began) {
            if (!began.isRunning() && began.runs() == pipeline.runs()) {
              pipeline.foundInStore(records.checkpoint().map(Checkpoint::position));
            }
          }

          @Override
          public void failed() {
            if (PipelineMoment.of(pipeline).isRunning()) {
              afterError.run();
            }
          }
        };
    return new RecordWatch(
        () -> PipelineMoment.of(pipeline), reader, threads, System::nanoTime, listener);
  }

  /** Empty before the first reading, and on a follower. */
  synchronized Optional<Known> known() {
    return Optional.ofNullable(known).filter(any -> !pipeline.get().isElsewhere());
  }

  public synchronized VerifyRecord verified() {
    return pipeline.get().isElsewhere() ? VerifyRecord.NONE : verified;
  }

  /** Whether the pipeline runs, but its records have not been read since it took its term. */
  public synchronized boolean isAwaited() {
    PipelineMoment now = pipeline.get();
    Known read = known;
    Attempt before = last;
    return now.isRunning()
        && (read == null || !read.began().state().equals(now.state()))
        && (before == null || !before.began().state().equals(now.state()));
  }

  /** Adds the result of a comparison, and stores it. */
  public synchronized CompletableFuture<Void> add(VerifyRecord result) {
    verified = verified.then(result);
    isUnsaved = true;
    return read();
  }

  /** Reads if that is due. The result completes when no reading is left to wait for. */
  public synchronized CompletableFuture<Void> readIfDue() {
    CompletableFuture<Void> current = running;
    if (current != null) {
      return current;
    }
    return isDue(pipeline.get()) ? read() : CompletableFuture.completedFuture(null);
  }

  /** Reads now, because a command may have changed the records, or a person asks. */
  public synchronized CompletableFuture<Void> read() {
    if (pipeline.get().isElsewhere()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> shown = next == null ? new CompletableFuture<>() : next;
    next = running == null ? null : shown;
    if (running == null) {
      running = shown;
      threads.execute(() -> attempt(shown));
    }
    return shown;
  }

  private boolean isDue(PipelineMoment now) {
    Attempt before = last;
    if (before == null || isAwaited()) {
      return !(now.state() instanceof PipelineState.Starting);
    }
    long waited = nanos.getAsLong() - before.endedNanos();
    if (waited < pauseAfter(before)) {
      return false;
    }
    if (!now.isRunning()) {
      // A command on another machine may have removed the position that is said to be in danger.
      return known == null || (now.isShortOfOplog() && waited >= PAUSE_WHILE_STOPPED.toNanos());
    }
    if (before.errors() > 0 || now.runs() != before.began().runs()) {
      return true;
    }
    // Any change can be the cure. One more reading follows the last, which may not have seen it.
    boolean hasTrouble = !verified.isEmpty() || (known != null && known.records().lacksValues());
    return hasTrouble && (now.changes() != before.began().changes() || !before.wasQuiet());
  }

  private static long pauseAfter(Attempt before) {
    long afterErrors = PAUSE.toNanos() << Math.min(before.errors(), Integer.SIZE / 2);
    return Math.max(
        Math.min(afterErrors, LONGEST_PAUSE_AFTER_ERRORS.toNanos()),
        before.errors() > 0 ? 0 : PAUSE_FACTOR * before.tookNanos());
  }

  private void attempt(CompletableFuture<Void> shown) {
    PipelineMoment began = pipeline.get();
    long beganNanos = nanos.getAsLong();
    boolean hasWorked = false;
    try {
      review(began);
      hasWorked = true;
    } catch (RuntimeException e) {
      // The pipeline reports a server that fails, and so does the health check.
      LOG.debug("cannot read or store the pipeline's records", e);
      listener.failed();
    } finally {
      ended(began, beganNanos, hasWorked);
      shown.complete(null);
    }
  }

  private void review(PipelineMoment began) {
    RecordReader.Reading reading = reader.read(began.isRunning());
    listener.found(reading.records(), began);
    VerifyRecord before = show(reading, began);
    // Store new findings first, because the recheck also needs the source.
    saveIfChanged(reading.verified(), before);
    Map<RowId, BsonValue> noted = before.notedRows();
    VerifyRecord after = noted.isEmpty() ? before : before.without(reader.resolved(noted));
    saveIfChanged(before, after);
    synchronized (this) {
      // A comparison that has ended meanwhile knows better, and has asked for the next reading.
      if (verified.equals(before)) {
        verified = after;
        isUnsaved &= !reading.canKeepVerified();
      }
    }
  }

  private void saveIfChanged(VerifyRecord stored, VerifyRecord now) {
    if (!now.equals(stored)) {
      reader.save(now);
    }
  }

  private synchronized VerifyRecord show(RecordReader.Reading reading, PipelineMoment began) {
    StoredRecords records = reading.records();
    known = new Known(records, began);
    VerifyRecord found = isUnsaved ? verified : reading.verified();
    verified =
        records
            .checkpoint()
            .map(it -> found.after(it.copy()).withoutCounted(records.missingValues()))
            .orElse(VerifyRecord.NONE);
    return verified;
  }

  private synchronized void ended(PipelineMoment began, long beganNanos, boolean hasWorked) {
    Attempt before = last;
    long now = nanos.getAsLong();
    last =
        new Attempt(
            began,
            now - beganNanos,
            now,
            hasWorked ? 0 : 1 + (before == null ? 0 : before.errors()),
            before != null && before.began().changes() == began.changes());
    CompletableFuture<Void> asked = next;
    running = asked;
    next = null;
    if (asked != null) {
      threads.execute(() -> attempt(asked));
    }
  }
}
