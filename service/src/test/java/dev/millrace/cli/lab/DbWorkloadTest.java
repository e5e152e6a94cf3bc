package dev.millrace.cli.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import dev.millrace.cli.Main;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.lab.QuickJvm;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command as somebody types it; on real servers, where it needs any. */
@SystemTest
class DbWorkloadTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  @TempDir Path folder;

  @Test
  @NeedsServers
  void insertsTheRequestedDocumentsAndKeepsExistingOnes() {
    String database = Lab.freshName("db_workload");
    MongoCollection<BsonDocument> data = collection(database, "data");
    BsonDocument foreign = BsonDocument.parse("{_id: 1, temperature: 42.42}");
    data.insertOne(foreign);
    Map<String, String> environment =
        Map.of("MONGODB_URL", Lab.mongo().uri(), "MONGODB_DATABASE", database);

    assertThat(execute(environment, "--documents", "200", "--rate", "0")).isZero();

    assertThat(text(out)).startsWith("wrote to " + database + ".data: 200 inserts, ");
    // A slow run adds a line of progress every few seconds.
    assertThat(text(err))
        .matches(
            "writing to %1$s\\.data with seed 1\n(%1$s\\.data  \\d+ inserts, .*/s\n)*"
                .formatted(database));
    assertThat(data.find(BsonDocument.parse("{_id: 1}")).first()).isEqualTo(foreign);
    long before = data.countDocuments();
    assertThat(before).isGreaterThan(50);

    assertThat(execute(environment, "--documents", "200", "--rate", "0")).isZero();

    assertThat(text(err)).contains("continuing after document 19");
    assertThat(data.countDocuments()).isGreaterThan(before);
  }

  @Test
  @NeedsServers
  void optionsOverrideTheEnvironment() {
    String database = Lab.freshName("db_workload");
    assertThat(
            execute(
                Map.of(
                    "MONGODB_URL",
                    "mongodb://127.0.0.1:" + Ports.free() + "/",
                    "MONGODB_COLLECTION",
                    "no"),
                "--mongodb-url=" + Lab.mongo().uri(),
                "--database=" + database,
                "--collection=yes",
                "--documents=5",
                "--document-size=4KiB",
                "--rate=1000"))
        .as(text(err))
        .isZero();

    assertThat(collection(database, "yes").countDocuments()).isBetween(1L, 5L);
  }

  @Test
  @NeedsServers
  void signalStopsItWithExitCodeZero() throws Exception {
    String database = Lab.freshName("db_workload");
    Path said = folder.resolve("out");
    Path told = folder.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(
                QuickJvm.command(
                    "-Xmx128m",
                    "-cp",
                    System.getProperty("java.class.path"),
                    "dev.millrace.cli.Main",
                    "db-workload",
                    "--rate=200"))
            .redirectOutput(said.toFile())
            .redirectError(told.toFile());
    builder.environment().put("MONGODB_URL", Lab.mongo().uri());
    builder.environment().put("MONGODB_DATABASE", database);
    Process process = builder.start();
    try {
      MongoCollection<BsonDocument> data = collection(database, "data");
      await().until(() -> !process.isAlive() || data.countDocuments() >= 5);
      process.destroy();
      assertThat(process.waitFor(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(told)).isZero();
    assertThat(Files.readString(said))
        .startsWith("wrote to " + database + ".data: ")
        .hasLineCount(1);
    assertThat(Files.readString(told)).contains("press Ctrl-C to stop");
  }

  @Test
  @NeedsServers
  void uninitiatedMemberIsReportedWithTheCommandToType() {
    try (MongoServers servers =
        MongoServers.builder().kind(MongoServers.Kind.UNINITIATED).start()) {
      for (String url : List.of(servers.uri(), servers.directUri(0))) {
        assertThat(execute(Map.of("MONGODB_URL", url))).isEqualTo(ExitCode.FAILED);

        assertThat(text(err))
            .startsWith("MR-SOURCE-UNINITIATED: ")
            .contains("Failed to refresh key cache")
            .contains(
                "rs.initiate({_id: \"lab\", members: [{_id: 0, host: \"127.0.0.1:%d\"}]})"
                    .formatted(servers.port(0)))
            .hasLineCount(2)
            .contains("\nWhat to do: ");
      }
    }
  }

  @Test
  @NeedsServers
  void standaloneServerIsUsedWithAWarning() {
    try (MongoServers servers = MongoServers.builder().kind(MongoServers.Kind.STANDALONE).start()) {
      String host = "127.0.0.1:" + servers.port(0);
      assertThat(
              execute(
                  Map.of("MONGODB_URL", "mongodb://" + host + "/"), "--documents=5", "--rate=0"))
          .isZero();

      assertThat(text(err))
          .startsWith("WARNING MR-SOURCE-STANDALONE: ")
          .contains("40573")
          .contains("--replSet rs0")
          .contains("rs.initiate({_id: \"rs0\", members: [{_id: 0, host: \"" + host + "\"}]})");

      assertThat(
              execute(
                  Map.of("MONGODB_URL", "mongodb://" + host + "/?replicaSet=shop"),
                  "--documents=5"))
          .isEqualTo(ExitCode.FAILED);
      assertThat(text(err))
          .startsWith("MR-SOURCE-STANDALONE: ")
          .contains("--replSet shop")
          .contains("rs.initiate({_id: \"shop\"");
    }
  }

  @Test
  @NeedsServers
  void refusedWriteIsReportedWithItsCause() {
    String database = Lab.freshName("db_workload");
    Map<String, String> environment =
        Map.of("MONGODB_URL", Lab.mongo().uri(), "MONGODB_DATABASE", database);
    Lab.mongo().client().getDatabase(database).createView("view", "data", List.of());

    assertThat(execute(environment, "--collection=view", "--documents=5"))
        .isEqualTo(ExitCode.FAILED);
    assertThat(text(err))
        .contains("\nMR-SOURCE-REFUSED: ", "error 166", "view", "\nWhat to do: ")
        .hasLineCount(3);

    collection(database, "unique")
        .createIndex(
            BsonDocument.parse("{revision: 1}"),
            new com.mongodb.client.model.IndexOptions().unique(true));
    assertThat(execute(environment, "--collection=unique", "--rate=0", "--documents=50"))
        .isEqualTo(ExitCode.FAILED);
    assertThat(text(err)).contains("\nMR-WORKLOAD-DUPLICATE: ", "\nWhat to do: ").hasLineCount(3);
  }

  @Test
  void missingUriErrorShowsHowToSetIt() {
    assertThat(execute(Map.of())).isEqualTo(ExitCode.USAGE);

    assertThat(text(err))
        .startsWith("MR-CONFIG: MONGODB_URL: found nothing; expected ")
        .contains("mongodb://localhost:27017/?replicaSet=rs0", "--mongodb-url")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource({
    "mongodb://u:hunter2@/, a b, MONGODB_URL, MONGODB_DATABASE",
    "http://u:hunter2@h/, data, MONGODB_URL, mongodb://"
  })
  void allConfigurationErrorsAreReportedWithoutSecrets(
      String url, String database, String first, String second) {
    Map<String, String> environment = new HashMap<>();
    environment.put("MONGODB_URL", url);
    environment.put("MONGODB_DATABASE", database);

    assertThat(execute(environment)).isEqualTo(ExitCode.USAGE);

    assertThat(text(err))
        .startsWith("MR-CONFIG: ")
        .contains(first, second)
        .doesNotContain("hunter2")
        .hasLineCount(1);
  }

  private static MongoCollection<BsonDocument> collection(String database, String name) {
    return Lab.mongo().client().getDatabase(database).getCollection(name, BsonDocument.class);
  }

  /** What was said before is forgotten. */
  private int execute(Map<String, String> environment, String... options) {
    out.reset();
    err.reset();
    String[] line = new String[options.length + 1];
    line[0] = "db-workload";
    System.arraycopy(options, 0, line, 1, options.length);
    return Main.execute(
        new Console(
            environment,
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8)),
        line);
  }

  private static String text(ByteArrayOutputStream stream) {
    return stream.toString(StandardCharsets.UTF_8);
  }
}
