package dev.millrace.cli.common;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Keeps the class archive with which the launcher speeds up a start.
 *
 * <p>A JVM that fails to write an archive prints an error and exits with code 1. So the launcher
 * does not let it write one at its exit. This class asks for the archive, and only if the folder
 * has just proved to have room.
 *
 * <p>An archive has what its run loaded. A first run that ends early, as with an error in the
 * configuration, would make every later start slow. So a run that loads far more deletes it.
 */
public final class CachedClasses {
  /** The system property in which the launcher passes the archive's path. */
  private static final String ARCHIVE = "millrace.class.archive";

  /**
   * The launcher sets this system property for the commands whose first run may load few classes.
   */
  private static final String RENEWS = "millrace.class.archive.renew";

  /**
   * A run may load this multiple of the archived classes before the archive is deleted. Normal runs
   * of one pipeline vary by less.
   */
  private static final double TOLERATED_GROWTH = 1.2;

  /** About twice what a class needs in an archive. */
  private static final int BYTES_PER_CLASS = 12 << 10;

  /** Other processes keep writing to the disk meanwhile, so this much must stay free. */
  private static final long SPARE_BYTES = 256L << 20;

  private static final AtomicReference<Optional<CachedClasses>> OF_THIS_RUN =
      new AtomicReference<>(Optional.empty());

  private final Path archive;
  private final Path countFile;
  private final boolean isMissing;
  private final boolean renews;
  private final Dump dump;

  /** Writes the loaded classes to a file. */
  @FunctionalInterface
  interface Dump {
    void to(Path file) throws IOException, JMException;
  }

  CachedClasses(Path archive, boolean renews, Dump dump) {
    this.archive = archive;
    this.countFile = Path.of(archive + ".count");
    this.isMissing = !Files.exists(archive);
    this.renews = renews;
    this.dump = dump;
  }

  /** Call it only at the beginning of a {@code main} method. */
  public static void install() {
    OF_THIS_RUN.set(
        Optional.ofNullable(System.getProperty(ARCHIVE))
            .map(it ->
                new CachedClasses(Path.of(it), Boolean.getBoolean(RENEWS), CachedClasses::dumpTo)));
  }

  /**
   * Lets {@link System#exit} run {@link #update}. The JVM keeps the exit code of the first request
   * to exit, so a signal during the writing neither changes that code nor cuts the writing short.
   */
  public static void updateAtExit() {
    try {
      Runtime.getRuntime()
          .addShutdownHook(new Thread(CachedClasses::update, "millrace-class-archive"));
    } catch (IllegalStateException shuttingDown) {
      // A signal came first. StopDeadline then decides whether there is time for the archive.
    }
  }

  /**
   * Call it when the process has done all its work, because writing suspends every thread for about
   * a second. Further calls only wait for the first one.
   */
  public static synchronized void update() {
    OF_THIS_RUN
        .getAndSet(Optional.empty())
        .ifPresent(
            it -> it.runEnded(ManagementFactory.getClassLoadingMXBean().getLoadedClassCount()));
  }

  void runEnded(int loadedClasses) {
    try {
      if (isMissing) {
        write(loadedClasses);
      } else if (renews && loadedClasses > TOLERATED_GROWTH * archivedClasses()) {
        Files.deleteIfExists(archive);
      }
    } catch (IOException | JMException | RuntimeException e) {
      // Without an up-to-date archive, the next start is only slower.
    }
  }

  private void write(int classes) throws IOException, JMException {
    if (Files.getFileStore(archive.getParent()).getUsableSpace()
        < (long) classes * BYTES_PER_CLASS + SPARE_BYTES) {
      return;
    }
    Path part = Files.createTempFile(archive.getParent(), archive.getFileName() + ".", ".part");
    try {
      // Only a write reveals a quota, or a limit for the size of files.
      try (OutputStream trial = Files.newOutputStream(part)) {
        byte[] oneClass = new byte[BYTES_PER_CLASS];
        for (int i = 0; i < classes; i++) {
          trial.write(oneClass);
        }
      }
      Files.delete(part);
      dump.to(part);
      // No other JVM may find half an archive, even after a power failure.
      try (FileChannel written = FileChannel.open(part)) {
        written.force(true);
      }
      Files.writeString(countFile, Integer.toString(classes));
      Files.move(part, archive, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** Does what {@code jcmd PID VM.cds dynamic_dump FILE} does. */
  private static void dumpTo(Path file) throws JMException {
    PrintStream stdout = System.out;
    // The JDK reports its success there.
    System.setOut(new PrintStream(OutputStream.nullOutputStream()));
    try {
      ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "vmCds",
              new Object[] {new String[] {"dynamic_dump", "\"" + file + "\""}},
              new String[] {String[].class.getName()});
    } finally {
      System.setOut(stdout);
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
