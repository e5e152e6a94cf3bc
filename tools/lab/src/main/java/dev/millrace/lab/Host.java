package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The machine on which servers are looked for: its variables, its {@code PATH}, its cache.
 *
 * @param platform such as {@code Linux on amd64}
 * @param progress gets a line when something is fetched, on the calling thread
 */
record Host(Map<String, String> environment, String platform, Consumer<String> progress) {
  /** The platform of all pinned packages. */
  static final String PINNED_PLATFORM = "Linux on amd64";

  Host {
    environment = Map.copyOf(environment);
  }

  /** Puts a server into the cache, unless it is there, and returns its program. */
  @FunctionalInterface
  interface Fetch {
    Path run() throws IOException;
  }

  static String thisPlatform() {
    return System.getProperty("os.name") + " on " + System.getProperty("os.arch");
  }

  /** The value of a variable; empty if it is not set. */
  String variable(String name) {
    return environment.getOrDefault(name, "");
  }

  /** A variable that is set wrongly is an error, not a reason to look elsewhere. */
  Optional<Path> programNamedBy(String variable) {
    String value = variable(variable);
    if (value.isEmpty()) {
      return Optional.empty();
    }
    Path binary = Path.of(value);
    if (!Files.isRegularFile(binary) || !Files.isExecutable(binary)) {
      throw new ServerUnavailable(
          ServerUnavailable.NOT_FOUND,
          variable + " is " + value + ", which is not an executable file: correct or unset it.");
    }
    return Optional.of(binary);
  }

  /** Every program of this name on the {@code PATH}, in its order. */
  Stream<Path> onPath(String name) {
    return Stream.of(variable("PATH").split(":"))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable);
  }

  /** A program that fetches servers, such as {@code mvn}. */
  Path tool(String name) throws IOException {
    return onPath(name).findFirst().orElseThrow(() -> new IOException(name + " is not on PATH"));
  }

  CacheFolder cache() {
    String base = variable("XDG_CACHE_HOME");
    Path folder =
        base.isEmpty()
            ? Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".cache")
            : Path.of(base);
    return new CacheFolder(folder.resolve("millrace").toAbsolutePath(), progress);
  }

  boolean hasPinnedPlatform() {
    return platform.equals(PINNED_PLATFORM);
  }

  void requirePinnedPlatform() throws IOException {
    if (!hasPinnedPlatform()) {
      throw new IOException("there is no package for " + platform);
    }
  }

  /**
   * Fetches a server, or else takes the first one that is installed.
   *
   * @param server with its version, as a person would look for it
   * @param howToName advice on how to name an installed one
   * @throws ServerUnavailable with one sentence that says what to install
   */
  static Path fetchedOrInstalled(
      Fetch fetch, Stream<Path> installed, String server, String howToName) {
    try {
      return fetch.run();
    } catch (IOException e) {
      return installed
          .findFirst()
          .orElseThrow(() ->
              new ServerUnavailable(
                  ServerUnavailable.NOT_FOUND,
                  "Install %s and %s, because Millrace cannot download it (%s)."
                      .formatted(server, howToName, e.getMessage())));
    }
  }

  static Predicate<Path> hasVersion(Predicate<Version> wanted) {
    return binary -> {
      try {
        return wanted.test(Binaries.version(binary));
      } catch (ServerUnavailable e) {
        // A program that cannot run on this machine counts as missing.
        return false;
      }
    };
  }
}
