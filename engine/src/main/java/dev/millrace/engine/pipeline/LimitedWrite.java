package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.Sink;
import dev.millrace.targets.SinkContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A write of the {@link StopWriter}, with a thread, connections and a time limit of its own.
 * Closing it closes the connections, so that it cannot write after its time limit.
 */
final class LimitedWrite implements AutoCloseable {
  private final PipelinePlan plan;
  private final ResourceStack connections = new ResourceStack();
  private final CompletableFuture<Optional<String>> error = new CompletableFuture<>();

  private LimitedWrite(PipelinePlan plan) {
    this.plan = plan;
  }

  static LimitedWrite start(PipelinePlan plan, Duration limit, Consumer<LimitedWrite> work) {
    LimitedWrite write = new LimitedWrite(plan);
    String silent =
        "the target or the checkpoint store has not answered for %d s".formatted(limit.toSeconds());
    write.error.completeOnTimeout(Optional.of(silent), limit.toMillis(), TimeUnit.MILLISECONDS);
    Thread.ofPlatform()
        .daemon()
        .name("millrace-" + plan.name() + "-stop")
        .start(LogContext.ofPipeline(plan.name(), () -> write.run(work)));
    return write;
  }

  private void run(Consumer<LimitedWrite> work) {
    try {
      work.accept(this);
      error.complete(Optional.empty());
    } catch (RuntimeException e) {
      Failure why = (e instanceof MillraceException it ? it : Failure.fault(e)).failure();
      error.complete(Optional.of(why.code() + ": " + why.message()));
    }
  }

  CheckpointStore openStore() {
    return connections.keep(plan.store().get());
  }

  /** Opens the sink without the checks of a start, because a stop writes no rows with it. */
  Sink openSink() {
    return connections.keep(plan.sink().unchecked().apply(SinkContext.of(plan.name())));
  }

  /** Waits for the end of the write, and returns why it has failed; empty if it has not. */
  Optional<String> error() {
    return error.join();
  }

  @Override
  public void close() {
    connections.close();
  }
}
