package dev.millrace.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.HttpConfig;
import dev.millrace.model.Term;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PipelineOwnersTest {
  @Test
  void onlyAPipelineThatIsListedAsRunningDelivers() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    answer(server, "/api/instance", "{\"millrace\": \"1\", \"instance\": \"me\"}");
    answer(server, "/api/pipelines", "[{\"name\": \"orders\", \"state\": \"running\"}]");
    server.start();
    try {
      HttpConfig http = new HttpConfig(HttpConfig.LOOPBACK, server.getAddress().getPort());
      Owner owner = new Owner("me", RunningInstance.of(http).address());
      Stored stored = new Stored(new Term(1), Optional.empty(), Optional.of(owner));
      PipelineOwners owners = new PipelineOwners(http);

      assertThat(owners.isDelivering(stored, "orders")).isTrue();
      assertThat(owners.isDelivering(stored, "removed")).isFalse();
    } finally {
      server.stop(0);
    }
  }

  private static void answer(HttpServer server, String path, String json) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            byte[] body = json.getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
  }
}
