package dev.millrace.lab;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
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
        DependencyPlugin.LOCK,
        () -> {
          if (!Files.isDirectory(folder)) {
            cache.report("fetching %s %s".formatted(name, version()));
            // This process has the lock, so only a killed process can have left this folder.
            Path work = cache.folder().resolve(".fetch");
            Folders.delete(work);
            Files.createDirectory(work);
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
    DependencyPlugin.run(
        maven,
        work,
        "copy-dependencies",
        withOptions(work, "-DincludeScope=runtime", "-DoutputDirectory=" + jars));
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
  private List<String> withOptions(Path work, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of(options));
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
        lines.append("%s %s\n".formatted(file.getFileName(), Downloads.sha256(file)));
      }
    }
    byte[] text = lines.toString().getBytes(StandardCharsets.UTF_8);
    return Downloads.sha256(new ByteArrayInputStream(text));
  }
}
