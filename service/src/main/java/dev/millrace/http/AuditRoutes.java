package dev.millrace.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The route that shows the audit. As for dead letters, reading {@code _id}s needs no token. Field
 * names count as document content, so {@code DocumentGuard} protects them.
 */
final class AuditRoutes {
  private static final int NOT_FOUND = 404;
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 10_000;

  private final List<PipelineHandle> pipelines;
  private final DocumentGuard guard;

  AuditRoutes(List<PipelineHandle> pipelines, DocumentGuard guard) {
    this.pipelines = pipelines;
    this.guard = guard;
  }

  void addTo(RoutesConfig routes) {
    routes.get("/api/pipelines/{name}/audit", this::audit);
  }

  private void audit(Context context) {
    String name = context.pathParam("name");
    Optional<PipelineHandle> pipeline = PipelineHandle.named(pipelines, name);
    if (pipeline.isEmpty()) {
      Json.answer(context, ApiResponse.noPipeline(name));
      return;
    }
    pipeline
        .get()
        .audit()
        .ifPresentOrElse(
            audit ->
                Json.answer(
                    context,
                    new AuditViews(audit, Instant.now())
                        .details(
                            Objects.requireNonNullElse(context.queryParam("search"), ""),
                            PageRoutes.number(context, "limit", DEFAULT_LIMIT, MAX_LIMIT),
                            guard.refusal(context).isEmpty())),
            () ->
                Json.answer(
                    context,
                    new ApiResponse(
                        NOT_FOUND,
                        RequestBody.CODE,
                        "pipeline %s has no audit: add `audit: true` to it, and run `millrace reload`"
                            .formatted(name))));
  }
}
