package dev.millrace.lab;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes temporary folders. Those of tests are in memory if there is plenty: on a disk, creating and
 * syncing their many files takes a tenth of the CPU time. Benchmarks and the demo use the disk.
 */
public final class TemporaryFolders {
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long PLENTY_BYTES = 8L << 30;
  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable:\\s*(\\d+) kB");
  private static final boolean IN_MEMORY =
      Boolean.getBoolean("test.in.memory") && hasPlenty() && canRunScriptsIn(MEMORY);

  private TemporaryFolders() {}

  public static Path create(String prefix) throws IOException {
    return Files.createTempDirectory(parent(), prefix);
  }

  private static boolean hasPlenty() {
    try {
      Matcher available = AVAILABLE.matcher(Files.readString(Path.of("/proc/meminfo")));
      return available.find()
          && Long.parseLong(available.group(1)) * 1024 > PLENTY_BYTES
          && memoryLimitBytes() > PLENTY_BYTES
          && Files.getFileStore(MEMORY).getUsableSpace() > PLENTY_BYTES;
    } catch (IOException notLinux) {
      return false;
    }
  }

  /**
   * Returns the container's memory limit, or else the machine's memory. {@code /proc/meminfo} shows
   * the host's memory even in a container.
   */
  private static long memoryLimitBytes() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  static Path parent() {
    return IN_MEMORY ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
  }

  /** False if the folder is not writable, or is mounted with noexec. */
  static boolean canRunScriptsIn(Path folder) {
    try {
      Path script = Files.createTempFile(folder, "millrace-", ".sh");
      try {
        // On such a mount, the system reports no file as executable.
        return script.toFile().setExecutable(true) && Files.isExecutable(script);
      } finally {
        Files.delete(script);
      }
    } catch (IOException refused) {
      return false;
    }
  }
}
