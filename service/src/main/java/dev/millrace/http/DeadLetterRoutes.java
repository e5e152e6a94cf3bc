package dev.millrace.http;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterReplay;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.CopyRequest;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The routes for dead letters. Queries of the target run on a small separate thread pool, so that a
 * hanging target blocks no other route. Each request opens and closes the dead letter store.
 */
final class DeadLetterRoutes implements AutoCloseable {
  private static final int NOT_FOUND = 404;
  private static final int DEFAULT_LIMIT = 100;
  private static final int THREADS = 2;
  private static final Set<String> KEYS = Set.of("collection", "id", "all", "after", "limit");

  private final List<PipelineHandle> pipelines;
  private final SlowRequests requests;
  private final DocumentGuard guard;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          THREADS, Thread.ofPlatform().daemon().name("millrace-letters-", 1).factory());

  DeadLetterRoutes(List<PipelineHandle> pipelines, SlowRequests requests, DocumentGuard guard) {
    this.guard = guard;
    this.pipelines = pipelines;
    this.requests = requests;
  }

  void addTo(RoutesConfig routes) {
    String all = "/api/pipelines/{name}/deadletters";
    routes.get(all, context -> onPipeline(context, this::list));
    routes.get(all + "/document", context -> onPipeline(context, this::document));
    routes.post(all + "/replay", context -> onPipeline(context, this::replay));
    routes.post(all + "/discard", context -> onPipeline(context, this::discard));
  }

  private CompletableFuture<Object> list(Context context, PipelineHandle pipeline) {
    DeadLetterRequest request =
        DeadLetterRequest.ofQuery(context, pipeline.config(), DEFAULT_LIMIT);
    if ("newest".equals(context.queryParam("order"))) {
      // Omit the total. The web page polls this route, and a target that keeps dead letters as
      // messages must read them all to count them.
      return withStore(pipeline, store -> DeadLetterViews.newest(store.newest(request.limit())));
    }
    return withStore(
        pipeline,
        store -> {
          long count = store.count(request.filter());
          List<DeadLetter> letters = store.page(request.filter(), request.after(), request.limit());
          boolean isEnd = letters.size() < request.limit();
          return DeadLetterViews.page(
              count, letters, isEnd ? Optional.empty() : Optional.of(letters.getLast().address()));
        });
  }

  /** Returns one dead letter, with its document if the target stores that. */
  private CompletableFuture<Object> document(Context context, PipelineHandle pipeline) {
    Optional<ApiResponse> refusal = guard.refusal(context);
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(refusal.get());
    }
    DeadLetterFilter filter =
        DeadLetterRequest.ofQuery(context, pipeline.config(), DEFAULT_LIMIT).filter();
    if (filter.collections().isEmpty() || filter.id().isEmpty()) {
      throw RequestBody.badRequest("expected collection and id");
    }
    String id = filter.id().get();
    return withStore(
        pipeline,
        store ->
            filter.collections().stream()
                .flatMap(collection -> store.find(new DeadLetterId(collection, id)).stream())
                .findFirst()
                .<Object>map(DeadLetterViews::of)
                .orElseGet(() ->
                    new ApiResponse(
                        NOT_FOUND, "MR-REQUEST", "there is no dead letter of this document")));
  }

  private CompletableFuture<Object> replay(Context context, PipelineHandle pipeline) {
    DeadLetterRequest request = request(context, pipeline);
    DeadLetterReplay replay =
        new DeadLetterReplay(
            pipeline::letters,
            (namespace, ids) -> pipeline.request(new CopyRequest.Renew(namespace, ids)),
            threads);
    return replay
        .portion(request.filter(), request.after(), request.limit())
        .thenApply(DeadLetterViews::replayed);
  }

  private CompletableFuture<Object> discard(Context context, PipelineHandle pipeline) {
    DeadLetterRequest request = request(context, pipeline);
    return withStore(
        pipeline,
        store -> {
          List<DeadLetter> letters = store.page(request.filter(), request.after(), request.limit());
          Map<String, @Nullable Object> view = new LinkedHashMap<>();
          view.put("discarded", store.discard(letters));
          view.put(
              "next",
              letters.size() < request.limit() ? null : letters.getLast().address().toText());
          return view;
        });
  }

  private static DeadLetterRequest request(Context context, PipelineHandle pipeline) {
    boolean deployment = pipeline.config().source().database().isEmpty();
    RequestBody body = new RequestBody(BodyLimit.text(context), KEYS, deployment);
    return DeadLetterRequest.ofBody(body, pipeline.config(), DeadLetterStore.PAGE);
  }

  /** An operation on an open dead letter store. */
  @FunctionalInterface
  private interface Work {
    Object on(DeadLetterStore store);
  }

  private CompletableFuture<Object> withStore(PipelineHandle pipeline, Work work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (DeadLetterStore store = pipeline.letters()) {
            return work.on(store);
          }
        },
        threads);
  }

  private void onPipeline(
      Context context, BiFunction<Context, PipelineHandle, CompletableFuture<Object>> work) {
    String name = context.pathParam("name");
    Optional<PipelineHandle> pipeline = PipelineHandle.named(pipelines, name);
    if (pipeline.isEmpty()) {
      Json.answer(context, ApiResponse.noPipeline(name));
      return;
    }
    requests.answer(context, () -> work.apply(context, pipeline.get()));
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
