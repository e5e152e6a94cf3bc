package dev.millrace.engine.internal.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.stop.StoredStop;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.owner.internal.OwningSink;
import dev.millrace.owner.internal.Writer;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.CheckedOpener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Writes a stop on request to the checkpoint store and to the owners of the tables, or removes it
 * from both. It uses connections of its own, and leaves none open.
 */
record StopWriter(PipelinePlan plan, boolean mayHaveOwners) {
  /** An operator waits for the answer, and the target may be frozen. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

  private static final int MAX_ATTEMPTS = 5;

  /** Returns why the stop is not stored; empty if it is. */
  Optional<String> store(StoredStop stop, Lead lead) {
    return attempt(connections -> {
      CheckpointStore store = connections.keep(plan.store().get());
      if (!(store instanceof StoredStop.Keeper)) {
        throw Failure.fatal(
            "MR-STOP-REFUSED", "the checkpoint store of this target cannot keep a stop");
      }
      lead.confirm();
      Optional<Stored> before = store.read();
      if (before.flatMap(StoredStop::in).isEmpty()) {
        store.begin(stop.asOwner());
      }
      // Without a checkpoint, a record of this name belongs to a pipeline of another source.
      if (before.flatMap(Stored::checkpoint).isPresent()) {
        changeWriter(connections, Writer::stoppedOnRequest);
      }
      // A leader that was elected meanwhile may have started before the stop was stored.
      lead.confirm();
    });
  }

  /** Returns why the stop could not be removed; empty if it was. */
  Optional<String> lift() {
    return attempt(connections -> {
      CheckpointStore store = connections.keep(plan.store().get());
      // Without a state, the target may have been deleted, and a sink could create it again.
      if (store.read().isPresent()) {
        changeWriter(connections, it -> it.isStoppedOnRequest() ? it.stopped() : it);
      }
      StoredStop.lift(store);
    });
  }

  private void changeWriter(ResourceStack connections, UnaryOperator<Writer> change) {
    if (!mayHaveOwners) {
      return;
    }
    Sink sink =
        connections.keep(
            (plan.sink() instanceof CheckedOpener it ? it.unchecked() : plan.sink()).get());
    if (sink instanceof OwningSink owning) {
      owning
          .owners()
          .ifPresent(owners ->
              owners.read().writers().stream()
                  .filter(it -> it.pipeline().equals(owners.pipeline()))
                  .forEach(it -> owners.amend(it.run(), change.apply(it))));
    }
  }

  /** Closing the connections after the time limit keeps the work from writing later. */
  private Optional<String> attempt(Consumer<ResourceStack> work) {
    CompletableFuture<Optional<String>> error = new CompletableFuture<>();
    try (ResourceStack connections = new ResourceStack()) {
      Runnable write =
          () -> {
            try {
              repeating(() -> work.accept(connections));
              error.complete(Optional.empty());
            } catch (RuntimeException e) {
              Failure why = (e instanceof MillraceException it ? it : Failure.fault(e)).failure();
              error.complete(Optional.of(why.code() + ": " + why.message()));
            }
          };
      Thread.ofPlatform()
          .daemon()
          .name("millrace-" + plan.name() + "-stop")
          .start(LogContext.ofPipeline(plan.name(), write));
      String silent =
          "the target or the checkpoint store has not answered for %d s"
              .formatted(LONGEST_WAIT.toSeconds());
      return error
          .completeOnTimeout(Optional.of(silent), LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }

  /**
   * A server needs a few seconds to end the session of an interrupted batch, which holds locks
   * until then.
   */
  private static void repeating(Runnable work) {
    for (int attempt = 1; ; attempt++) {
      try {
        work.run();
        return;
      } catch (MillraceException e) {
        if (attempt == MAX_ATTEMPTS || !(e.failure() instanceof Failure.Transient)) {
          throw e;
        }
      }
    }
  }
}
