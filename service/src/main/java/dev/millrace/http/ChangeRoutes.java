package dev.millrace.http;

import dev.millrace.api.ApiRequest;
import dev.millrace.api.ApiRequest.PauseOrResume;
import dev.millrace.config.CollectionNames;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyRequest.Pause;
import dev.millrace.engine.CopyRequest.Resume;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.verify.record.VerifyRecord;
import dev.millrace.verify.record.VerifyRecordJson;
import io.javalin.http.Context;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The routes that change a pipeline. A waiting request blocks no thread. */
record ChangeRoutes(ControlOptions control, SlowRequests requests) {
  private static final String COLLECTIONS = "collections";
  private static final long STORED_WITHIN_SECONDS = 3;

  void addTo(PipelineRoutes routes) {
    routes.all().before(this::guard);
    new AccessRoutes(control).addTo(routes.all());
    routes.post(COLLECTIONS, submit(ApiRequest.AddOrRemove.class, ChangeRoutes::addOrRemove));
    routes.post("snapshot", submit(ApiRequest.Snapshot.class, (body, it) -> snapshot(body)));
    routes.post("pause", submit(PauseOrResume.class, (body, it) -> new Pause(collections(body))));
    routes.post("resume", submit(PauseOrResume.class, (body, it) -> new Resume(collections(body))));
    routes.post("renew", submit(ApiRequest.Renew.class, (body, it) -> renew(body)));
    routes.post("verify", (c, it) -> answer(c, () -> verify(it)));
    routes.post("verified", (c, it) -> answer(c, () -> verified(c, it)));
    Reload reload = control.reload();
    routes.post("restart", (c, it) -> answer(c, () -> reload.restart(it.name())));
    routes.post("stop", (c, it) -> answer(c, () -> reload.stop(it.name())));
    routes.post(
        "start",
        (c, it) ->
            answer(
                c,
                () ->
                    reload.start(
                        it.name(),
                        new RequestBody(c, it, ApiRequest.Start.class).flag("overwrite"))));
    routes.post("reload", (c, it) -> answer(c, () -> reload.reload(Optional.of(it.name()))));
    routes.all().post("/api/reload", c -> answer(c, () -> reload.reload(Optional.empty())));
  }

  private void guard(Context context) {
    Optional<ApiResponse> refusal =
        TokenGuard.refusal(context, control).or(() -> BodyLimit.read(context));
    if (refusal.isPresent()) {
      Json.answer(context, refusal.get());
      context.skipRemainingHandlers();
    }
  }

  private CompletableFuture<String> verify(PipelineHandle pipeline) {
    control.verifications().start(pipeline.config());
    return CompletableFuture.completedFuture("comparison started");
  }

  private static CompletableFuture<String> verified(Context context, PipelineHandle pipeline) {
    VerifyRecord result =
        new RequestBody(context, pipeline, ApiRequest.Verified.class)
            .text("result")
            .flatMap(VerifyRecordJson::read)
            .orElseThrow(() ->
                RequestBody.badRequest("result: expected the text that `millrace verify` sends"));
    // The verdict has it at once. The command need not wait for the recheck of the rows.
    return pipeline
        .verified(result)
        .copy()
        .completeOnTimeout(null, STORED_WITHIN_SECONDS, TimeUnit.SECONDS)
        .thenApply(any -> "the verdict includes this result");
  }

  private static CopyRequest addOrRemove(RequestBody body, PipelineHandle pipeline) {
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

  private static CopyRequest snapshot(RequestBody body) {
    boolean overwrites = body.flag("overwrite");
    if (body.flag("keep_rows") && overwrites) {
      throw RequestBody.badRequest("expected either keep_rows or overwrite");
    }
    return new CopyRequest.Again(collections(body), !overwrites);
  }

  private static CopyRequest renew(RequestBody body) {
    return new CopyRequest.Renew(body.namespace("collection"), body.ids("ids"));
  }

  /** The collections that the body names; none means all. */
  private static List<String> collections(RequestBody body) {
    return body.names(COLLECTIONS, false);
  }

  private BiConsumer<Context, PipelineHandle> submit(
      Class<? extends ApiRequest> type,
      BiFunction<RequestBody, PipelineHandle, CopyRequest> request) {
    return (context, pipeline) ->
        answer(
            context,
            () -> {
              CopyRequest asked = request.apply(new RequestBody(context, pipeline, type), pipeline);
              // A change of the collections restarts the pipeline, which then has no view of them.
              RequestEffects effects =
                  new RequestEffects(pipeline.copy(), pipeline.config().keptRows());
              return pipeline
                  .request(asked)
                  .thenApply(v -> effects.of(asked))
                  .exceptionallyCompose(
                      e -> CompletableFuture.failedFuture(explained(e, asked, pipeline)));
            });
  }

  /** Users expect {@code pause} to take the name of a pipeline, and to stop it. */
  private static Throwable explained(Throwable error, CopyRequest asked, PipelineHandle pipeline) {
    return error.getCause() instanceof MillraceException it
            && it.failure().code().equals("MR-COLLECTION-UNKNOWN")
            && asked instanceof Pause
            && asked.names().contains(pipeline.name())
        ? Failure.fatal(
            it.failure().code(),
            "%s is a pipeline, and `pause` takes the names of collections, whose snapshots it pauses. To stop the pipeline, run `millrace stop`"
                .formatted(pipeline.name()))
        : error;
  }

  private void answer(Context context, Supplier<CompletableFuture<String>> work) {
    requests.answer(context, () -> work.get().thenApply(ApiResponse::done));
  }
}
