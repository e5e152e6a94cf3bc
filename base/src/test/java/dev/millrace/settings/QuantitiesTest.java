package dev.millrace.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantitiesTest {
  @ParameterizedTest
  @CsvSource({
    "1d, P1D",
    "2 Days, P2D",
    "1w, P7D",
    "1.5h, PT90M",
    "0.25s, PT0.25S",
    "1h30m, PT90M",
    "1d 12h, PT36H",
    "0s, PT0S",
    "P1D, P1D",
    "999999999999999w, P36500D",
    "P9999999D, P36500D"
  })
  void readsDurations(String text, Duration expected) {
    assertThat(Values.duration(text)).contains(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "5", "1.5", "d", "-1d", "1,5h", "1h30", "1m1h", "1s1s", "1y", "1d!", "-PT1S"})
  void refusesOtherDurations(String text) {
    assertThat(Values.duration(text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "20Mi, 20971520",
    "1.5GiB, 1610612736",
    "1.5 gb, 1500000000",
    "20M, 20000000",
    "0.1Ki, 102",
    "1TiB, 1099511627776",
    "7, 7"
  })
  void readsSizes(String text, long expected) {
    assertThat(Values.bytes(text)).contains(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0",
        "0.0001kB",
        "1.5",
        "1,5GiB",
        "-1Mi",
        "1.1TiB",
        "999999999999999Ti",
        "1Mi1Ki",
        "3Mbit"
      })
  void refusesOtherSizes(String text) {
    assertThat(Values.bytes(text)).isEmpty();
  }

  @Test
  void aDurationEqualsItsIsoForm() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      Object[] parts = random.ints(5, 0, 1_000).boxed().toArray();
      assertThat(Values.duration("%dd%dh %dm%d.%ds".formatted(parts)))
          .contains(Duration.parse("P%dDT%dH%dM%d.%dS".formatted(parts)));
    }
  }
}
