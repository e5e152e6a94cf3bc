package dev.millrace.bench.connectors;

import dev.millrace.bench.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Locates Millrace's connector zip, and the other connectors that its build downloads. */
public final class ConnectorFiles {
  private static final Path BUILT = Program.home().resolve("connect/target");

  private ConnectorFiles() {}

  public static Path millraceZip() throws IOException {
    return find(BUILT, "millrace-connect-.*\\.zip");
  }

  public static Path mongoKafkaJar() throws IOException {
    return find(BUILT.resolve("mongo-kafka"), "mongo-kafka-connect-.*\\.jar");
  }

  public static Path debeziumFolder() {
    return BUILT.resolve("debezium");
  }

  /** The names of the other connectors' jars, for the report. */
  public static String versionsOfPeers() throws IOException {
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
