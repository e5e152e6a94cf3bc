package dev.millrace.cli.cutover;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.targets.Cutover;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Waits until the target has all changes. Runs the pipeline meanwhile if no instance does. */
final class LastChanges implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(300);

  /** How long to wait while the pipeline retries dead letters and suspended collections. */
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

  private final Wiring wiring;
  private final PipelineConfig pipeline;
  private final CheckpointStore store;
  private final Cutover cutover;
  private final SourceWrites writes;
  private final Consumer<String> progress;
  private @Nullable Supervisor localPipeline;

  LastChanges(
      Wiring wiring,
      PipelineConfig pipeline,
      CheckpointStore store,
      Cutover cutover,
      SourceWrites writes,
      Consumer<String> progress) {
    this.wiring = wiring;
    this.pipeline = pipeline;
    this.store = store;
    this.cutover = cutover;
    this.writes = writes;
    this.progress = progress;
  }

  /**
   * @param requireNoWrites throws if the source was written to
   * @throws CommandFailure if the time is over, or if dead letters or suspensions stay
   */
  void await(Duration timeout, Runnable requireNoWrites) {
    long begun = System.nanoTime();
    String shown = "";
    while (true) {
      Stored stored = store.read().orElseThrow(CutoverSteps::neverRan);
      if (localPipeline == null
          && !new PipelineOwners(wiring.http()).isActive(stored, pipeline.name())) {
        start();
        continue;
      }
      stored.checkpoint().ifPresent(LastChanges::refuseHolds);
      List<String> gaps = cutover.gaps();
      Optional<String> lag =
          lag(stored.checkpoint().orElseThrow(CutoverSteps::neverRan))
              .or(() -> gaps.stream().findFirst());
      if (lag.isEmpty()) {
        return;
      }
      requireNoWrites.run();
      Duration waited = Duration.ofNanos(System.nanoTime() - begun);
      boolean hasTimedOut = waited.compareTo(timeout) >= 0;
      if (!gaps.isEmpty() && (hasTimedOut || waited.compareTo(RETRY_TIMEOUT) >= 0)) {
        throw CutoverSteps.failure(CutoverCodes.INCOMPLETE, "the target lacks documents", gaps);
      }
      if (hasTimedOut) {
        throw CutoverSteps.failure(
            CutoverCodes.BEHIND, "the target has not caught up in time", List.of(lag.get()));
      }
      if (!shown.equals(lag.get())) {
        shown = lag.get();
        progress.accept(shown);
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /**
   * Describes pending changes that no instance is delivering. A dry run reports them, because it
   * cannot know whether the target will accept them.
   */
  Optional<String> undelivered() {
    Stored stored = store.read().orElseThrow(CutoverSteps::neverRan);
    if (new PipelineOwners(wiring.http()).isDelivering(stored, pipeline.name())) {
      return Optional.empty();
    }
    return lag(stored.checkpoint().orElseThrow(CutoverSteps::neverRan))
        .map(
            "no instance reports that it delivers the last changes (%s). Start the pipeline, or see `millrace status`"
                ::formatted);
  }

  /**
   * Runs the pipeline in this process. This also completes the drops and renames that a killed
   * process has left unfinished.
   */
  private void start() {
    progress.accept("no instance reports that it runs the pipeline, so this command runs it");
    Supervisor started =
        new Supervisor(
            wiring.plan(pipeline),
            new SoloLeadership(),
            new CheckpointStore.Owner(UUID.randomUUID().toString(), ""));
    localPipeline = started;
    started.start();
    started.begun().join();
  }

  /** Only other settings end a hold, and the applications are stopped while this command waits. */
  private static void refuseHolds(Checkpoint checkpoint) {
    List<String> holds =
        checkpoint.copy().collections().values().stream()
            .map(CollectionCopy::reason)
            .filter(it -> it.is(Reason.Kind.PRIVATE_HELD))
            .map(Reason::toString)
            .toList();
    if (!holds.isEmpty()) {
      throw CutoverSteps.failure(CutoverCodes.INCOMPLETE, "the target lacks documents", holds);
    }
  }

  private Optional<String> lag(Checkpoint checkpoint) {
    Supervisor running = localPipeline;
    switch (running == null ? null : running.state()) {
      // An instance that this command cannot reach has taken over the pipeline. That is no error,
      // because that instance now delivers the changes.
      case PipelineState.Stopped(Failure.Fenced fenced) -> {}
      case PipelineState.Stopped(Failure failure) -> throw new MillraceException(failure, null);
      case PipelineState.Retrying retrying -> {
        return Optional.of("the pipeline tries again after " + retrying.failure().code());
      }
      case PipelineState.Starting starting -> {
        return Optional.of("the pipeline is starting");
      }
      case null, default -> {}
    }
    if (checkpoint.copy().isAnyPending()) {
      return Optional.of(
          checkpoint.copy().collections().entrySet().stream()
              .filter(it -> it.getValue().isPending())
              .map(it -> it.getKey().toString())
              .collect(Collectors.joining(", ", "snapshots are not complete: ", "")));
    }
    // Wait for these collections, or the comparison would mistake their differences for changes
    // that are not delivered yet.
    List<Namespace> unfinished = cutover.unfinished();
    if (!unfinished.isEmpty()) {
      return Optional.of(
          "the pipeline is still dropping, renaming or deleting old documents of "
              + unfinished.getFirst());
    }
    return writes.since(checkpoint) instanceof SourceWrites.Result.Some(String what)
        ? Optional.of("not delivered yet: " + what)
        : Optional.empty();
  }

  @Override
  public void close() {
    if (localPipeline != null) {
      localPipeline.close();
    }
  }
}
