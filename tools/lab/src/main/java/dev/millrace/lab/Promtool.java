package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Prometheus's tool for testing rules. conda-forge's package lacks it, but Debian's has it. */
public final class Promtool {
  private final Path program;

  private Promtool(Path program) {
    this.program = program;
  }

  /**
   * The one on {@code PATH}, else the system's package, unpacked into the cache. Installing that
   * package would start a server.
   *
   * @throws IOException if there is neither
   */
  public static Promtool find() throws IOException {
    Host host =
        new Host(System.getenv(), Host.thisPlatform(), line -> System.err.println("lab: " + line));
    Optional<Path> installed = host.onPath("promtool").findFirst();
    return new Promtool(
        installed.isPresent()
            ? installed.get()
            : host.cache()
                .installed(
                    "promtool",
                    "usr/bin/promtool",
                    "fetching promtool with apt-get",
                    Promtool::unpack));
  }

  private static void unpack(Path folder) throws IOException {
    // In Debian 12, it has no package of its own.
    String script =
        "(apt-get download promtool || apt-get download prometheus) && dpkg -x *.deb . && rm *.deb";
    Processes.run(List.of("sh", "-c", script), folder, Downloads.DEADLINE)
        .requireSuccess("apt-get download");
  }

  /** Runs a file of unit tests, and returns the report if one fails. */
  public Optional<String> failures(Path tests) throws IOException {
    Processes.Result result =
        Processes.run(
            List.of(program.toString(), "test", "rules", tests.toString()), Duration.ofMinutes(5));
    return result.status() == 0 ? Optional.empty() : Optional.of(result.output());
  }
}
