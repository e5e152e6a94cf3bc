package dev.millrace.targets.crate.values;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyKindsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "pm2_5_atm",
        "PM10_0_CF1",
        "pm25Avg10",
        "co2_ppm_1h",
        "x1_y2_z3",
        "2026-W05-1",
        "2026-03-01",
        "2026-03-01T10:00:00.000Z",
        "1234567",
        "en-US"
      })
  void datesNumbersAndNamesAreNoIds(String key) {
    assertThat(KeyKinds.isId(key)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "65a000000000000000000001",
        "000000000000000000000001",
        "73ffd264-44b3-4c69-90e8-e7d1dfc035d4",
        "ada@example.com",
        "-Nx3kQ9pLm2aZ_b7Yc1d",
        "cus_N4f8Xk2p"
      })
  void idsAndAddressesAreIds(String key) {
    assertThat(KeyKinds.isId(key)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-, 21",
    "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ, 10",
    "0123456789abcdef, 16"
  })
  void mostGeneratedIdsAreRecognized(String alphabet, int length) {
    Random random = new Random(1);
    long recognized =
        Stream.generate(() ->
                random
                    .ints(length, 0, alphabet.length())
                    .mapToObj(it -> alphabet.substring(it, it + 1))
                    .collect(Collectors.joining()))
            .limit(1_000)
            .filter(KeyKinds::isId)
            .count();

    assertThat(recognized).isGreaterThan(650);
  }
}
