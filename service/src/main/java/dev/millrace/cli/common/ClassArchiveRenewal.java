package dev.millrace.cli.common;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Deletes the launcher's class archive if it lacks many classes, so that the next run writes a new
 * one. The JVM archives what the first run loaded, and never adds to that. A first run that ends
 * early, as with an error in the configuration, would make every later start slow.
 */
public final class ClassArchiveRenewal {
  /** The system property in which the launcher passes the archive's path. */
  private static final String ARCHIVE = "millrace.class.archive";

  /**
   * A run may load this multiple of the archived classes before the archive is deleted. Normal runs
   * of one pipeline vary by less.
   */
  private static final double TOLERATED_GROWTH = 1.2;

  private final Path archive;
  private final Path countFile;
  private final boolean writesArchive;

  ClassArchiveRenewal(Path archive) {
    this.archive = archive;
    this.countFile = Path.of(archive + ".count");
    this.writesArchive = !Files.exists(archive);
  }

  /** Checks the archive when the JVM exits. Call it only from a {@code main} method. */
  public static void install() {
    String archive = System.getProperty(ARCHIVE);
    if (archive != null) {
      ClassArchiveRenewal renewal = new ClassArchiveRenewal(Path.of(archive));
      Runnable atExit =
          () -> renewal.runEnded(ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
      Runtime.getRuntime().addShutdownHook(new Thread(atExit, "millrace-class-archive"));
    }
  }

  void runEnded(int loadedClasses) {
    try {
      if (writesArchive) {
        Files.writeString(countFile, Integer.toString(loadedClasses));
      } else if (loadedClasses > TOLERATED_GROWTH * archivedClasses()) {
        Files.deleteIfExists(archive);
      }
    } catch (IOException e) {
      // Without an up-to-date archive, the next start is only slower.
    }
  }

  /** Returns the number of classes in the archive, or 0 if it is unknown. */
  private int archivedClasses() {
    try {
      return Integer.parseInt(Files.readString(countFile));
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }
}
