package dev.millrace.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** What the build of the connector made, and the peers that it fetched. */
final class ConnectorFiles {
  private static final Path BUILT = Program.home().resolve("connect/target");

  private ConnectorFiles() {}

  static Path millraceZip() throws IOException {
    return find(BUILT, "millrace-connect-.*\\.zip");
  }

  static Path mongoKafkaJar() throws IOException {
    return find(BUILT.resolve("mongo-kafka"), "mongo-kafka-connect-.*\\.jar");
  }

  static Path debeziumFolder() {
    return BUILT.resolve("debezium");
  }

  /** For people: the names of their jars. */
  static String versionsOfPeers() throws IOException {
    Path debezium = find(debeziumFolder(), "debezium-connector-mongodb-.*\\.jar");
    return mongoKafkaJar().getFileName() + ", " + debezium.getFileName();
  }

  private static Path find(Path folder, String name) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(file -> file.getFileName().toString().matches(name))
          .findFirst()
          .orElseThrow(() -> new IOException("no file %s in %s".formatted(name, folder)));
    }
  }
}
