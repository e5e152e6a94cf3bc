package dev.millrace.engine.pipeline;

import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.snapshot.SnapshotRules;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.internal.time.ActivityClock;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.owner.Ownership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a pipeline, with a thread for each {@link Stage}. It ends at the first error of any
 * thread, when its work is done, or by {@link #finish}. A restart creates a new {@code Pipeline}.
 */
public final class Pipeline implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);

  private final String name;
  private final Duration stopWithin;
  private final PipelineParts parts;
  private final Thread deliverThread;
  private final Thread saveThread;
  private final List<Thread> readThreads = new ArrayList<>();

  /** Completes with the first error, or empty if the work is done. */
  private final CompletableFuture<Optional<MillraceException>> ended = new CompletableFuture<>();

  private volatile boolean closing;

  /**
   * Whether the delivering thread has ended, and the target has confirmed each batch that it sent.
   * Only then may another thread use the sink. The end of that thread alone does not show this,
   * because the sink can continue a batch on a thread of its own.
   */
  private volatile boolean isSinkIdle;

  /** What follows a run. */
  public enum Ending {
    /** A further attempt, after an error. */
    RESTART,
    /** A stop on request, during which the pipeline keeps its tables. */
    REST,
    /** Nothing, so other pipelines and instances may take over. */
    EXIT
  }

  /** What became of the last batch of a run. */
  enum LastBatch {
    CONFIRMED,
    /** It is unconfirmed, but checks the term in the store. So it cannot follow a stored stop. */
    FENCED_BY_STORE,
    OPEN
  }

  /**
   * @param isRecorded whether the run has recorded its end. If not, the {@link StopWriter} must
   */
  public record Outcome(LastBatch lastBatch, boolean isRecorded) {}

  private Pipeline(PipelinePlan plan, PipelineParts parts, ActivityClock clock) {
    this.name = plan.name();
    this.stopWithin = plan.stopWithin();
    this.parts = parts;
    this.deliverThread = thread("deliver", () -> clock.measure(() -> run(parts.deliverer())));
    this.saveThread = thread("save", parts.saver());
    readThreads.add(thread("read", parts.reader()));
    for (int i = 0; i < parts.snapshotReaders().size(); i++) {
      readThreads.add(thread(i == 0 ? "list" : "copy-" + i, parts.snapshotReaders().get(i)));
    }
  }

  /**
   * Opens the connections. No change is read until {@link #start}.
   *
   * @throws MillraceException if that fails; nothing stays open
   */
  public static Pipeline open(PipelinePlan plan, Attempts attempts, MetricsRecorder metrics) {
    PipelineParts parts = attempts.open(plan, metrics, new SnapshotRules(), System::nanoTime);
    return new Pipeline(plan, parts, metrics.activities);
  }

  /** Starts the threads. The caller must close the pipeline, also if this fails. */
  public void start() {
    readThreads.forEach(Thread::start);
    deliverThread.start();
    saveThread.start();
  }

  public PipelineStart opened() {
    return parts.opened();
  }

  public long queueBytes() {
    return parts.queue().bytes();
  }

  public CopyView copy() {
    return parts.coordinator().view();
  }

  public CompletableFuture<Void> request(CopyRequest request) {
    return wakeForRequest(parts.coordinator().requests().submit(request));
  }

  public CompletableFuture<Void> catchUp() {
    return wakeForRequest(parts.coordinator().requests().catchUp());
  }

  private CompletableFuture<Void> wakeForRequest(CompletableFuture<Void> answer) {
    parts.queue().wake();
    if (closing) {
      parts.coordinator().requests().close();
    }
    return answer;
  }

  /** Waits for the end, and returns the error that caused it, if any. */
  public Optional<MillraceException> awaitEnd() throws InterruptedException {
    try {
      return ended.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // it never completes exceptionally
    }
  }

  /** Makes {@link #awaitEnd} return this error. Thread-safe. */
  public void end(MillraceException why) {
    ended.complete(Optional.of(why));
  }

  private Thread thread(String role, Stage stage) {
    return thread(role, () -> run(stage));
  }

  private Thread thread(String role, Runnable work) {
    Thread thread = new Thread(LogContext.ofPipeline(name, work), "millrace-" + name + "-" + role);
    thread.setDaemon(true);
    return thread;
  }

  private void run(Stage stage) {
    try {
      while (true) {
        switch (stage.step()) {
          case WORKED -> {}
          case IDLE -> stage.awaitWork();
          case DONE -> {
            if (stage == parts.deliverer()) {
              isSinkIdle = true;
              ended.complete(Optional.empty());
            }
            return;
          }
        }
      }
    } catch (MillraceException e) {
      ended.complete(Optional.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (OutOfMemoryError e) {
      ended.complete(Optional.of(Failure.outOfMemory(e)));
    } catch (RuntimeException | Error e) {
      if (!closing) {
        CodedLog.error(LOG, "MR-INTERNAL", "pipeline {}: internal error in Millrace", name, e);
      }
      ended.complete(Optional.of(Failure.fault(e)));
    }
  }

  /**
   * Stops reading, delivers the queued changes, and saves the position, also after an error.
   * Delivery may take three quarters of the time limit and is then interrupted. The caller closes
   * the pipeline afterwards.
   */
  public Outcome finish(Ending ending) {
    boolean orderly = ending != Ending.RESTART;
    closing = true;
    long deadline = System.nanoTime() + stopWithin.toNanos();
    long drainUntil = System.nanoTime() + stopWithin.toNanos() / 4 * 3;
    parts.stopReading();
    boolean drained = join(deliverThread, drainUntil);
    if (!drained) {
      if (LOG.isDebugEnabled()) {
        LOG.debug(
            "pipeline {}: the delivering thread does not stop; it is at {}",
            name,
            List.of(deliverThread.getStackTrace()));
      }
      deliverThread.interrupt();
    }
    parts.saver().drain(orderly);
    boolean saved = join(saveThread, deadline);
    if (!saved) {
      saveThread.interrupt();
    }
    boolean open = parts.deliverer().hasOpenWork() && !endedOnRequest();
    LastBatch lastBatch = lastBatch(drained);
    if (orderly && (!drained || !saved || open)) {
      Warning.of(
              "MR-STOP-UNCONFIRMED",
              "pipeline {}: stopped before the target confirmed all changes; the next start may deliver the last changes again, unless the target stores the resume position itself",
              name)
          .log(Pipeline.class);
    }
    boolean isRecorded = orderly && saved && isSinkIdle && recordEnd(ending, deadline);
    return new Outcome(lastBatch, isRecorded);
  }

  /** After a timeout or a lost connection, the target may still have a batch to apply. */
  private LastBatch lastBatch(boolean drained) {
    boolean hasFailed =
        ended
            .getNow(Optional.empty())
            .filter(why -> why.failure() instanceof Failure.Transient)
            .isPresent();
    if (drained && !hasFailed) {
      return LastBatch.CONFIRMED;
    }
    return opened().store().isWrittenBySink() ? LastBatch.FENCED_BY_STORE : LastBatch.OPEN;
  }

  /**
   * Whether the pipeline ended because a restart was requested. That happens between two batches,
   * so no change will arrive twice and no warning is needed.
   */
  private boolean endedOnRequest() {
    return ended
        .getNow(Optional.empty())
        .filter(why -> why.failure() instanceof Failure.Again)
        .isPresent();
  }

  /**
   * Records the end of the run over its own connections, and returns whether that has succeeded
   * before the deadline. Another thread writes, because the target may be frozen.
   */
  private boolean recordEnd(Ending ending, long deadline) {
    AtomicBoolean isRecorded = new AtomicBoolean();
    Runnable write =
        () -> {
          try {
            if (ending == Ending.REST) {
              opened().ownership().ifPresent(Ownership::keepTables);
            } else {
              opened().store().release(opened().term());
              opened().ownership().ifPresent(Ownership::release);
            }
            isRecorded.set(true);
          } catch (RuntimeException e) {
            LOG.debug("pipeline {}: could not store that it stopped", name, e);
          }
        };
    join(Thread.startVirtualThread(write), deadline);
    return isRecorded.get();
  }

  private static boolean join(Thread thread, long deadline) {
    try {
      long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
      thread.join(millis);
      return !thread.isAlive();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void close() {
    closing = true;
    parts.stopReading();
    parts.saver().drain(false);
    deliverThread.interrupt();
    saveThread.interrupt();
    parts.close();
    readThreads.forEach(Thread::interrupt);
  }
}
