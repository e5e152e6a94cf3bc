package dev.millrace.http;

import dev.millrace.api.ApiMessage;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Answers requests that wait for a pipeline or a target, without holding a thread. Proxies end
 * requests that take long, so a slow change gets 202 and an id, with which the caller waits again.
 * Thread-safe.
 */
final class SlowRequests {
  /** Limits the stored results, because a client may never fetch its result. */
  static final int MAX_KEPT = 64;

  private final Duration timeout;
  private final LinkedHashMap<String, CompletableFuture<Object>> kept = new LinkedHashMap<>();

  SlowRequests(Duration timeout) {
    this.timeout = timeout;
  }

  void addTo(RoutesConfig routes) {
    routes.post("/api/requests/{id}/wait", this::waitAgain);
  }

  /**
   * Starts the work, which continues whether or not the caller waits for it.
   *
   * @param work ends with a {@link ApiResponse}, or with a value to send as JSON
   */
  void answer(Context context, Supplier<? extends CompletableFuture<?>> work) {
    Disclosure shown = Disclosure.of(context);
    context.future(() -> waitFor(context, UUID.randomUUID().toString(), start(work, shown)));
  }

  private static CompletableFuture<Object> start(
      Supplier<? extends CompletableFuture<?>> work, Disclosure shown) {
    try {
      return work.get()
          .<Object>thenApply(result -> result)
          .exceptionally(e -> ApiResponse.of(e).as(shown));
    } catch (RuntimeException e) {
      return CompletableFuture.completedFuture(ApiResponse.of(e).as(shown));
    }
  }

  private void waitAgain(Context context) {
    String id = context.pathParam("id");
    find(id)
        .ifPresentOrElse(
            work -> context.future(() -> waitFor(context, id, work)),
            () -> Json.answer(context, ApiResponse.unknownRequest()));
  }

  private CompletableFuture<Void> waitFor(
      Context context, String id, CompletableFuture<Object> work) {
    return work.thenApply(Optional::of)
        .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenAccept(result -> {
          if (result.isEmpty()) {
            answerUnfinished(context, id, work);
          } else if (result.get() instanceof ApiResponse answer) {
            Json.answer(context, answer);
          } else {
            Json.answer(context, result.get());
          }
        });
  }

  private void answerUnfinished(Context context, String id, CompletableFuture<Object> work) {
    if (!context.method().equals(HandlerType.POST)) {
      // Do not keep the result of a GET. Anyone can send these without a token, and could push the
      // results of POST requests out of the limited store.
      Json.answer(context, ApiResponse.targetHasNotAnswered());
      return;
    }
    keep(id, work);
    ApiResponse accepted = ApiResponse.accepted();
    Json.answer(context.status(accepted.status()), new ApiMessage("", accepted.message(), id));
  }

  private synchronized void keep(String id, CompletableFuture<Object> work) {
    kept.putLast(id, work);
    if (kept.size() > MAX_KEPT) {
      kept.pollFirstEntry();
    }
  }

  private synchronized Optional<CompletableFuture<Object>> find(String id) {
    return Optional.ofNullable(kept.get(id));
  }
}
