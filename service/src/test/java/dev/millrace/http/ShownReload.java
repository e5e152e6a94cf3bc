package dev.millrace.http;

import dev.millrace.engine.PipelineState;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Stops and starts a {@link ShownPipeline}, with the outcome that a test sets. */
final class ShownReload implements Reload {
  final List<String> restarts = new CopyOnWriteArrayList<>();
  volatile Optional<String> storeError = Optional.empty();
  volatile PipelineState afterStart = new PipelineState.Running(new Term(2));
  private final ShownPipeline shown;

  ShownReload(ShownPipeline shown) {
    this.shown = shown;
  }

  @Override
  public CompletableFuture<String> reload(Optional<String> pipeline) {
    throw new UnsupportedOperationException("the page has no button for it");
  }

  @Override
  public CompletableFuture<String> restart(String pipeline) {
    restarts.add(pipeline);
    return start(pipeline, false).thenApply(answer -> "re" + answer);
  }

  @Override
  public CompletableFuture<String> stop(String pipeline) {
    shown.stop = Optional.of(new RequestedStop(Instant.now(), storeError));
    shown.state = new PipelineState.Ended();
    return CompletableFuture.completedFuture("stopped " + pipeline);
  }

  @Override
  public CompletableFuture<String> start(String pipeline, boolean overwrites) {
    shown.stop = Optional.empty();
    shown.state = afterStart;
    return afterStart instanceof PipelineState.Stopped it
        ? CompletableFuture.failedFuture(new MillraceException(it.failure(), null))
        : CompletableFuture.completedFuture("started " + pipeline);
  }
}
