package dev.millrace.health;

import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.health.WatchedPipeline.Moment;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.verify.record.VerifyRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what is stored about one pipeline in memory, so that the verdict has it after a restart and
 * while the pipeline does not run. It also reviews the {@link KeptFindings}. Thread-safe.
 *
 * <p>It reads only for a reason: see {@link #isDue}. So it lets the server of an idle pipeline
 * sleep, and leaves the target of a stopped one alone.
 */
public final class RecordWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RecordWatch.class);

  static final Duration PAUSE = Duration.ofSeconds(3);
  static final Duration PAUSE_WHILE_STOPPED = Duration.ofMinutes(1);
  static final Duration LONGEST_PAUSE_AFTER_ERRORS = Duration.ofHours(1);

  /** The minimum pause after a reading, as a multiple of the time that it took. */
  private static final int PAUSE_FACTOR = 20;

  private final WatchedPipeline pipeline;
  private final RecordReader reader;
  private final KeptFindings kept;
  private final Executor threads;
  private final LongSupplier nanos;

  private @Nullable Known known;
  private boolean isOutdated = true;
  private @Nullable Attempt last;

  /** Completes when the running reading ends; null if none runs. */
  private @Nullable CompletableFuture<Void> running;

  /** A request that has arrived during a reading, which may have read too early for it. */
  private @Nullable CompletableFuture<Void> next;

  /** Records, and the moment at which their reading began. */
  record Known(StoredRecords records, Moment began) {}

  /**
   * @param errors how many readings in a row have failed
   * @param wasQuiet whether the target had stored no change since the reading before
   */
  private record Attempt(
      Moment began, long tookNanos, long endedNanos, int errors, boolean wasQuiet) {}

  RecordWatch(WatchedPipeline pipeline, RecordReader reader, Executor threads, LongSupplier nanos) {
    this.pipeline = pipeline;
    this.reader = reader;
    this.kept = new KeptFindings(reader);
    this.threads = threads;
    this.nanos = nanos;
  }

  /**
   * @param afterError finds out whether a server is down, after a reading of a running pipeline has
   *     failed
   */
  public static RecordWatch of(
      Supervisor pipeline, RecordReader reader, Executor threads, Runnable afterError) {
    return new RecordWatch(
        WatchedPipeline.of(pipeline, afterError), reader, threads, System::nanoTime);
  }

  /** Empty before the first reading, and on a follower. */
  synchronized Optional<Known> known() {
    return Optional.ofNullable(known).filter(any -> !pipeline.now().isElsewhere());
  }

  public VerifyRecord verified() {
    return pipeline.now().isElsewhere() ? VerifyRecord.NONE : kept.findings();
  }

  /** Whether the pipeline runs, and no reading has ended since its start or its last retype. */
  public synchronized boolean isAwaited() {
    Moment now = pipeline.now();
    Attempt before = last;
    boolean hasRetyped = before != null && !before.began().retyped().includes(now.retyped());
    return (isOutdated || hasRetyped) && now.isRunning();
  }

  /** Reads because a start begins: another process or a command may have changed the records. */
  public synchronized CompletableFuture<Void> readForStart() {
    isOutdated = true;
    return read();
  }

  /** Call it before the first reading. */
  public void continueAfter(RecordWatch predecessor) {
    predecessor.kept.unsaved().ifPresent(kept::add);
  }

  /** Adds the result of a comparison, and stores it. */
  public synchronized CompletableFuture<Void> add(VerifyRecord result) {
    kept.add(result);
    return read();
  }

  /** Begins a reading if one is due. The result completes when that one, or a running one, ends. */
  public synchronized CompletableFuture<Void> readIfDue() {
    CompletableFuture<Void> current = running;
    if (current != null) {
      return current;
    }
    return isDue(pipeline.now()) ? read() : CompletableFuture.completedFuture(null);
  }

  /** Reads now, because a command may have changed the records, or a person asks. */
  public synchronized CompletableFuture<Void> read() {
    if (pipeline.now().isElsewhere()) {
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

  private boolean isDue(Moment now) {
    Attempt before = last;
    if (before == null || isAwaited()) {
      return now.isRunning();
    }
    Known read = known;
    Set<Namespace> toStore =
        read == null || !now.isRunning() ? Set.of() : uncounted(read.records()).keySet();
    if (before.errors() == 0 && !kept.stored().collections().keySet().containsAll(toStore)) {
      // A kill must not erase the first sign of such values.
      return true;
    }
    long waited = nanos.getAsLong() - before.endedNanos();
    if (waited < pauseAfter(before)) {
      return false;
    }
    if (!now.isRunning()) {
      // A command on another machine may have removed the position that is said to be in danger.
      return read == null || (now.isShortOfOplog() && waited >= PAUSE_WHILE_STOPPED.toNanos());
    }
    // A reading before a start also serves the run that follows.
    if (now.runs() > before.began().runs() + (before.began().isRunning() ? 0 : 1)) {
      return true;
    }
    // Any change can be the cure. One more reading follows the last, which may not have seen it.
    boolean hasTrouble = !kept.stored().isEmpty() || (read != null && read.records().lacksValues());
    return before.errors() > 0
        ? hasTrouble || read == null || !toStore.isEmpty() || kept.unsaved().isPresent()
        : hasTrouble
            && (now.changes() != before.began().changes()
                || now.postponed() != before.began().postponed()
                || !before.wasQuiet());
  }

  private static long pauseAfter(Attempt before) {
    long afterErrors = PAUSE.toNanos() << Math.min(before.errors(), Integer.SIZE / 2);
    return Math.max(
        Math.min(afterErrors, LONGEST_PAUSE_AFTER_ERRORS.toNanos()),
        before.errors() > 0 ? 0 : PAUSE_FACTOR * before.tookNanos());
  }

  private void attempt(CompletableFuture<Void> shown) {
    Moment began = pipeline.now();
    long beganNanos = nanos.getAsLong();
    boolean hasWorked = false;
    try {
      review(began);
      hasWorked = true;
    } catch (RuntimeException e) {
      // The pipeline reports a server that fails, and so does the health check.
      LOG.debug("cannot read or store the pipeline's records", e);
      pipeline.failed();
    } finally {
      ended(began, beganNanos, hasWorked);
      shown.complete(null);
    }
  }

  private void review(Moment began) {
    RecordReader.Reading reading = reader.read(began.isRunning());
    if (reading.isEmpty()
        && !began.isRunning()
        && !(began.state() instanceof PipelineState.Starting)) {
      // An operator may be restoring the target. A removal leaves the stop in the store.
      return;
    }
    pipeline.found(reading.records(), began);
    VerifyRecord adopted = show(reading, began);
    kept.review(
        adopted,
        reading,
        began.isRunning() ? uncounted(reading.records()) : Map.of(),
        began.retyped());
  }

  private synchronized VerifyRecord show(RecordReader.Reading reading, Moment began) {
    Known before = known;
    known = new Known(reading.records(), began);
    isOutdated = false;
    return kept.adopt(
        reading,
        began.retyped(),
        before != null
            && began.isRunning()
            && before.began().isRunning()
            && before.began().runs() == began.runs());
  }

  /** The missing values of this run that no later start could count. */
  private Map<Namespace, Map<MissingField, Long>> uncounted(StoredRecords records) {
    Map<Namespace, Map<MissingField, Long>> counts = new HashMap<>(pipeline.missingValues());
    counts.keySet().removeIf(records::canCount);
    return counts;
  }

  private synchronized void ended(Moment began, long beganNanos, boolean hasWorked) {
    Attempt before = last;
    isOutdated &= !began.isRunning();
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
