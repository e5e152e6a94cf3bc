package dev.millrace.upgrade;

import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.lab.Folders;
import dev.millrace.lab.KafkaServer;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.S3Server;
import dev.millrace.testing.RestoredMongo;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.iceberg.aws.s3.S3FileIO;
import org.jspecify.annotations.Nullable;

/**
 * Servers and files as a released Millrace left them: {@code src/test/resources/fixtures} has them,
 * and says how they are made. The source has its oplog again, so the stored positions are valid as
 * they are.
 */
final class Released implements AutoCloseable {
  final Path folder;
  final MongoServers mongo;
  final NatsServer nats;

  /** These two are costly, so they start only if a test needs them. */
  private @Nullable KafkaServer kafka;

  private @Nullable S3Server s3;

  final String version;
  private final String database = Lab.freshName("released");

  /**
   * @param version the commit that was released
   * @param folder an empty one
   */
  Released(String version, Path folder) throws IOException, SQLException {
    this.version = version;
    this.folder = folder;
    unzip("files/", folder);
    mongo = RestoredMongo.start(file("mongodb.bson.gz"), folder);
    nats = startNats();
    Lab.postgres().createDatabase(database);
    try (Connection connection = DriverManager.getConnection(postgres());
        Statement statement = connection.createStatement()) {
      // Lines with a backslash are for psql.
      statement.execute(
          Files.readString(file("postgres.sql"))
              .lines()
              .filter(line -> !line.startsWith("\\"))
              .collect(Collectors.joining("\n")));
    }
  }

  /** A file among the fixtures, never to be written. */
  Path file(String name) {
    URL found = Released.class.getResource("/fixtures/%s/%s".formatted(version, name));
    try {
      return Path.of(Objects.requireNonNull(found, name).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** How JDBC reaches the restored tables. */
  String postgres() {
    return Lab.postgres().url(database);
  }

  KafkaServer kafka() throws IOException {
    if (kafka == null) {
      kafka = startKafka();
    }
    return kafka;
  }

  /** Has the files of Iceberg's tables. */
  S3Server s3() throws IOException {
    if (s3 == null) {
      s3 = startS3();
    }
    return s3;
  }

  /** Opens the Iceberg tables of a pipeline whose catalog is {@code PIPELINE.db}. */
  IcebergImage lake(String pipeline) throws IOException {
    Map<String, String> properties = new HashMap<>(s3().icebergProperties());
    properties.put("uri", "jdbc:sqlite:" + folder.resolve(pipeline + ".db"));
    return IcebergImage.inS3(S3Server.BUCKET + "/warehouse", properties);
  }

  /** What this configuration among the fixtures refers to. */
  Map<String, String> variables(String configuration) throws IOException {
    String text = Files.readString(file(configuration));
    return new HashMap<>(
        Map.of(
            "SOURCE", mongo.uri(),
            "NATS", nats.url(),
            "KAFKA", text.contains("${KAFKA}") ? kafka().address() : "",
            "S3", text.contains("${S3}") ? s3().endpoint() : "",
            "POSTGRES", Lab.postgres().uri(database),
            "FOLDER", folder.toString(),
            "HTTP_PORT", "0"));
  }

  private void unzip(String below, Path target) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file("files.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().startsWith(below)) {
          Path file = target.resolve(entry.getName().substring(below.length()));
          Files.createDirectories(Objects.requireNonNull(file.getParent()));
          Files.copy(zip, file);
        }
      }
    }
  }

  private NatsServer startNats() throws IOException {
    NatsServer server = NatsServer.builder().start();
    server.kill();
    unzip("nats/", server.logFile().resolveSibling("store"));
    server.restart();
    return server;
  }

  /** The broker gets its files, not only the records: the state topic refers to offsets. */
  private KafkaServer startKafka() throws IOException {
    // The records are as old as the release, so the broker would delete or compact them.
    KafkaServer server =
        KafkaServer.builder()
            .settings("log.retention.ms=-1\nlog.cleaner.min.compaction.lag.ms=" + Long.MAX_VALUE)
            .start();
    server.kill();
    Path data = server.logFile().resolveSibling("data");
    Folders.delete(data);
    unzip("files/kafka/", data);
    server.restart();
    return server;
  }

  private S3Server startS3() throws IOException {
    S3Server server = S3Server.start();
    Path stored = folder.resolve("s3");
    // As the target does: SeaweedFS rejects the SDK's trailing checksums.
    System.setProperty("aws.requestChecksumCalculation", "WHEN_REQUIRED");
    Map<String, String> properties = new HashMap<>(server.icebergProperties());
    properties.put("http-client.type", "urlconnection");
    try (S3FileIO bucket = new S3FileIO();
        Stream<Path> files = Files.walk(stored)) {
      bucket.initialize(properties);
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try (OutputStream out =
            bucket
                .newOutputFile(S3Server.BUCKET + "/" + stored.relativize(file))
                .createOrOverwrite()) {
          Files.copy(file, out);
        }
      }
    }
    return server;
  }

  @Override
  public void close() {
    mongo.close();
    nats.close();
    if (kafka != null) {
      kafka.close();
    }
    if (s3 != null) {
      s3.close();
    }
  }
}
