package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.PemFiles;
import dev.millrace.lab.Ports;
import dev.millrace.model.Probe;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class NatsProbeTest extends JetStreamFixture {
  NatsProbeTest() {
    super(NatsKind.ATOMIC);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ws", "wss"})
  void detectsAFrozenServerOverWebSocket(String scheme, @TempDir Path folder) throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    String security = scheme.equals("wss") ? tls(folder) : "no_tls: true";
    NatsServer server =
        keep(
            builder()
                .settings("websocket { listen: '%s', %s }".formatted(address, security))
                .start());
    Probe probe = config(scheme + "://" + address, MisfitPolicy.STOP).probe();
    await().atMost(Patience.LIMIT).until(probe::answers);

    server.pause();
    try {
      assertThat(probe.answers()).isFalse();
    } finally {
      server.resume();
    }
  }

  private static String tls(Path folder) throws Exception {
    PemFiles pem = PemFiles.make(folder, "server", "ip:127.0.0.1");
    return "tls { cert_file: '%s', key_file: '%s' }".formatted(pem.certificate(), pem.key());
  }
}
