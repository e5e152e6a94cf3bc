package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.crate.client.CrateHttp;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.Guards;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** The tables of a batch are written at the same time. */
class CrateRoundTripsTest extends CrateFixture {
  private static final List<Namespace> COLLECTIONS =
      List.of(
          new Namespace("north", "orders"),
          new Namespace("south", "orders"),
          new Namespace("south", "items"));

  private final AtomicInteger requests = new AtomicInteger();

  /** No bulk passes before this has counted down. */
  private volatile CountDownLatch bulks = new CountDownLatch(0);

  @Test
  void checksTheTermAndThenWritesAllTablesInOneRoundTrip() throws IOException {
    HttpServer gate =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT)) {
      gate.createContext("/_sql", exchange -> pass(exchange, http));
      gate.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
      gate.start();
      Sink sink = fenced(through(gate));
      deliver(sink, updates("a"));
      requests.set(0);
      bulks = new CountDownLatch(COLLECTIONS.size());

      deliver(sink, updates("b"));

      assertThat(requests).hasValue(1 + COLLECTIONS.size());
    } finally {
      gate.stop(0);
    }
    for (Namespace each : COLLECTIONS) {
      assertThat(documents(each).values())
          .extracting(it -> it.getString("value").getValue())
          .containsExactly("b of " + each);
    }
  }

  /** With a password, the server computes its hash for each request. */
  @Test
  void sendsTwoRequestsForAChangeAndTwoForItsCommitPoint() {
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway = new ReplayedCrate(asked -> LiveCrate.forward(http, asked))) {
      Sink sink = fenced(crate.config(gateway.node(), TableOptions.USUAL));
      deliverCopy(
          Guards.guarded(sink),
          CopyStates.copied(ORDERS),
          source.insert(ORDERS, doc(0, "a")),
          commitPoint());
      gateway.asked.clear();
      for (int i = 1; i <= 5; i++) {
        deliverCopy(sink, CopyStates.copied(ORDERS), source.insert(ORDERS, doc(i, "a")));
        deliverCopy(sink, CopyStates.copied(ORDERS), commitPoint());
      }
      assertThat(gateway.asked).hasSize(5 * 4);
      CommitPoint last = commitPoint().point();
      assertThat(crate.committed("orders")).contains(last);

      open().fence(SECOND, Optional.empty());
      source.insert(ORDERS, doc(6, "a"));
      assertFailsWith(
          Failure.Fenced.class, () -> deliverCopy(sink, CopyStates.copied(ORDERS), commitPoint()));
      assertThat(crate.committed("orders")).contains(last);
    }
  }

  @Test
  void readsTheCatalogOnceForANewTable() {
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway = new ReplayedCrate(asked -> LiveCrate.forward(http, asked))) {
      Sink sink = fenced(crate.config(gateway.node(), TableOptions.USUAL));
      gateway.asked.clear();
      deliver(sink, source.insert(ORDERS, doc(1, "a")));
      assertThat(gateway.asked).filteredOn(it -> it.has("SELECT database_name")).hasSize(1);
    }
  }

  /** In CrateDB 5.7, these values never get a column. */
  @Test
  void writesDocumentsWithEmptyValuesInOneRequest() {
    BsonDocument[] documents =
        IntStream.range(0, 3)
            .mapToObj(id -> json("{_id: %d, note: null, tags: []}".formatted(id)))
            .toArray(BsonDocument[]::new);
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway = new ReplayedCrate(asked -> LiveCrate.forward(http, asked))) {
      Sink sink = fenced(crate.config(gateway.node(), TableOptions.USUAL));
      deliver(sink, source.insert(ORDERS, documents[0]));
      gateway.asked.clear();
      deliver(sink, source.insert(ORDERS, documents[1]), source.insert(ORDERS, documents[2]));
      assertThat(gateway.asked).as("the term and the rows").hasSize(2);
    }
    assertHolds(ORDERS, documents);
  }

  private Change.Committed commitPoint() {
    return new Change.Committed(new CommitPoint(source.time(), true, "", List.of()));
  }

  private CrateTarget through(HttpServer gate) {
    CrateTarget usual = crate.config();
    URI node = URI.create("http://127.0.0.1:%d/".formatted(gate.getAddress().getPort()));
    return new CrateTarget(
        List.of(node),
        Optional.empty(),
        usual.schema(),
        usual.tables(),
        usual.objects(),
        usual.onMisfit());
  }

  private Change[] updates(String value) {
    return COLLECTIONS.stream()
        .map(it -> source.update(it, json("{_id: 1, value: '%s of %s'}".formatted(value, it))))
        .toArray(Change[]::new);
  }

  private void pass(HttpExchange exchange, HttpClient http) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      requests.incrementAndGet();
      if (new String(body, StandardCharsets.UTF_8).contains("bulk_args")) {
        bulks.countDown();
        if (!bulks.await(Patience.LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
          throw new IOException("the bulks were not sent together");
        }
      }
      HttpResponse<byte[]> reply =
          http.send(
              HttpRequest.newBuilder(LiveCrate.node().resolve("/_sql"))
                  .header("Content-Type", "application/json")
                  .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                  .build(),
              HttpResponse.BodyHandlers.ofByteArray());
      exchange.sendResponseHeaders(reply.statusCode(), reply.body().length);
      exchange.getResponseBody().write(reply.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
