package dev.millrace.cli.cutover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.targets.Cutover.Estimate;
import dev.millrace.verify.Findings;
import dev.millrace.verify.IncrementalFindings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StopForecastTest {
  private static List<String> lines(
      long documents, long changed, boolean stored, List<Estimate> steps) {
    Findings found =
        new Findings(
            Set.of(new Namespace("shop", "orders")),
            0,
            documents,
            Map.of(),
            0,
            0,
            0,
            true,
            0,
            Map.of());
    IncrementalFindings result =
        new IncrementalFindings(found, 1, changed, Duration.ofSeconds(60), stored);
    return new StopForecast(
            Duration.ofSeconds(10),
            Duration.ofMillis(200),
            new DocumentCheck.Round(result, Duration.ofSeconds(4)),
            steps)
        .lines().stream().map(String::strip).toList();
  }

  @Test
  void namesTheLongestPartFirstAndWhatWaitingCosts() {
    assertThat(lines(6_000, 6_000, true, List.of(new Estimate("copy", Duration.ofSeconds(40)))))
        .containsExactly(
            "Applications would be stopped for about 57 s:",
            "40 s  copy",
            "10 s  watching for writes (--quiet-for)",
            "4 s  comparing changed documents",
            "3 s  starting, and checking definitions",
            "At the present rate of writes, each hour until then adds about 72 s. Repeat the dry run just before the stop.");
  }

  @Test
  void sumsUpShortStepsAndPromisesNothingWithoutAProof() {
    assertThat(
            lines(
                6_000,
                0,
                false,
                Collections.nCopies(106, new Estimate("index", Duration.ofMillis(500)))))
        .startsWith("Applications would be stopped for about 70 s:")
        .contains("4 s  comparing whole collections, for the reasons above")
        .endsWith("50 s  100 shorter steps");
  }
}
