package dev.millrace.lab;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The jars that a server or a plugin consists of, fetched by Maven. Pinned by version, and by one
 * hash over all of them.
 *
 * @param name begins the name of the folder
 * @param artifacts as {@code group:artifact:version}; Maven adds what they need
 * @param sha256 SHA-256 of the lines {@code NAME SHA256} of all jars, in the order of their names
 */
public record MavenJars(String name, List<String> artifacts, String sha256) {
  static final String KAFKA = "4.4.0";

  /** About 45 MB. Kafka brings no logging backend, so one is added. */
  static final MavenJars BROKER =
      new MavenJars(
          "kafka",
          List.of("org.apache.kafka:kafka_2.13:" + KAFKA, "org.slf4j:slf4j-simple:1.7.36"),
          "2dc289ad803b1278e1a75602559263b7b1c23da25af19f57cde1bc70e1b460d2");

  /** A worker of Kafka Connect, with the logging backend whose levels it can change. */
  static final MavenJars WORKER =
      new MavenJars(
          "kafka-connect",
          List.of(
              "org.apache.kafka:connect-runtime:" + KAFKA,
              "org.apache.logging.log4j:log4j-slf4j-impl:2.25.5"),
          "39d02cd1f8d984851a0cb8021e7a375e872d138e54f4be8334548b4dfd601331");

  private static final String COPY =
      "org.apache.maven.plugins:maven-dependency-plugin:3.10.0:copy-dependencies";

  private String version() {
    return artifacts.getFirst().split(":")[2];
  }

  Path folderIn(Path cache) {
    return cache.resolve("%s-%s-%s".formatted(name, version(), sha256.substring(0, 12)));
  }

  /**
   * Downloads them unless another process was faster.
   *
   * @throws IOException if the download fails; the message has the reason in one line
   * @throws ServerUnavailable if the checksum differs from the pinned one
   */
  Path fetch(Path maven, CacheFolder cache) throws IOException {
    Path folder = folderIn(cache.folder());
    cache.locked(
        PackageCache.LOCK,
        () -> {
          if (!Files.isDirectory(folder)) {
            cache.report("fetching %s %s".formatted(name, version()));
            Path work = Files.createTempDirectory(cache.folder(), ".fetch-");
            try {
              Files.move(download(maven, work), folder, StandardCopyOption.ATOMIC_MOVE);
            } finally {
              Folders.delete(work);
            }
            cache.report("ready: " + folder);
          }
        });
    return folder;
  }

  private Path download(Path maven, Path work) throws IOException {
    Files.writeString(
        work.resolve("pom.xml"),
        """
        <project xmlns="http://maven.apache.org/POM/4.0.0">
          <modelVersion>4.0.0</modelVersion>
          <groupId>dev.millrace</groupId>
          <artifactId>%s</artifactId>
          <version>1</version>
          <dependencies>
        %s
          </dependencies>
        </project>
        """
            .formatted(
                name, artifacts.stream().map(MavenJars::dependency).collect(Collectors.joining())));
    Path jars = work.resolve("jars");
    Processes.Result result =
        Processes.run(
            withOptions(
                work,
                maven.toString(),
                "-B",
                "-q",
                COPY,
                "-DincludeScope=runtime",
                "-DoutputDirectory=" + jars),
            work,
            PackageCache.FETCH_DEADLINE);
    if (result.status() != 0) {
      String reason =
          result
              .output()
              .lines()
              .filter(line -> line.contains("ERROR"))
              .findFirst()
              .orElse(result.output());
      throw new IOException("Maven could not download it: " + reason);
    }
    String found = sha256(jars);
    if (!found.equals(sha256)) {
      throw new ServerUnavailable(
          ServerUnavailable.WRONG_CHECKSUM,
          "The jars fetched for %s %s have SHA-256 %s together, but %s is expected. They were deleted. Find out why your Maven repository serves other files."
              .formatted(name, version(), found, sha256));
    }
    return jars;
  }

  /** Kafka's POMs declare no repositories. Those that others declare are blocked. */
  private List<String> withOptions(Path work, String... command) throws IOException {
    List<String> all = new ArrayList<>(List.of(command));
    if (!artifacts.getFirst().startsWith("org.apache.kafka:")) {
      Path settings =
          Files.writeString(
              work.resolve("settings.xml"),
              """
              <settings><mirrors><mirror>
                <id>central-alone</id><mirrorOf>*,!central</mirrorOf><url>file:///dev/null</url><blocked>true</blocked>
              </mirror></mirrors></settings>
              """);
      all.addAll(List.of("--global-settings", settings.toString()));
    }
    return all;
  }

  private static String dependency(String artifact) {
    String[] parts = artifact.split(":");
    return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
        .formatted(parts[0], parts[1], parts[2]);
  }

  private static String sha256(Path folder) throws IOException {
    StringBuilder lines = new StringBuilder();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        lines.append("%s %s\n".formatted(file.getFileName(), PackageCache.sha256(file)));
      }
    }
    try {
      byte[] text = lines.toString().getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }
}
