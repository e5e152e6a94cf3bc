package dev.millrace.bench.crate;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The SQL endpoint of an existing CrateDB, without Millrace's client. */
record CrateApi(URI node, HttpClient http) {
  CompletableFuture<String> post(byte[] body) {
    HttpRequest request =
        HttpRequest.newBuilder(node.resolve("/_sql"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(it -> {
          if (it.statusCode() != 200 || it.body().contains("\"rowcount\":-2")) {
            throw new IllegalStateException("CrateDB: %.400s".formatted(it.body()));
          }
          return it.body();
        });
  }

  JsonNode rows(String sql, Object... parameters) {
    return JsonMapper.shared()
        .readTree(
            post(JsonMapper.shared().writeValueAsBytes(Map.of("stmt", sql, "args", parameters)))
                .join())
        .path("rows");
  }

  void requireRows(String table, long expected) {
    rows("REFRESH TABLE " + table);
    long found = rows("SELECT count(*) FROM " + table).at("/0/0").asLong();
    if (found != expected) {
      throw new IllegalStateException(
          "%s has %d rows instead of %d".formatted(table, found, expected));
    }
  }

  void dropTables(String schema) {
    rows("SELECT table_name FROM information_schema.tables WHERE table_schema = ?", schema)
        .forEach(it -> rows("DROP TABLE %s.%s".formatted(schema, it.get(0).asString())));
  }
}
