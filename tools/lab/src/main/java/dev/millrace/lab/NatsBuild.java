package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Builds nats-server from its makers' source. Go checks the source against its checksum database.
 */
final class NatsBuild {
  static final String DEFAULT_VERSION = "2.15.3";

  private static final String MODULE = "github.com/nats-io/nats-server/v2";

  private NatsBuild() {}

  /** Whether asking for the default version would start the compiler. */
  static boolean wouldCompile(Host host) {
    return canGetGo(host) && !isBuilt(host, DEFAULT_VERSION);
  }

  private static boolean isBuilt(Host host, String version) {
    return host.cache().has("nats-server-" + version, "nats-server");
  }

  private static boolean canGetGo(Host host) {
    return host.onPath("go").findAny().isPresent() || host.hasPinnedPlatform();
  }

  /** The program, from the cache or else built into it. */
  static Path natsServer(Host host, String version) throws IOException {
    if (!version.matches("\\d+\\.\\d+\\.\\d+")) {
      throw new IOException("Go needs a whole version, such as " + DEFAULT_VERSION);
    }
    if (!canGetGo(host) && !isBuilt(host, version)) {
      throw new IOException(
          "go is not on PATH, and there is no package of Go for " + host.platform());
    }
    return host.cache()
        .installed(
            "nats-server-" + version,
            "nats-server",
            "building nats-server " + version + " with Go, which takes a minute or two",
            folder -> build(host, version, folder));
  }

  /** The Go of this machine may be missing or too old. conda-forge's is the second choice. */
  private static void build(Host host, String version, Path folder) throws IOException {
    try {
      compile(host.tool("go"), version, folder);
    } catch (IOException failed) {
      if (!host.hasPinnedPlatform()) {
        throw failed;
      }
      compile(CondaPackage.GO.program(host, "go"), version, folder);
    }
  }

  private static void compile(Path go, String version, Path folder) throws IOException {
    Processes.run(
            List.of(
                "env",
                // It may name the files of another Go. Without it, each Go finds its own.
                "GOROOT=",
                "GOBIN=" + folder,
                "CGO_ENABLED=0",
                go.toString(),
                "install",
                MODULE + "@v" + version),
            folder,
            Downloads.DEADLINE)
        .requireSuccess("go install");
  }
}
