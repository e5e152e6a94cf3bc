package dev.millrace.targets.nats.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Secret;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerAddressTest {
  @ParameterizedTest
  @CsvSource({
    "tls://ann:s3cret@localhost:1, tls://ann:s3cret@127.0.0.1:1",
    "[::1]:7, [0:0:0:0:0:0:0:1]:7",
    "wss://localhost/nats, wss://localhost/nats"
  })
  void theLibraryGetsAddressesExceptForAWebSocket(String url, String expected) throws Exception {
    assertThat(ServerAddress.of(new Secret(url)).libraryUrls()).containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "host, host, 4222, 10.0.0.2:5222",
    "tls://ann:s3%40:cret@my_nats:1, my_nats, 1, tls://ann:s3%40:cret@10.0.0.2:5222",
    "token@[::1]:7, [::1], 7, token@10.0.0.2:5222",
    "wss://host:443/nats?user=a@b, host, 443, wss://10.0.0.2:5222/nats?user=a@b"
  })
  void anAnnouncedServerKeepsTheSchemeTheLoginAndTheName(
      String url, String host, int port, String announced) {
    ServerAddress given = ServerAddress.of(new Secret(url));

    assertThat(given.host()).isEqualTo(host);
    assertThat(given.port()).isEqualTo(port);
    assertThat(given.announced("10.0.0.2:5222"))
        .isEqualTo(new ServerAddress(new Secret(announced), host, true));
  }
}
