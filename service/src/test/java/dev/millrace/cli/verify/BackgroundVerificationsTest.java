package dev.millrace.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.api.VerificationInfo;
import dev.millrace.model.Namespace;
import dev.millrace.verify.Findings;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackgroundVerificationsTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, 0, no difference",
    "1, 0, 0, 0, rejected",
    "0, 1, 0, 0, not delivered",
    "0, 0, 1, 0, rows could not",
    "0, 0, 0, 1, 1 view could not"
  })
  void reportsNoDifferenceOnlyIfEveryRowIsEqual(
      long deadLetters, long undelivered, long unsettled, int leftOut, String words) {
    VerificationInfo status =
        BackgroundVerifications.done(
            new Findings(
                Set.of(new Namespace("shop", "totals")),
                leftOut,
                2,
                Map.of(),
                unsettled,
                undelivered,
                deadLetters,
                true,
                0,
                Map.of()),
            "view");
    assertThat(status.message()).contains(words);
    assertThat(status.differences()).isEqualTo(deadLetters + undelivered);
    assertThat(status.equal())
        .isEqualTo(status.message().contains("no difference"))
        .isEqualTo(words.equals("no difference"));
  }
}
