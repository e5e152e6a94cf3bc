package dev.millrace.cli.copy;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Reason;
import dev.millrace.progress.CollectionProgress;
import dev.millrace.progress.ProgressDisplay;
import dev.millrace.progress.ProgressLines;
import dev.millrace.progress.SnapshotRates;
import dev.millrace.progress.Wording;
import dev.millrace.sink.parts.FollowedDefinitions;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for a pipeline. Meanwhile it shows the progress, and limits the time for retries. */
final class CopyWatch implements AutoCloseable {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long DRAW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long LONGEST_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final String OUT_OF_TIME =
      "\nThe copy is incomplete, because this error lasted longer than --retry-for. The same command resumes it.";

  private final Supervisor pipeline;
  private final Optional<Duration> retryFor;
  private final PrintStream err;
  private final ProgressDisplay display;
  private final SnapshotRates rates = new SnapshotRates();
  private final SuspendedTime suspended = new SuspendedTime();

  private Runnable whileBlocked = () -> {};
  private long drawnAt = System.nanoTime();
  private long silentSince = System.nanoTime();

  /**
   * The last seen number of snapshot rows or, if no snapshot remains, of all delivered events. Any
   * change counts as progress, and resets {@code failingSince}.
   */
  private long progress;

  /**
   * Whether only postponed changes of table definitions remain. Delivered rows then do not count as
   * progress.
   */
  private boolean awaitsTables;

  /** Whether the command waits for the answer to a request, and so not for a blocked snapshot. */
  private boolean awaitsAnswer;

  private boolean awaitsDefinitions;

  /** The time of the first error since the last progress, in nanoseconds; null without one. */
  private @Nullable Long failingSince;

  /**
   * @param retryFor how long errors may last without progress; empty to retry for ever
   */
  CopyWatch(Supervisor pipeline, Optional<Duration> retryFor, PrintStream err) {
    this.pipeline = pipeline;
    this.retryFor = retryFor;
    this.err = err;
    this.display = ProgressDisplay.barsOr(new ProgressLines(err::println));
  }

  /** Sets an action that runs regularly while no remaining snapshot can advance. */
  void whileBlocked(Runnable action) {
    whileBlocked = action;
  }

  /** Waits for the answer to a request, and repeats it if the pipeline restarts. */
  <T> T ask(Supplier<CompletableFuture<T>> request) {
    while (true) {
      CompletableFuture<T> answer = request.get();
      Thread asker = Thread.currentThread();
      answer.thenRun(() -> LockSupport.unpark(asker));
      awaitsAnswer = true;
      do {
        pause();
      } while (!answer.isDone());
      awaitsAnswer = false;
      try {
        return answer.join();
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof MillraceException cause)) {
          throw e;
        }
        if (!cause.failure().code().equals("MR-NOT-RUNNING")) {
          throw cause;
        }
      }
    }
  }

  /** Waits until each snapshot is complete, or has been blocked for too long. */
  CopyView awaitSnapshots() {
    return awaitView(this::isSettled);
  }

  /** As {@link #awaitSnapshots}, but does not wait for another pipeline to give up a table. */
  void awaitOwnSnapshots() {
    awaitView(it -> isSettled(it) || lacksOnlyForeignTables(it));
  }

  private static boolean lacksOnlyForeignTables(CopyView view) {
    return view.listed() && isBlocked(view) && isAllDueTo(Reason.Kind.FOREIGN, view);
  }

  private static boolean isAllDueTo(Reason.Kind kind, CopyView view) {
    return unfinished(view).stream().allMatch(it -> it.reason().is(kind));
  }

  private CopyView awaitView(Predicate<CopyView> isFinal) {
    for (; ; pause()) {
      if (isFinal.test(pipeline.copy())) {
        // Wait for the pending changes and check again, because delivering them can suspend a table
        // or require another snapshot.
        CopyView view = ask(() -> pipeline.catchUp().thenApply(done -> pipeline.copy()));
        if (isFinal.test(view)) {
          return view;
        }
      }
    }
  }

  /**
   * Waits until the target has added the columns that it had to postpone. Once this command has
   * exited, no process is left to add them.
   */
  void awaitPostponedChanges() {
    awaitPostponedChanges(() -> {});
  }

  /** Waits for the indexes and views that the target creates in the background. */
  FollowedDefinitions.Report awaitDefinitions() {
    awaitsDefinitions = true;
    try {
      return ask(pipeline::catchUpDefinitions);
    } finally {
      awaitsDefinitions = false;
    }
  }

  /** As {@link #awaitPostponedChanges()}, after the target has looked for fields with new types. */
  void awaitColumnTypes() {
    awaitPostponedChanges(pipeline::reviewTypes);
  }

  /**
   * @param request is repeated after a restart, because the new sink does not know it
   */
  private void awaitPostponedChanges(Runnable request) {
    awaitsTables = true;
    long requestedRun = -1;
    while (true) {
      long run = pipeline.runs();
      if (run != requestedRun && isRunning(run)) {
        request.run();
        requestedRun = run;
      }
      List<Finding> left = pipeline.postponedChanges();
      // Ask afterwards, because a run that has just ended reports no changes.
      if (left.isEmpty() && isRunning(requestedRun)) {
        return;
      }
      if (!left.isEmpty() && left.stream().noneMatch(it -> it.level() == Finding.Level.OK)) {
        noteError();
        if (isOutOfTime()) {
          throw new CommandFailure(
              ExitCode.FAILED, left.getFirst().code(), left.getFirst().message() + OUT_OF_TIME);
        }
      }
      pause();
    }
  }

  private boolean isRunning(long run) {
    return pipeline.state() instanceof PipelineState.Running
        && pipeline.hasOpenRun()
        && pipeline.runs() == run;
  }

  private boolean isSettled(CopyView view) {
    return view.listed()
        && (unfinished(view).isEmpty()
            ? view.commit().consistent()
            : isBlocked(view)
                && (isOutOfTime()
                    || retryFor.filter(suspended::hasReached).isPresent()
                    // Only other settings end such a hold, so waiting would not help.
                    || (retryFor.isPresent() && isAllDueTo(Reason.Kind.PRIVATE_HELD, view))));
  }

  private static List<CopyView.Collection> unfinished(CopyView view) {
    return view.collections().stream()
        .filter(it -> it.status().isPending() || it.suspended())
        .toList();
  }

  /** Whether snapshots remain, and all of them are suspended, paused or unreadable. */
  private static boolean isBlocked(CopyView view) {
    List<CopyView.Collection> left = unfinished(view);
    return !left.isEmpty()
        && left.stream().allMatch(it -> it.suspended() || it.paused() || it.status().isBlocked());
  }

  private boolean isOutOfTime() {
    return failingSince != null
        && retryFor.isPresent()
        && Duration.ofNanos(System.nanoTime() - failingSince).compareTo(retryFor.get()) >= 0;
  }

  /** Sleeps briefly. Throws if the pipeline has ended, or has been failing for too long. */
  private void pause() {
    LockSupport.parkNanos(POLL_NANOS);
    CopyView view = pipeline.copy();
    suspended.note(
        isBlocked(view)
            ? unfinished(view).stream().map(CopyView.Collection::namespace).toList()
            : List.of(),
        System.nanoTime());
    requireNotStopped(pipeline);
    switch (pipeline.state()) {
      case PipelineState.Ended ended ->
          throw new CommandFailure(
              ExitCode.FAILED, CopyCodes.INCOMPLETE, "the copy was stopped before its end");
      case PipelineState.Retrying(Failure failure, Duration pause) -> {
        noteError();
        if (isOutOfTime()) {
          throw new CommandFailure(
              ExitCode.of(failure), failure.code(), failure.message() + OUT_OF_TIME);
        }
      }
      case PipelineState.Running running -> noteProgress(view);
      default -> {}
    }
    if (isBlocked(view)) {
      whileBlocked.run();
    }
    show(view);
  }

  static void requireNotStopped(Supervisor pipeline) {
    if (pipeline.state() instanceof PipelineState.Stopped stopped) {
      throw new MillraceException(stopped.failure(), null);
    }
  }

  private void noteProgress(CopyView view) {
    // While snapshots remain, only their rows count as progress, not streamed changes.
    long now =
        unfinished(view).isEmpty()
            ? pipeline.metrics().events()
            : view.collections().stream().mapToLong(CopyView.Collection::copied).sum();
    if (now != progress && !awaitsTables) {
      progress = now;
      failingSince = null;
    }
    if (isBlocked(view)) {
      noteError();
    }
  }

  private void noteError() {
    if (failingSince == null) {
      failingSince = System.nanoTime();
    }
  }

  private void show(CopyView view) {
    long now = System.nanoTime();
    if (now - drawnAt < DRAW_NANOS) {
      return;
    }
    drawnAt = now;
    List<CollectionProgress> snapshots =
        isBlocked(view) ? List.of() : rates.at(Map.of(pipeline.name(), view), now);
    display.show(snapshots, now);
    if (!snapshots.isEmpty()) {
      silentSince = now;
    } else if (now - silentSince >= LONGEST_SILENCE_NANOS) {
      silentSince = now;
      err.println(activity(view));
    }
  }

  private String activity(CopyView view) {
    if (!(pipeline.state() instanceof PipelineState.Running)) {
      return "waiting for the source or the target to answer";
    }
    if (awaitsDefinitions) {
      return "waiting for the target to build its indexes";
    }
    List<Finding> postponed = pipeline.postponedChanges();
    if (awaitsTables && !postponed.isEmpty()) {
      return postponed.getFirst().message();
    }
    return view.waitingFor().isEmpty() || (awaitsAnswer && isBlocked(view))
        ? "applying changes: %s so far, %s behind the source"
            .formatted(
                Wording.number(pipeline.metrics().events()),
                Wording.time(Math.max(0, pipeline.metrics().streamLagSeconds())))
        : "waiting for " + view.waitingFor();
  }

  @Override
  public void close() {
    display.close();
  }
}
