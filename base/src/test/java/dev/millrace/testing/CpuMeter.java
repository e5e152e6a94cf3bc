package dev.millrace.testing;

import dev.millrace.lab.ProcStat;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Records the CPU seconds of each test class, with its servers and child processes, for the report
 * at the end of the build. It prints those from one second up, as progress. The first class that
 * uses a shared server pays for its start. JUnit detects this extension.
 */
public final class CpuMeter implements BeforeAllCallback, AfterAllCallback {
  private static final Path FOLDER = Path.of("target", "cpu-reports");

  /** Surefire sends {@link System#err} to a file, but shows what the process itself writes. */
  private static final PrintStream CONSOLE =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

  /** A JVM runs one class at a time. */
  private double secondsAtStart;

  @Override
  public void beforeAll(ExtensionContext context) {
    if (isMeasured(context)) {
      secondsAtStart = seconds();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (isMeasured(context)) {
      String name = context.getRequiredTestClass().getSimpleName();
      double cost = seconds() - secondsAtStart;
      Files.writeString(Files.createDirectories(FOLDER).resolve(name), Double.toString(cost));
      if (cost >= 1) {
        Path module = Path.of("").toAbsolutePath().getFileName();
        CONSOLE.println("%5.0f CPU s  %s: %s".formatted(cost, module, name));
      }
    }
  }

  /** The builds of plugins use these fixtures too, but have no tier and no report. */
  private static boolean isMeasured(ExtensionContext context) {
    return System.getProperty("test.tier") != null && context.getEnclosingTestClasses().isEmpty();
  }

  private static double seconds() {
    return ProcStat.cpuSeconds(ProcessHandle.current().pid());
  }
}
