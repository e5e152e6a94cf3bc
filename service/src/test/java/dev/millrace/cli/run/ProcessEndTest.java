package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.OperatingSystemMXBean;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.OutOfMemoryExit;
import dev.millrace.cli.common.StopDeadline;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A process that cannot continue ends, and reports why. */
@SystemTest
class ProcessEndTest {
  private Installation installed;

  /** Prepares as Millrace does, causes the trouble of its second argument, and waits for ever. */
  public static final class Troubled {
    private static final List<Object> HELD = new ArrayList<>();

    private Troubled() {}

    public static void main(String[] args) {
      OutOfMemoryExit.install();
      if (args[0].equals("run")) {
        OutOfMemoryExit.useExitCode(ExitCode.OUT_OF_MEMORY);
      }
      switch (args[1]) {
        case "swallowed" -> Executors.newSingleThreadExecutor().submit(Troubled::fillHeap);
        case "uncaught" -> new Thread(Troubled::fillHeap).start();
        case "logged" ->
            CompletableFuture.runAsync(() -> HELD.add(ByteBuffer.allocateDirect(64 << 20)))
                .whenComplete((done, e) -> LoggerFactory.getLogger("library").debug("failed", e));
        // No system has room for such a stack.
        case "thread" -> new Thread(null, () -> {}, "huge", 1L << 60).start();
        case "hanging" -> {
          Runtime.getRuntime().addShutdownHook(new Thread(Troubled::hangingStop));
          System.out.println("ready");
        }
        case "slow-exit" -> {
          Runtime.getRuntime().addShutdownHook(new Thread(Troubled::cleanStopAndSlowExit));
          System.out.println("ready");
        }
        default -> {
          System.out.println(Runtime.getRuntime().maxMemory());
          return;
        }
      }
      new CompletableFuture<Void>().join();
    }

    private static void fillHeap() {
      while (HELD.size() < Integer.MAX_VALUE) {
        HELD.add(new byte[4096]);
      }
    }

    private static void hangingStop() {
      StopDeadline.start(Duration.ZERO);
      new CompletableFuture<Void>().join();
    }

    private static void cleanStopAndSlowExit() {
      StopDeadline.start(Duration.ofSeconds(5)).confirmStopped();
      new CompletableFuture<Void>().join();
    }
  }

  @BeforeEach
  void install(@TempDir Path folder) throws IOException {
    installed = new Installation(folder, Troubled.class);
  }

  @AfterEach
  void stop() {
    installed.close();
  }

  @ParameterizedTest
  @CsvSource({
    "run, swallowed, 3, the Java heap is too small",
    "tap, uncaught, 1, the Java heap is too small",
    "run, logged, 3, Java has no more direct memory",
    "run, thread, 3, the system allows no more threads"
  })
  void aLackOfMemoryInAnyThreadEndsTheProcess(
      String command, String trouble, int code, String reason) throws Exception {
    Process process = installed.start("-Xmx32m", command, trouble);

    assertThat(process.waitFor()).as(installed.stderr()).isEqualTo(code);
    assertThat(installed.stderr())
        .contains("MR-OUT-OF-MEMORY: Millrace ends, because " + reason)
        .doesNotContain("\tat ");
    assertThat(installed.stdout()).isEmpty();
  }

  @Test
  void sigtermEndsAProcessWhoseStopHangs() throws Exception {
    Process process = installed.start("-Xmx32m", "run", "hanging");
    await().until(() -> installed.stdout().contains("ready"));

    process.destroy();
    assertThat(process.waitFor()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void aSlowExitAfterACleanStopEndsWithoutTheTimeoutError() throws Exception {
    Process process = installed.start("-Xmx32m", "run", "slow-exit");
    await().until(() -> installed.stdout().contains("ready"));

    process.destroy();
    process.waitFor();
    assertThat(installed.stderr()).doesNotContain("MR-STOP-TIMEOUT");
  }

  @Test
  void theDefaultHeapFollowsTheMachine() throws Exception {
    long memory =
        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();

    assertThat(installed.start("", "run", "heap").waitFor()).isZero();
    assertThat(Long.parseLong(installed.stdout().strip()))
        .isBetween(Math.min(memory * 45 / 100, 24L << 30), memory / 2);
  }
}
