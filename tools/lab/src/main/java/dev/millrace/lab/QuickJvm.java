package dev.millrace.lab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * JVMs that live for seconds, as in tests: they start with little CPU time, and never become fast.
 */
public final class QuickJvm {
  /** {@code .mvn/quick-jvm.options} has the same for the JVMs that Maven starts. */
  public static final List<String> FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          // Otherwise loading and compiling classes causes full collections.
          "-XX:MetaspaceSize=256m",
          "-XX:ReservedCodeCacheSize=512m",
          "-XX:-UsePerfData",

          // Checking the bytecode loads many classes that never run.
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",

          // Only Linux has huge pages, and warns on stdout if they are switched off.
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UseTransparentHugePages",
          "-Xlog:disable");

  private QuickJvm() {}

  /** The program {@code java} of this JDK. */
  static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /** Returns a mutable list of {@link #FLAGS} followed by these. */
  public static List<String> flags(String... more) {
    List<String> flags = new ArrayList<>(FLAGS);
    flags.addAll(List.of(more));
    return flags;
  }

  /** Returns a mutable command line with these arguments. */
  public static List<String> command(String... arguments) {
    List<String> command = flags(arguments);
    command.addFirst(java());
    return command;
  }
}
