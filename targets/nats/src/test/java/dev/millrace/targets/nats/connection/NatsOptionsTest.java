package dev.millrace.targets.nats.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Secret;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NatsOptionsTest {
  @ParameterizedTest
  @CsvSource({
    "host:4222, host:4222",
    "nats://ann:s3cret@host:4222, nats://host:4222",
    "ann:s3cret@host:4222, host:4222",
    "s3cret@host, host",
    "'ann:s3,(c):r%40et@[::1]:4222', [::1]:4222",
    "wss://host/nats?user=ann@example.org&token=s3cret, wss://host/nats"
  })
  void showsAddressesWithoutSecrets(String address, String shown) {
    assertThat(NatsOptions.where(List.of(new Secret(address), new Secret(address))))
        .isEqualTo(shown + ", " + shown);
  }
}
