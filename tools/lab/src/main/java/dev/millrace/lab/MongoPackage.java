package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One of conda-forge's builds of MongoDB, with {@code mongod} and {@code mongos}. Those of 8.x are
 * debug builds, which need much more CPU time, so the default is older.
 *
 * @param build conda-forge's name of the build for Linux on x86-64
 */
record MongoPackage(Version version, String build) {
  static final String DEFAULT_VERSION = "7.0";

  private static final List<MongoPackage> PINNED =
      List.of(
          new MongoPackage(new Version(5, 0, 3), "h9d7aa6a_2"),
          new MongoPackage(new Version(6, 0, 16), "h4be24d9_1"),
          new MongoPackage(new Version(7, 0, 34), "he2e579a_0"),
          new MongoPackage(new Version(8, 0, 23), "h8ca7601_0"),
          new MongoPackage(new Version(8, 3, 7), "hc064ac0_0"));

  /**
   * @param version such as {@code 7.0} or {@code 7.0.34}
   */
  static MongoPackage of(String version) throws IOException {
    return PINNED.stream()
        .filter(pinned -> pinned.version.matches(version))
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "it has packages of "
                    + PINNED.stream()
                        .map(pinned -> pinned.version.toString())
                        .collect(Collectors.joining(", "))));
  }

  /** Its {@code mongod}, from the cache or else installed into it. */
  Path mongod(Host host) throws IOException {
    return conda().program(host, "mongod");
  }

  /** The {@code mongod} of each version that the cache has, the newest first. */
  static Stream<Path> cached(Host host) {
    return PINNED.reversed().stream().flatMap(it -> it.conda().cached(host, "mongod").stream());
  }

  private CondaPackage conda() {
    return new CondaPackage("mongodb", "MongoDB", version.toString(), build);
  }
}
