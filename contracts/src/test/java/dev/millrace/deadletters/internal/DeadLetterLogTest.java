package dev.millrace.deadletters.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.model.Namespace;
import dev.millrace.testing.LoggedWarnings;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeadLetterLogTest {
  private long nowNanos;
  private final DeadLetterLog log = new DeadLetterLog(() -> nowNanos);

  private static DeadLetter letter(String collection, String id) {
    return new DeadLetter(
        new Namespace("shop", collection),
        id,
        Optional.empty(),
        0,
        "",
        "insert",
        "MR-TEST",
        "too large",
        "{\"secret\": 1}");
  }

  @Test
  void logsEachCollectionOnceAMinuteAndLosesNoCount() {
    try (LoggedWarnings lines = new LoggedWarnings()) {
      log.stored(List.of(letter("orders", "o1")));
      for (int i = 2; i <= 1_000; i++) {
        log.stored(List.of(letter("orders", "o" + i)));
      }
      log.stored(List.of(letter("users", "u1")));
      assertThat(lines.text().lines()).hasSize(2);

      nowNanos += DeadLetterLog.PAUSE.toNanos();
      log.stored(List.of());

      assertThat(lines.text().lines())
          .hasSize(3)
          .last()
          .asString()
          .contains("shop.orders", "Number: 999", "document o2,", "too large");
      assertThat(lines.text()).doesNotContain("secret");
    }
  }
}
