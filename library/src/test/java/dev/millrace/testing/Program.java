package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.QuickJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A running program, on the Java of this build. */
public final class Program implements AutoCloseable {
  private final Process process;
  private final Path output;

  public Program(Path folder, List<String> command) throws IOException {
    output = Files.createTempFile(folder, "program", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    // It lives for seconds. But it checks its bytecode, which shows libraries that do not fit.
    List<String> flags = QuickJvm.flags("-XX:+BytecodeVerificationRemote");
    builder.environment().put("JDK_JAVA_OPTIONS", String.join(" ", flags));
    // No archive of classes for a program that is started once.
    builder.environment().put("XDG_CACHE_HOME", "/dev/null");
    process = builder.start();
    process.getOutputStream().close();
  }

  /** All that it printed. */
  public String output() {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  public int awaitExit() {
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).as("the program ends").isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return process.exitValue();
  }

  /** As Ctrl-C does. */
  @Override
  public void close() {
    process.destroy();
    awaitExit();
  }
}
