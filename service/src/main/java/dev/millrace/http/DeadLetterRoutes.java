package dev.millrace.http;

import dev.millrace.api.ApiRequest;
import dev.millrace.api.DeadLetterInfo;
import dev.millrace.api.DeadLetterInfo.Page;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.admin.DeadLetterReplay;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.PipelineState;
import io.javalin.http.Context;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * The routes for dead letters. Queries of the target run on a small separate thread pool, so that a
 * hanging target blocks no other route. Each request opens and closes the dead letter store.
 */
final class DeadLetterRoutes implements AutoCloseable {
  private static final int NOT_FOUND = 404;
  private static final int DEFAULT_LIMIT = 100;
  private static final int THREADS = 2;

  /** How many of the still rejected documents the result of a replay lists. */
  private static final int SHOWN = 20;

  private final SlowRequests requests;
  private final ControlOptions control;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          THREADS, Thread.ofPlatform().daemon().name("millrace-letters-", 1).factory());

  DeadLetterRoutes(SlowRequests requests, ControlOptions control) {
    this.control = control;
    this.requests = requests;
  }

  void addTo(PipelineRoutes routes) {
    routes.get("deadletters", (c, it) -> requests.answer(c, () -> list(c, it)));
    routes.get("deadletters/document", (c, it) -> requests.answer(c, () -> document(c, it)));
    routes.post("deadletters/replay", (c, it) -> requests.answer(c, () -> replay(c, it)));
    routes.post("deadletters/discard", (c, it) -> requests.answer(c, () -> discard(c, it)));
  }

  private CompletableFuture<Object> list(Context context, PipelineHandle pipeline) {
    DeadLetterRequest request =
        DeadLetterRequest.ofQuery(context, pipeline.config(), DEFAULT_LIMIT);
    Disclosure shown = Disclosure.of(context);
    // The answers to such queries would let a caller guess the _ids.
    boolean namesId = request.filter().id().isPresent() || request.after().isPresent();
    if (namesId && shown == Disclosure.PUBLIC) {
      return CompletableFuture.completedFuture(TokenGuard.documentRefusal(context, control));
    }
    if ("newest".equals(context.queryParam("order"))) {
      // Omit the total. The web page polls this route, and a target that keeps dead letters as
      // messages must read them all to count them.
      return withStore(
          pipeline,
          store -> page(Optional.empty(), store.newest(request.limit()), Optional.empty(), shown));
    }
    return withStore(
        pipeline,
        store -> {
          long count = store.count(request.filter());
          List<DeadLetter> deadLetters =
              store.page(request.filter(), request.after(), request.limit());
          return page(Optional.of(count), deadLetters, next(deadLetters, request), shown);
        });
  }

  /** Omits the documents, which can be large. {@code next} contains an {@code _id}. */
  private static Page page(
      Optional<Long> count, List<DeadLetter> deadLetters, Optional<String> next, Disclosure shown) {
    return new Page(
        count,
        deadLetters.stream()
            .map(it -> DeadLetterInfo.of(it.withoutDocument()))
            .map(it ->
                shown == Disclosure.ALL ? it : it.anonymous(shown.message(it.code(), it.reason())))
            .toList(),
        next.flatMap(shown::ofDocument));
  }

  private static Optional<String> next(List<DeadLetter> page, DeadLetterRequest request) {
    return page.size() < request.limit()
        ? Optional.empty()
        : Optional.of(page.getLast().address().toText());
  }

  /** Returns one dead letter, with its document if the target stores that. */
  private CompletableFuture<Object> document(Context context, PipelineHandle pipeline) {
    if (Disclosure.of(context) == Disclosure.PUBLIC) {
      return CompletableFuture.completedFuture(TokenGuard.documentRefusal(context, control));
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
                .<Object>map(DeadLetterInfo::of)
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
        .thenApply(outcome ->
            new DeadLetterInfo.Replayed(
                outcome.asked(),
                outcome.ended(),
                outcome.remaining().size(),
                outcome.unknown(),
                outcome.remaining().stream().limit(SHOWN).map(DeadLetterInfo::of).toList(),
                outcome.next().map(DeadLetterId::toText)));
  }

  private CompletableFuture<Object> discard(Context context, PipelineHandle pipeline) {
    DeadLetterRequest request = request(context, pipeline);
    return withStore(
            pipeline,
            store -> {
              List<DeadLetter> deadLetters =
                  store.page(request.filter(), request.after(), request.limit());
              return new DeadLetterInfo.Discarded(
                  store.discard(deadLetters), next(deadLetters, request));
            })
        // A pipeline that does not run has no sink that would count them again.
        .thenCompose(answer ->
            pipeline
                .readRecords(!(pipeline.state() instanceof PipelineState.Running))
                .thenApply(any -> answer));
  }

  private static DeadLetterRequest request(Context context, PipelineHandle pipeline) {
    RequestBody body = new RequestBody(context, pipeline, ApiRequest.DeadLetters.class);
    return DeadLetterRequest.ofBody(body, pipeline.config(), DeadLetterStore.PAGE);
  }

  private CompletableFuture<Object> withStore(
      PipelineHandle pipeline, Function<DeadLetterStore, Object> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (DeadLetterStore store = pipeline.letters()) {
            return work.apply(store);
          }
        },
        threads);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
