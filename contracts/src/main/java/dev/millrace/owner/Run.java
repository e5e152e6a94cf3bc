package dev.millrace.owner;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The time in which one process runs a pipeline, retries included. A pipeline that is killed cannot
 * record its stop. The id of its run lets other pipelines on the same machine see that it has
 * ended, without a heartbeat that would keep an idle target awake.
 */
public final class Run implements AutoCloseable {
  /** The id of a run about which nothing is known. */
  public static final String UNKNOWN = "unknown";

  /** The id of a pipeline that was stopped on request. It keeps its tables as if it ran. */
  static final String STOPPED_ON_REQUEST = "stopped-on-request";

  private static final Set<String> OPEN = ConcurrentHashMap.newKeySet();
  private static final String MACHINE = machine();
  private static final String PROCESS = Long.toString(ProcessHandle.current().pid());

  private final String id = MACHINE + "/" + PROCESS + "/" + randomText();

  public Run() {
    OPEN.add(id);
  }

  public String id() {
    return id;
  }

  @Override
  public void close() {
    OPEN.remove(id);
  }

  /** Whether the run with this id may continue; empty if its process is not visible from here. */
  static Optional<Boolean> isOpen(String id) {
    if (id.isEmpty()) {
      return Optional.of(false);
    }
    if (id.equals(STOPPED_ON_REQUEST)) {
      return Optional.of(true);
    }
    String[] parts = id.split("/");
    if (parts.length != 3 || !parts[0].equals(MACHINE)) {
      return Optional.empty();
    }
    return Optional.of(
        parts[1].equals(PROCESS)
            ? OPEN.contains(id)
            : ProcessHandle.of(Long.parseLong(parts[1])).isPresent());
  }

  /**
   * Returns a text that is equal only for processes that see each other under the same ids. A
   * container has ids of its own, and Linux can hide the processes of other users.
   */
  private static String machine() {
    try {
      String place =
          Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id")).getFirst()
              + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))
              + System.getProperty("user.name");
      return UUID.nameUUIDFromBytes(place.getBytes(StandardCharsets.UTF_8)).toString();
    } catch (IOException notLinux) {
      return randomText();
    }
  }

  private static String randomText() {
    return Long.toHexString(ThreadLocalRandom.current().nextLong());
  }
}
