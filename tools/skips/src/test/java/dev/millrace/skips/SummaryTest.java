package dev.millrace.skips;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SummaryTest {
  @TempDir Path root;

  @Test
  void namesTheFailuresOfEveryModuleAndTheCostliestClassesFirst() throws IOException {
    write(
        "core/target/surefire-reports/TEST-a.xml",
        """
        <testsuite>
          <testcase classname="dev.a.CheapTest" name="passes"/>
          <testcase classname="dev.a.CheapTest" name="waits"><skipped/></testcase>
          <testcase classname="dev.a.CheapTest" name="differs"><failure/></testcase>
        </testsuite>
        """);
    write(
        "targets/b/target/failsafe-reports/TEST-b.xml",
        "<testsuite><testcase classname='dev.b.CostlyTest' name='throws'><error/></testcase></testsuite>");
    write("core/target/cpu-reports/CheapTest", "2.25");
    write("targets/b/target/cpu-reports/CostlyTest", "30.0");

    assertThat(Summary.of(new BuildResults(root, Instant.EPOCH), "guards", 1234.2))
        .isEqualTo(
            """
            The costliest classes, in CPU seconds with their servers:
               30  targets/b: CostlyTest
                2  core: CheapTest
            The build took 1,234 CPU seconds. Its budget is 3,300.

            FAILED core: CheapTest#differs
            FAILED targets/b: CostlyTest#throws
            1 tests passed, 2 failed, 1 skipped. For the others, run `bash .ci/run rest`.\
            """);
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }
}
