package dev.millrace.http;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Notes what is to be reloaded or restarted. */
public final class FakeReload implements Reload {
  public final List<Optional<String>> reloads = new CopyOnWriteArrayList<>();
  public final List<String> restarts = new CopyOnWriteArrayList<>();

  @Override
  public CompletableFuture<String> reload(Optional<String> pipeline) {
    reloads.add(pipeline);
    return CompletableFuture.completedFuture("the configuration holds: " + pipeline);
  }

  @Override
  public CompletableFuture<String> restart(String pipeline) {
    restarts.add(pipeline);
    return CompletableFuture.completedFuture("restarted " + pipeline);
  }

  @Override
  public CompletableFuture<String> stop(String pipeline) {
    return CompletableFuture.completedFuture("stopped " + pipeline);
  }

  @Override
  public CompletableFuture<String> start(String pipeline, boolean overwrites) {
    return CompletableFuture.completedFuture((overwrites ? "overwrote " : "started ") + pipeline);
  }
}
