package dev.millrace.http;

import dev.millrace.config.CollectionNames;
import dev.millrace.engine.CopyRequest;
import dev.millrace.sink.internal.KeptRows;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The routes that change a pipeline. A waiting request blocks no thread. */
final class ChangeRoutes {
  private static final String COLLECTIONS = "collections";
  private static final String KEEP_ROWS = "keep_rows";

  private final List<PipelineHandle> pipelines;
  private final ControlOptions control;
  private final WriteGuard guard;
  private final SlowRequests requests;

  ChangeRoutes(List<PipelineHandle> pipelines, ControlOptions control, SlowRequests requests) {
    this.pipelines = pipelines;
    this.control = control;
    this.requests = requests;
    this.guard = new WriteGuard(control);
  }

  void addTo(RoutesConfig routes) {
    routes.before(context ->
        guard
            .refusal(context)
            .or(() -> BodyLimit.read(context))
            .ifPresent(refusal -> {
              Json.answer(context, refusal);
              context.skipRemainingHandlers();
            }));
    new AccessRoutes(control).addTo(routes);
    String one = "/api/pipelines/{name}/";
    routes.post(one + COLLECTIONS, c -> submit(c, ChangeRoutes::addOrRemove));
    routes.post(one + "snapshot", c -> submit(c, ChangeRoutes::snapshot));
    routes.post(one + "pause", c -> submit(c, forCollections(CopyRequest.Pause::new)));
    routes.post(one + "resume", c -> submit(c, forCollections(CopyRequest.Resume::new)));
    routes.post(one + "renew", c -> submit(c, ChangeRoutes::renew));
    routes.post(
        one + "verify",
        c ->
            onPipeline(
                c,
                pipeline -> {
                  control.verifications().start(pipeline.config());
                  return CompletableFuture.completedFuture("comparison started");
                }));
    routes.post(one + "restart", c -> onPipeline(c, w -> control.reload().restart(w.name())));
    routes.post(
        one + "reload", c -> onPipeline(c, w -> control.reload().reload(Optional.of(w.name()))));
    routes.post("/api/reload", c -> answer(c, () -> control.reload().reload(Optional.empty())));
  }

  private static CopyRequest addOrRemove(Context context, PipelineHandle pipeline) {
    RequestBody body = body(context, pipeline, Set.of("add", "remove"));
    if (body.has("add") == body.has("remove")) {
      throw RequestBody.badRequest("expected either add or remove");
    }
    Optional<String> database = pipeline.config().source().database();
    CopyRequest request =
        body.has("add")
            ? new CopyRequest.Add(
                CollectionNames.withAndWithoutDatabase(body.names("add", true), database))
            : new CopyRequest.Remove(
                CollectionNames.withAndWithoutDatabase(body.names("remove", false), database));
    if (request.names().isEmpty()) {
      throw RequestBody.badRequest("expected at least one collection name");
    }
    for (String name : request.names()) {
      if (request instanceof CopyRequest.Add && pipeline.config().source().excludes(name)) {
        throw RequestBody.badRequest(
            "%s cannot be added, because `source.exclude` matches it: change that setting, then run `millrace reload`"
                .formatted(name));
      }
    }
    return request;
  }

  private static CopyRequest snapshot(Context context, PipelineHandle pipeline) {
    RequestBody body = body(context, pipeline, new TreeSet<>(Set.of(COLLECTIONS, KEEP_ROWS)));
    return new CopyRequest.Again(body.names(COLLECTIONS, false), body.flag(KEEP_ROWS));
  }

  private static CopyRequest renew(Context context, PipelineHandle pipeline) {
    RequestBody body = body(context, pipeline, Set.of("collection", "ids"));
    return new CopyRequest.Renew(body.namespace("collection"), body.ids("ids"));
  }

  /** Builds a request for the collections that the body names, or for all if it names none. */
  private static BiFunction<Context, PipelineHandle, CopyRequest> forCollections(
      Function<List<String>, CopyRequest> request) {
    return (context, pipeline) ->
        request.apply(body(context, pipeline, Set.of(COLLECTIONS)).names(COLLECTIONS, false));
  }

  private static RequestBody body(Context context, PipelineHandle pipeline, Set<String> keys) {
    boolean deployment = pipeline.config().source().database().isEmpty();
    return new RequestBody(BodyLimit.text(context), keys, deployment);
  }

  private void submit(Context context, BiFunction<Context, PipelineHandle, CopyRequest> request) {
    onPipeline(
        context,
        pipeline -> {
          CopyRequest asked = request.apply(context, pipeline);
          return pipeline.request(asked).thenApply(v -> successMessage(asked, pipeline));
        });
  }

  private static String successMessage(CopyRequest request, PipelineHandle pipeline) {
    String applied = "request applied and saved; `millrace status` shows the progress";
    KeptRows kept = pipeline.config().keptRows();
    return request instanceof CopyRequest.Again again && !again.keepsRows() && kept.any()
        ? "%s. The snapshot will DELETE the rows that the settings keep (%s)"
            .formatted(applied, kept.settings())
        : applied;
  }

  private void onPipeline(
      Context context, Function<PipelineHandle, CompletableFuture<String>> work) {
    String name = context.pathParam("name");
    Optional<PipelineHandle> pipeline = PipelineHandle.named(pipelines, name);
    if (pipeline.isEmpty()) {
      Json.answer(context, ApiResponse.noPipeline(name));
      return;
    }
    answer(context, () -> work.apply(pipeline.get()));
  }

  private void answer(Context context, Supplier<CompletableFuture<String>> work) {
    requests.answer(context, () -> work.get().thenApply(ApiResponse::done));
  }
}
