package dev.millrace.lab;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The folder of downloaded programs. Its locks have names, so that a slow build does not delay an
 * unrelated download.
 *
 * @param progress gets a line when something is fetched, on the calling thread
 */
record CacheFolder(Path folder, Consumer<String> progress) {
  /** Written last: a folder without it is left from an interrupted installation. */
  static final String READY = "millrace-ready";

  private static final Map<String, Object> MONITORS = new ConcurrentHashMap<>();

  /** Fills an empty folder. */
  @FunctionalInterface
  interface Installation {
    void into(Path folder) throws IOException;
  }

  @FunctionalInterface
  interface Addition {
    void make() throws IOException;
  }

  /**
   * Installs a program unless it is there. It is installed where it stays, because its files may
   * contain their own path.
   *
   * @param name of its folder
   * @param program its path within that folder
   * @param announcement the line of progress if it is not there
   */
  Path installed(String name, String program, String announcement, Installation installation)
      throws IOException {
    Path binary = folder.resolve(name).resolve(program);
    fill(
        name,
        () -> has(name, program),
        home -> {
          report(announcement);
          installation.into(home);
          report("ready: " + binary);
        });
    return binary;
  }

  /** As {@link #installed}, for a library: it reports nothing, and returns the folder. */
  Path filled(String name, Installation installation) throws IOException {
    Path home = folder.resolve(name);
    fill(name, () -> Files.exists(home.resolve(READY)), installation);
    return home;
  }

  private void fill(String name, BooleanSupplier isComplete, Installation installation)
      throws IOException {
    if (isComplete.getAsBoolean()) {
      return;
    }
    locked(
        name,
        () -> {
          if (!isComplete.getAsBoolean()) {
            Path home = folder.resolve(name);
            Folders.delete(home);
            installation.into(Files.createDirectory(home));
            Files.createFile(home.resolve(READY));
          }
        });
  }

  /** Whether {@link #installed} would have nothing to do. */
  boolean has(String name, String program) {
    Path home = folder.resolve(name);
    return Files.exists(home.resolve(READY)) && Files.isExecutable(home.resolve(program));
  }

  void report(String line) {
    progress.accept(line);
  }

  /**
   * Runs the addition under a lock that excludes other threads and processes.
   *
   * @param name of the lock; additions with other names can run at the same time
   * @throws IOException if the folder cannot be created or locked, or the addition fails
   */
  void locked(String name, Addition addition) throws IOException {
    boolean exists = folder.toFile().mkdirs() || Files.isDirectory(folder);
    if (!exists || !TemporaryFolders.canRunScriptsIn(folder)) {
      throw new IOException(
          "%s is not writable, or is mounted with noexec; set XDG_CACHE_HOME to another folder"
              .formatted(folder));
    }
    // A file lock excludes other processes only; within this one it would throw instead of waiting.
    synchronized (MONITORS.computeIfAbsent(name, any -> new Object())) {
      try (FileChannel channel =
              FileChannel.open(
                  folder.resolve(name + ".lock"),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE);
          FileLock lock = channel.lock()) {
        if (!lock.isValid()) {
          throw new IOException("Cannot lock " + folder);
        }
        addition.make();
      }
    }
  }
}
