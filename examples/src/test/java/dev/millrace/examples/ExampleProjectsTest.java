package dev.millrace.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.testing.Program;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.bson.Document;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The projects in this folder, built and run as their users do it. */
@DisabledIfSystemProperty(named = "servers", matches = "skip")
@SystemTest
class ExampleProjectsTest {
  private final String database = Lab.freshName("shop");
  private final String uri = Lab.mongo().uri(database);
  private final MongoCollection<Document> orders =
      Lab.mongo().client().getDatabase(database).getCollection("orders");
  @TempDir Path folder;
  private Installation installation;

  @BeforeEach
  void install() throws IOException {
    installation = new Installation(folder);
    orders.insertMany(List.of(new Document("_id", 1), new Document("_id", 2)));
  }

  private static void awaitUntil(ThrowingRunnable holds) {
    await().untilAsserted(holds);
  }

  @Test
  void aTargetWorksFromTheFolderOfPlugins() throws IOException {
    Path project = installation.project("target-json-files");
    installation.build(project);
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    Files.copy(
        project.resolve("target/millrace-target-json-files-1.jar"), plugins.resolve("json.jar"));
    Files.writeString(plugins.resolve("damaged.jar"), "disturbs no other plugin");
    Files.writeString(
        folder.resolve("millrace.yaml"),
        """
        http: {port: 0}
        pipelines:
          - name: files
            source: {uri: "%s"}
            sink: {type: json_files, folder: files}
        """
            .formatted(uri));
    Path file = folder.resolve("files").resolve(database + ".orders.json");

    try (Program millrace = installation.millrace("run", "millrace.yaml")) {
      awaitUntil(() ->
          assertThat(file)
              .as(millrace::output)
              .hasContent("{\"1\": {\"_id\": 1}, \"2\": {\"_id\": 2}}"));
      orders.updateOne(new Document("_id", 1), Updates.set("city", "Paris"));
      orders.deleteOne(new Document("_id", 2));
      awaitUntil(() -> assertThat(file).hasContent("{\"1\": {\"_id\": 1, \"city\": \"Paris\"}}"));
      assertThat(millrace.output()).contains("continues without the plugin damaged.jar");
    }
  }

  @Test
  void aTargetOnTheTableWriterCopiesAndVerifies() throws IOException {
    Path project = installation.project("target-json-rows");
    installation.build(project);
    Files.copy(
        project.resolve("target/millrace-target-json-rows-1.jar"),
        Files.createDirectory(folder.resolve("plugins")).resolve("rows.jar"));
    Files.writeString(
        folder.resolve("millrace.yaml"),
        """
        http: {port: 0}
        pipelines:
          - name: rows
            source: {uri: "%s"}
            sink: {type: json_rows, folder: rows, max_kb: 1}
        """
            .formatted(uri));
    orders.insertOne(new Document("_id", 3).append("note", "x".repeat(1_000)));
    Path table = folder.resolve("rows/orders");

    try (Program millrace = installation.millrace("run", "millrace.yaml")) {
      awaitUntil(() -> assertThat(table.resolve("2.json")).as(millrace::output).exists());
      awaitUntil(() ->
          assertThat(folder.resolve("rows/millrace_dead_letters"))
              .isDirectoryContaining("glob:**.json"));
      orders.updateOne(new Document("_id", 1), Updates.set("city", "Paris"));
      awaitUntil(() -> assertThat(table.resolve("1.json")).exists().content().contains("Paris"));
      try (Program letters = installation.millrace("deadletters", "list", "-f", "millrace.yaml")) {
        assertThat(letters.awaitExit()).as(letters::output).isZero();
        assertThat(letters.output()).contains("MR-TABLES-MISFIT");
      }
      orders.deleteOne(new Document("_id", 3));
      try (Program verify = installation.millrace("verify", "-f", "millrace.yaml")) {
        assertThat(verify.awaitExit()).as(verify::output).isZero();
        assertThat(verify.output()).contains("\"documents\":2,", "\"undelivered\":0,");
      }
    }
  }

  @Test
  void programsUseTheLibrary() throws IOException {
    Path project = installation.project("embedded");
    installation.build(project);
    Path copy = folder.resolve("copy.db");
    try (Program printing = start(project, "PrintChanges", uri);
        Program copying = start(project, "CopyToSqlite", uri, copy.toString())) {
      awaitUntil(() ->
          assertThat(printing.output()).contains("READ " + database + ".orders 2 {\"_id\": 2}"));
      awaitUntil(() -> assertThat(rows(copy)).as(copying::output).isEqualTo(2));
    }
  }

  private static Program start(Path project, String... nameAndArguments) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(List.of(java, "-cp", "target/classes:target/lib/*"));
    command.addAll(List.of(nameAndArguments));
    return new Program(project, command);
  }

  private static int rows(Path file) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement();
        ResultSet count = statement.executeQuery("SELECT count(*) FROM documents")) {
      return count.getInt(1);
    }
  }
}
