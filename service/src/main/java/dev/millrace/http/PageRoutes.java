package dev.millrace.http;

import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.MongoUri;
import io.javalin.http.Context;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The routes for a pipeline's details on the web page. */
final class PageRoutes implements AutoCloseable {
  private static final int BAD_REQUEST = 400;
  private static final int MAX_LIMIT = 1_000;
  private static final int DEFAULT_LIMIT = 100;

  private final ChartHistory charts;
  private final Verifications verifications;

  /** Uses at most one thread for each pipeline, so a hanging target blocks no other. */
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("millrace-letter-counts-", 1).factory());

  private final DeadLetterCounts deadLetters;

  PageRoutes(ChartHistory charts, ControlOptions control) {
    this.charts = charts;
    this.verifications = control.verifications();
    this.deadLetters = new DeadLetterCounts(threads, System::nanoTime, control.countTimeout());
  }

  void addTo(PipelineRoutes routes) {
    routes.get("collections", (context, it) -> collections(context, it, routes.pipelines()));
    routes.get(
        "history",
        (context, it) -> Json.answer(context, Views.history(it, Disclosure.of(context))));
    routes.get(
        "notices",
        (context, it) -> Json.answer(context, Views.notices(it, Disclosure.of(context))));
    routes.get("figures", this::chartData);
    routes.get("verify", this::verification);
  }

  private void verification(Context context, PipelineHandle pipeline) {
    Json.answer(
        context,
        verifications
            .status(pipeline.config())
            .as(Disclosure.of(context), !pipeline.verified().differingRows().isEmpty()));
  }

  private void chartData(Context context, PipelineHandle pipeline) {
    charts
        .view(pipeline, text(context, "span", "hour"), Instant.now())
        .ifPresentOrElse(
            view -> Json.answer(context, view),
            () -> refuse(context, "span: expected minutes, hour or day"));
  }

  private void collections(Context context, PipelineHandle pipeline, List<PipelineHandle> all) {
    Optional<CollectionRows.Order> order =
        CollectionRows.Order.named(text(context, "order", "trouble"));
    if (order.isEmpty()) {
      refuse(context, "order: expected trouble, name, age, changes or dead_letters");
      return;
    }
    String search = text(context, "search", "");
    int from = number(context, "from", 0, Integer.MAX_VALUE);
    int limit = number(context, "limit", DEFAULT_LIMIT, MAX_LIMIT);
    Disclosure shown = Disclosure.of(context);
    context.future(() ->
        deadLetters
            .of(pipeline)
            .thenApply(it ->
                new CollectionRows(
                    pipeline.copy(),
                    pipeline.metrics().collections(),
                    pipeline.metrics().ages(),
                    it,
                    name -> following(name, hosts(pipeline), all)))
            .thenAccept(
                rows -> Json.answer(context, rows.page(search, order.get(), from, limit, shown))));
  }

  /** The names of the pipelines that replicate this collection or view of these hosts. */
  private static List<String> following(Namespace name, String hosts, List<PipelineHandle> all) {
    return all.stream()
        .filter(it -> hosts(it).equals(hosts) && follows(it, name))
        .map(PipelineHandle::name)
        .toList();
  }

  private static boolean follows(PipelineHandle pipeline, Namespace name) {
    return pipeline.copy().collections().stream()
        .filter(it -> it.namespace().equals(name))
        .anyMatch(it -> it.status() != Status.NOT_COPYABLE && it.status() != Status.LEFT);
  }

  private static String hosts(PipelineHandle pipeline) {
    return MongoUri.hosts(pipeline.config().source().uri().reveal());
  }

  private static void refuse(Context context, String message) {
    Json.answer(context, new ApiResponse(BAD_REQUEST, RequestBody.CODE, message));
  }

  static String text(Context context, String key, String defaultValue) {
    return Optional.ofNullable(context.queryParam(key)).orElse(defaultValue);
  }

  static int number(Context context, String key, int defaultValue, int max) {
    try {
      String text = context.queryParam(key);
      return text == null ? defaultValue : Math.clamp(Long.parseLong(text), 0, max);
    } catch (NumberFormatException e) {
      return defaultValue;
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
