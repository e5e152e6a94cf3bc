package dev.millrace.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.bench.report.Machine.CpuTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What the benchmarks say about the conditions that they measure in. */
class SettingTest {
  @Test
  void millraceIsMeasuredWithOptionsOfItsLauncher() throws IOException {
    assertThat(Files.readString(Path.of("..", "millrace"))).contains(Jvm.OPTIONS_OF_MILLRACE);
  }

  @Test
  void stolenTimeIsAShareOfTheTimeThatWasNotIdle() {
    CpuTimes before = CpuTimes.of("cpu  1000 0 500 9000 40 0 10 70 0 0");
    CpuTimes after = CpuTimes.of("cpu  1050 0 520 9900 90 0 15 95 0 0");
    assertThat(after.stolenSince(before)).isEqualTo(0.25);
  }
}
