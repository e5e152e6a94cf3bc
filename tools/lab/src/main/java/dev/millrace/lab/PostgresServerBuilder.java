package dev.millrace.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link PostgresServer}, by default a small one with durable commits. */
public final class PostgresServerBuilder {

  private @Nullable Path binary;
  private List<String> wrapper = List.of();
  private final Map<String, String> settings = new LinkedHashMap<>();

  PostgresServerBuilder() {
    settings.put("listen_addresses", "127.0.0.1");
    settings.put("unix_socket_directories", "");
    settings.put("max_connections", "50");
    settings.put("shared_buffers", "32MB");
    // These files are removed with its folder. A killed server would leave files in /dev/shm.
    settings.put("dynamic_shared_memory_type", "mmap");
    settings.put("timezone", "UTC");
    settings.put("log_timezone", "UTC");
  }

  /** The postgres to run, with its initdb beside it; by default what {@link Binaries} finds. */
  public PostgresServerBuilder binary(Path postgres) {
    binary = postgres;
    return this;
  }

  /**
   * Whether commits wait for the disk (the default). Without fsync, only a crash of the machine
   * loses data, not {@link PostgresServer#kill}, and recovery is seconds faster on a slow disk.
   */
  public PostgresServerBuilder fsync(boolean on) {
    return setting("fsync", on ? "on" : "off");
  }

  /** Any other line of its configuration: {@code ("max_connections", "5")}. */
  public PostgresServerBuilder setting(String name, String value) {
    settings.put(name, value);
    return this;
  }

  /** Runs the server through a command that executes the words after it, such as {@code env}. */
  public PostgresServerBuilder through(List<String> command) {
    wrapper = command;
    return this;
  }

  /**
   * Makes its data folder, starts the server and waits until it answers.
   *
   * @throws ServerUnavailable when it is not found or does not get ready; nothing is left over
   */
  public PostgresServer start() {
    Path postgres = binary != null ? binary : Binaries.system().postgres();
    Version version = Binaries.version(postgres);
    try {
      List<String> prefix =
          Stream.concat(OrdinaryUser.prefix("PostgreSQL").stream(), wrapper.stream()).toList();
      PostgresServer server =
          new PostgresServer(
              prefix,
              postgres,
              version,
              ServerProcess.scratchFolder("millrace-postgres-"),
              lines());
      try {
        server.initialize();
        server.startOnFreePort();
      } catch (IOException | RuntimeException e) {
        server.close();
        throw e;
      }
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String lines() {
    return settings.entrySet().stream()
        .map(line -> line.getKey() + " = '" + line.getValue().replace("'", "''") + "'\n")
        .collect(Collectors.joining());
  }
}
