package dev.millrace.http;

import io.javalin.http.Context;
import tools.jackson.databind.json.JsonMapper;

/** Writes JSON responses. */
final class Json {
  private Json() {}

  /** Sends a value as JSON, and forbids caching it. */
  static void answer(Context context, Object view) {
    context
        .contentType("application/json")
        .header("Cache-Control", "no-store")
        .result(JsonMapper.shared().writeValueAsString(view));
  }

  static void answer(Context context, ApiResponse answer) {
    context.status(answer.status());
    answer(context, answer.view());
  }
}
