package dev.millrace.http;

import dev.millrace.verify.audit.AuditView;
import io.javalin.http.Context;
import java.time.Instant;
import java.util.Optional;

/** The route that shows the audit. */
final class AuditRoutes {
  private static final int NOT_FOUND = 404;
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 10_000;

  private AuditRoutes() {}

  static void addTo(PipelineRoutes routes) {
    routes.get("audit", AuditRoutes::audit);
  }

  private static void audit(Context context, PipelineHandle pipeline) {
    Optional<AuditView> audit = pipeline.audit();
    if (audit.isEmpty()) {
      String message =
          "pipeline %s has no audit: add `audit: true` to it, and run `millrace reload`"
              .formatted(pipeline.name());
      Json.answer(context, new ApiResponse(NOT_FOUND, RequestBody.CODE, message));
      return;
    }
    String search = PageRoutes.text(context, "search", "");
    int limit = PageRoutes.number(context, "limit", DEFAULT_LIMIT, MAX_LIMIT);
    AuditViews views = new AuditViews(audit.get(), Instant.now(), Disclosure.of(context));
    Json.answer(context, views.details(search, limit));
  }
}
