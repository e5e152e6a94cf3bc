package dev.millrace.skips;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.ProcStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SkippedTestsTest {
  @Test
  void thisBuildSkippedOnlyWhatIsExpectedAndHasNoFailure() throws IOException {
    BuildResults results =
        new BuildResults(
            Path.of(System.getProperty("build.root")),
            Instant.parse(System.getProperty("build.start")));
    SkipReport report =
        new SkipReport(
            results.skips,
            Boolean.getBoolean("full"),
            !"skip".equals(System.getProperty("servers")));
    System.out.println(report.text());
    String summary = Summary.of(results, System.getProperty("test.tier"), cpuSecondsOfMaven());
    // .ci/run lets Maven continue after failed tests, so that all modules run.
    assertThat(results.failures).withFailMessage(() -> "Tests have failed.\n" + summary).isEmpty();
    assertThat(report.unexpected())
        .as("Unexpected skips: make these tests run, or give the reason in SkipReport")
        .isEmpty();
    // The last step of the build prints this file.
    Files.writeString(Path.of("target/summary.txt"), "\n" + summary + "\n");
  }

  /** Maven starts this JVM through a shell. */
  private static double cpuSecondsOfMaven() {
    return Stream.iterate(
            ProcessHandle.current().parent(),
            Optional::isPresent,
            it -> it.flatMap(ProcessHandle::parent))
        .map(Optional::orElseThrow)
        .filter(it -> it.info().command().orElse("").endsWith("/java"))
        .findFirst()
        .map(maven -> ProcStat.cpuSeconds(maven.pid()))
        .orElse(0.0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"surefire-reports", "failsafe-reports"})
  void findsUnexpectedSkipsInTheReportsOfThisBuild(String reports, @TempDir Path root)
      throws IOException {
    Path file =
        Files.createDirectories(root.resolve("targets/a/target/" + reports)).resolve("TEST-a.xml");
    Files.writeString(
        file,
        """
        <testsuite>
          <testcase classname="dev.a.PoolerTest"><skipped>Assumption failed: no PgBouncer here
            at dev.a.PoolerTest</skipped></testcase>
          <testcase classname="dev.a.LazyTest"><skipped message="later"/></testcase>
          <testcase classname="dev.a.GoodTest"/>
        </testsuite>
        """);
    Instant written = Instant.parse("2026-01-01T00:00:00Z");
    Files.setLastModifiedTime(file, FileTime.from(written));
    List<Skip> skips = new BuildResults(root, written).skips;

    SkipReport usual = new SkipReport(skips, false, true);
    assertThat(usual.unexpected()).containsExactly(new Skip("LazyTest", "later"));
    assertThat(usual.text()).contains("1  they need PgBouncer", "PoolerTest");
    assertThat(new SkipReport(skips, true, true).unexpected()).hasSize(2);
    assertThat(new BuildResults(root, written.plusSeconds(1)).skips).isEmpty();
  }
}
