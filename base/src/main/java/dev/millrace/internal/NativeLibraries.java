package dev.millrace.internal;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses where libraries unpack their native code. They use the temporary folder, but hardened
 * servers mount that with {@code noexec}, and some containers cannot write to it.
 */
public final class NativeLibraries {
  /**
   * The system properties that name where each library unpacks its native code. LZ4 has none, but
   * uses its Java code if the native code does not load.
   */
  static final List<String> FOLDER_PROPERTIES =
      List.of(
          "ZstdTempFolder",
          "org.xerial.snappy.tempdir",
          "org.apache.ratis.thirdparty.io.netty.native.workdir");

  /** The system property that holds the folder, once one is chosen. */
  private static final String CHOSEN = "millrace.native";

  private static final Duration LEFTOVER_AGE = Duration.ofDays(1);

  /**
   * Matches the errors that libraries throw if their native code does not load. After the first
   * one, the JVM reports only that it could not initialize the library's class.
   */
  private static final Pattern LOAD_ERROR =
      Pattern.compile(
          "[a-z.]+(UnsatisfiedLinkError|NativeLibraryNotFoundException|SnappyError)"
              + "|java.lang.(ExceptionInInitializerError|NoClassDefFoundError: Could not initialize).*(zstd|snappy)");

  /** A chain of causes can be circular. */
  private static final int MAX_CAUSES = 20;

  private NativeLibraries() {}

  /**
   * Points the libraries to {@code native} in this folder, if code can run there but not in the
   * temporary folder. A choice of the user, or of an earlier call, stays. It affects the whole
   * process, and must precede the first use of the libraries.
   */
  public static synchronized void fallBackTo(Path folder) {
    fallBackTo(folder, System.getProperties(), NativeLibraries::canRunCode);
  }

  static void fallBackTo(Path parent, Properties system, Predicate<Path> canRunCode) {
    if (system.containsKey(CHOSEN)
        || canRunCode.test(Path.of(system.getProperty("java.io.tmpdir")))) {
      return;
    }
    File folder = parent.resolve("native").toAbsolutePath().toFile();
    if ((folder.mkdirs() || folder.isDirectory()) && canRunCode.test(folder.toPath())) {
      system.put(CHOSEN, folder.toString());
      FOLDER_PROPERTIES.forEach(name -> redirect(name, system));
      removeLeftovers(folder);
    }
  }

  /**
   * Points a target's own library to the chosen folder too, by the system property that it reads.
   */
  public static void redirect(String property) {
    redirect(property, System.getProperties());
  }

  static void redirect(String property, Properties system) {
    if (system.containsKey(CHOSEN)) {
      system.putIfAbsent(property, system.getProperty(CHOSEN));
    }
  }

  /** Whether this error arose because a library could not load its native code. */
  public static boolean isCauseOf(Throwable error) {
    return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(it -> LOAD_ERROR.matcher(it.toString()).lookingAt());
  }

  /** The error to report for one that {@link #isCauseOf} has recognised. */
  public static MillraceException failure(Throwable cause) {
    return Failure.fatal(
        "MR-NATIVE-LIBRARY",
        "a library cannot load its native code. Check that %s is writable and not mounted with noexec, or choose another folder: JAVA_OPTS=-Djava.io.tmpdir=FOLDER"
            .formatted(System.getProperty("java.io.tmpdir")),
        cause);
  }

  /** On a mount with {@code noexec}, the system reports no file as executable. */
  static boolean canRunCode(Path folder) {
    // A random name would add the start of SecureRandom to every command.
    Path probe = folder.resolve("millrace-probe-" + System.nanoTime());
    try {
      boolean runs =
          Files.createFile(probe).toFile().setExecutable(true) && Files.isExecutable(probe);
      Files.delete(probe);
      return runs;
    } catch (IOException notWritable) {
      return false;
    }
  }

  /** A killed process leaves its files, and the system does not clean this folder. */
  private static void removeLeftovers(File folder) {
    long limit = Instant.now().minus(LEFTOVER_AGE).toEpochMilli();
    File[] old =
        folder.listFiles(
            it -> it.getName().matches(".*\\.(so|dylib)(\\.lck)?") && it.lastModified() < limit);
    if (old != null) {
      List.of(old).forEach(File::delete);
    }
  }
}
