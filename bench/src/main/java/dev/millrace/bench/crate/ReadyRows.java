package dev.millrace.bench.crate;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Rows of a table as finished bulk requests, which only the server has to work on. */
final class ReadyRows {
  private static final int ROWS_PER_REQUEST = 1_000;
  private static final int REQUESTS_AT_ONCE = 2;

  private final CrateApi crate;
  private final List<byte[]> requests = new ArrayList<>();

  /**
   * Reads the rows of {@code model} that meet the condition, as upserts into {@code table} that
   * compare no versions.
   */
  ReadyRows(CrateApi crate, String model, String condition, String table) {
    this.crate = crate;
    String select =
        "SELECT oid, data, version FROM %s WHERE %s AND oid > ? ORDER BY oid LIMIT %s"
            .formatted(model, condition, ROWS_PER_REQUEST);
    String upsert =
        "INSERT INTO %s (oid, data, version) VALUES (?, ?, ?) ON CONFLICT (oid) DO UPDATE SET data = excluded.data, version = excluded.version"
            .formatted(table);
    for (JsonNode page = crate.rows(select, "");
        !page.isEmpty();
        page = crate.rows(select, page.get(page.size() - 1).get(0))) {
      requests.add(
          JsonMapper.shared().writeValueAsBytes(Map.of("stmt", upsert, "bulk_args", page)));
    }
  }

  void send() {
    Deque<CompletableFuture<String>> open = new ArrayDeque<>();
    for (byte[] request : requests) {
      if (open.size() == REQUESTS_AT_ONCE) {
        open.removeFirst().join();
      }
      open.addLast(crate.post(request));
    }
    open.forEach(CompletableFuture::join);
  }
}
