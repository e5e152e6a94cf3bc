package dev.millrace.bench.leaks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.millrace.lab.Lab;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LeakSearchTest {
  /** For thousands of rounds: {@code ./bench/soak leaks}. */
  @Test
  @SystemTest
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows the machine in /proc")
  void nothingGrowsInAShortRun() throws Exception {
    assumeFalse(Lab.serversSkipped(), "servers=skip");
    assertThat(LeakSearch.run(LeakSearch.FEWEST_ROUNDS, 100, System.out::println)).isEmpty();
  }

  @Test
  void reportsEachThingThatKeepsGrowing() {
    assertThat(Growth.in(footprints(0, 12, 24)))
        .containsExactly(
            "threads: [0, 12, 24]",
            "open files: [0, 12, 24]",
            "temporary bytes: [0, 12000000, 24000000]",
            "[B: [0, 1200, 2400]",
            "org.example.Row: [0, 12, 24]");
  }

  @Test
  void acceptsCountsThatLevelOffOrVary() {
    assertThat(Growth.in(footprints(0, 500, 900, 901))).isEmpty();
    assertThat(Growth.in(footprints(0, 500, 100, 900))).isEmpty();
  }

  private static List<Footprint> footprints(long... counts) {
    return LongStream.of(counts)
        .mapToObj(n ->
            new Footprint(
                Map.of("org.example.Row", n, "java.lang.String", n, "[B", 100 * n),
                n,
                n,
                1_000_000 * n))
        .toList();
  }
}
