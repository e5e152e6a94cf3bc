package dev.millrace.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.HttpConfig;
import dev.millrace.model.Term;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** An instance that has taken its port, and whose HTTP server is still loading. */
class StartingInstanceTest {
  private static final String INSTANCE = "{\"millrace\": \"1\", \"instance\": \"me\"}";

  @Test
  void commandsDoNotTakeItForAbsent() throws Exception {
    CountDownLatch asked = new CountDownLatch(2);
    CompletableFuture<String> answer = new CompletableFuture<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/api/instance",
        exchange -> {
          try (exchange) {
            asked.countDown();
            byte[] body = answer.join().getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    try {
      RunningInstance configured =
          RunningInstance.of(new HttpConfig(HttpConfig.LOOPBACK, server.getAddress().getPort()));
      Owner owner = new Owner("me", configured.address());
      Stored stored = new Stored(new Term(1), Optional.empty(), Optional.of(owner));
      Future<Optional<String>> id = threads.submit(configured::id);
      Future<Optional<Owner>> running =
          threads.submit(
              () -> new PipelineOwners(new HttpConfig(HttpConfig.LOOPBACK, 0)).running(stored));
      asked.await();

      // The start lasts until a poll that began after both requests has given up.
      assertThat(new RunningInstance(owner.address()).id()).isEmpty();
      answer.complete(INSTANCE);

      assertThat(id.get()).contains("me");
      assertThat(running.get()).contains(owner);
    } finally {
      answer.complete(INSTANCE);
      server.stop(0);
      threads.close();
    }
  }
}
