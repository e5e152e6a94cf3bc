package dev.millrace.http;

import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import io.javalin.http.Context;
import java.util.Optional;

/**
 * The dead letters that a request selects.
 *
 * @param after the last dead letter of the previous page; empty for the first page
 * @param limit the maximum number of dead letters
 */
record DeadLetterRequest(DeadLetterFilter filter, Optional<DeadLetterId> after, int limit) {
  static DeadLetterRequest ofQuery(Context context, PipelineConfig pipeline, int defaultLimit) {
    return of(
        pipeline,
        Optional.ofNullable(context.queryParam("collection")),
        Optional.ofNullable(context.queryParam("id")),
        Optional.ofNullable(context.queryParam("after")),
        Optional.ofNullable(context.queryParam("limit")).orElse(Integer.toString(defaultLimit)));
  }

  /** Parses a request that changes dead letters. It must name a collection, an id, or "all". */
  static DeadLetterRequest ofBody(RequestBody body, PipelineConfig pipeline, int defaultLimit) {
    Optional<String> collection = body.text("collection");
    Optional<String> id = body.text("id");
    if (collection.isEmpty() && id.isEmpty() && !body.isTrue("all")) {
      throw RequestBody.badRequest("expected collection, id or \"all\": true");
    }
    return of(
        pipeline,
        collection,
        id,
        body.text("after"),
        body.has("limit") ? body.number("limit") : Integer.toString(defaultLimit));
  }

  private static DeadLetterRequest of(
      PipelineConfig pipeline,
      Optional<String> collection,
      Optional<String> id,
      Optional<String> after,
      String limit) {
    DeadLetterFilter filter =
        DeadLetterFilter.of(pipeline.source().database(), collection, id)
            .orElseThrow(
                () -> RequestBody.badRequest("collection: expected a name as database.collection"));
    Optional<DeadLetterId> address =
        after.map(text ->
            DeadLetterId.parse(text)
                .orElseThrow(() ->
                    RequestBody.badRequest(
                        "after: expected the value of next from the previous page")));
    return new DeadLetterRequest(filter, address, limit(limit));
  }

  private static int limit(String text) {
    try {
      int limit = Integer.parseInt(text);
      if (limit >= 1 && limit <= DeadLetterStore.PAGE) {
        return limit;
      }
    } catch (NumberFormatException e) {
      // Reported below, like a number that is out of range.
    }
    throw RequestBody.badRequest(
        "limit: found %s; expected a number from 1 to %d".formatted(text, DeadLetterStore.PAGE));
  }
}
