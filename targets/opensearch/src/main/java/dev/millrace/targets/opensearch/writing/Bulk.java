package dev.millrace.targets.opensearch.writing;

import dev.millrace.internal.log.LogContext;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Failure;
import dev.millrace.targets.opensearch.client.Reply;
import dev.millrace.targets.opensearch.client.Request;
import dev.millrace.targets.opensearch.client.SearchClient;
import dev.millrace.targets.opensearch.client.SearchFailures;
import dev.millrace.targets.opensearch.client.ServerError;
import dev.millrace.targets.opensearch.mapping.FittedDocument;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;

/**
 * Writes and deletes documents through one alias, all with one external version. It sends a request
 * whenever one is full, so that the server works while further documents are converted. No two
 * items may have the same id, because requests overlap.
 */
final class Bulk implements AutoCloseable {
  /** The server syncs its log for each request. A batch must still give several, which overlap. */
  private static final int REQUEST_BYTES = 1 << 20;

  private static final int REQUESTS_AT_ONCE = 4;

  /** A missing shard must give an error before the pipeline's watchdog gives up. */
  private static final String PATH =
      "/_bulk?timeout=10s&filter_path=errors,items.*.status,items.*.result,items.*.error";

  private final SearchClient client;
  private final String index;
  private final String path;
  private final long version;
  private final ExecutorService senders =
      Executors.newThreadPerTaskExecutor(LogContext.inheriting(Thread.ofVirtual()));
  private final Deque<CompletableFuture<Void>> sent = new ArrayDeque<>();
  private final Map<String, String> rejections = new ConcurrentHashMap<>();
  private final AtomicLong higherVersion = new AtomicLong();
  private final JsonBuffer buffer = new JsonBuffer();
  private List<Item> filling = new ArrayList<>();
  private int fillingBytes;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Item(String key, boolean isDelete, byte[] lines) {}

  /**
   * @param rejections the reasons by key, without any value of a document
   * @param higherVersion the highest version that has kept a document from being written, or 0
   */
  record Outcome(Map<String, String> rejections, long higherVersion) {}

  Bulk(SearchClient client, String index, String alias, long version) {
    this.client = client;
    this.index = index;
    this.path = Request.step(alias) + PATH;
    this.version = version;
  }

  void put(String key, String id, FittedDocument document) {
    document.writeTo(action("index", id));
    add(new Item(key, false, buffer.ascii('\n').toByteArray()));
  }

  void delete(String id) {
    add(new Item(id, true, action("delete", id).toByteArray()));
  }

  /** An equal version is accepted, so that a request can be repeated. */
  private JsonBuffer action(String name, String id) {
    buffer.clear();
    buffer.ascii("{\"").ascii(name).ascii("\":{\"_id\":").quoted(id);
    return buffer
        .ascii(",\"version\":")
        .number(version)
        .ascii(",\"version_type\":\"external_gte\"}}\n");
  }

  private void add(Item item) {
    filling.add(item);
    fillingBytes += item.lines().length;
    if (fillingBytes >= REQUEST_BYTES) {
      List<Item> items = filling;
      awaitAllBut(REQUESTS_AT_ONCE - 1);
      sent.add(CompletableFuture.runAsync(() -> send(items), senders));
      filling = new ArrayList<>();
      fillingBytes = 0;
    }
  }

  private void awaitAllBut(int requests) {
    try {
      while (sent.size() > requests) {
        client.turns().waitFor(sent.removeFirst()::join);
      }
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns when the server has stored or rejected each item. */
  Outcome finish() {
    send(filling);
    awaitAllBut(0);
    return new Outcome(rejections, higherVersion.get());
  }

  private void send(List<Item> items) {
    SearchClient.Call call = client.call("writing to", index);
    List<Item> left = items;
    while (!left.isEmpty()) {
      ByteBuffer body = ByteBuffer.allocate(left.stream().mapToInt(it -> it.lines().length).sum());
      left.forEach(it -> body.put(it.lines()));
      Reply reply = call.send(new Request("POST", path, body.array()), ServerError::isTooLarge);
      if (reply.error().isPresent()) {
        split(left);
        return;
      }
      Map<Item, ServerError> failed = failedItems(left, reply.json());
      if (failed.size() < left.size()) {
        // A server that accepts a part each time is only slow, so the repeats start again.
        call = client.call("writing to", index);
      }
      failed.values().stream().findFirst().ifPresent(call::pauseOrThrow);
      left = List.copyOf(failed.keySet());
    }
  }

  private void split(List<Item> items) {
    if (items.size() > 1) {
      send(items.subList(0, items.size() / 2));
      send(items.subList(items.size() / 2, items.size()));
    } else {
      Item item = items.getFirst();
      rejections.put(
          item.key(),
          "the server or a proxy accepts no request of %,d bytes".formatted(item.lines().length));
    }
  }

  /** Records the rejections, and returns the items to send again. */
  private Map<Item, ServerError> failedItems(List<Item> items, JsonNode answer) {
    JsonNode results = answer.path("items");
    if (results.size() != items.size()) {
      throw Failure.transientFailure(
          SearchFailures.AWAY,
          "the answer to a write to index %s is incomplete".formatted(index),
          null);
    }
    Map<Item, ServerError> failed = new LinkedHashMap<>();
    for (int i = 0; i < items.size(); i++) {
      Item item = items.get(i);
      JsonNode result = results.get(i).iterator().next();
      // The delete of a missing document has status 404, but no error.
      if (result.has("error")) {
        ServerError error = new ServerError(result.path("status").asInt(), result.get("error"));
        if (error.storedVersion() > 0) {
          higherVersion.accumulateAndGet(error.storedVersion(), Math::max);
        } else if (error.isOfDocument() && !item.isDelete()) {
          rejections.put(item.key(), error.toString());
        } else {
          failed.put(item, error);
        }
      } else if (result.path("result").asString("").equals("noop")) {
        rejections.put(
            item.key(),
            "an ingest pipeline drops it. Select documents with a `filter` or a view instead");
      }
    }
    return failed;
  }

  /** Waits for the requests under way also after an error, so that none overtakes a later write. */
  @Override
  public void close() {
    senders.close();
  }
}
