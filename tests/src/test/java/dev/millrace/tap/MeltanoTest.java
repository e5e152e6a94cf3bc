package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Main;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.QuickJvm;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repository;
import dev.millrace.testing.SystemTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code meltano.yml} of the tap's guide with Meltano and its PostgreSQL loader. */
@NeedsServers
@SystemTest
// The first run installs Meltano, which can take ten minutes on a busy machine.
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class MeltanoTest {
  private static final String GUIDE =
      Repository.read(Repository.root().resolve("docs/guides/tap.md"));
  private static final int DOCUMENTS = 1_500;
  private static final int DEADLINE_MINUTES = 4;

  /** Passes the messages up to the first state after a record, and fails like a killed tap. */
  private static final String INTERRUPTION =
      """
       | awk '{ print } /^."type": "RECORD"/ { sent = 1 } sent && /^."type": "STATE"/ { exit 137 }'\
      """;

  private final String database = Lab.freshName("meltano");
  private final Map<String, String> environment = new HashMap<>();

  @TempDir private Path project;

  @Test
  void theTableEqualsTheCollectionAfterChangesAnInterruptionAndAFullRefresh() throws Exception {
    // The guide names the database, and discovery reads all databases of a server.
    try (MongoServers mongo = MongoServers.replicaSet()) {
      createProject(mongo);
      MongoCollection<Document> orders =
          mongo
              .client()
              .getDatabase("shop")
              .getCollection("orders")
              .withWriteConcern(WriteConcern.MAJORITY);
      orders.insertMany(IntStream.range(0, DOCUMENTS).mapToObj(MeltanoTest::order).toList());
      run();
      assertThat(rows()).hasSize(DOCUMENTS).isEqualTo(documents(orders));

      orders.insertOne(order(DOCUMENTS));
      orders.updateOne(Filters.eq("_id", 1), Updates.set("status", "paid"));
      orders.deleteOne(Filters.eq("_id", 2));
      assertThat(run()).contains("3 records written");
      assertThat(rows()).isEqualTo(documents(orders));

      // Only the rest of the refresh can deliver these: they precede its position in the oplog.
      orders.updateOne(Filters.eq("_id", 1_400), Updates.set("status", "paid"));
      orders.deleteOne(Filters.eq("_id", 1_401));
      installTap(INTERRUPTION);
      Written interrupted = meltano("--full-refresh");
      assertThat(interrupted.code()).as(interrupted.out()).isNotZero();
      assertThat(rows()).as("the table keeps its rows during a refresh").hasSize(DOCUMENTS);

      installTap("");
      assertThat(run()).contains("499 documents read");
      assertThat(rows()).isEqualTo(documents(orders));

      orders.deleteOne(Filters.eq("_id", 3));
      try (Connection connection = connect();
          Statement statement = connection.createStatement()) {
        statement.execute("UPDATE shop.orders SET status = 'damaged'");
      }
      run("--full-refresh");
      assertThat(rows()).isEqualTo(documents(orders));

      orders.updateOne(Filters.eq("_id", 4), Updates.set("status", "paid"));
      assertThat(run()).doesNotContain("documents read");
      assertThat(rows()).isEqualTo(documents(orders));
    }
  }

  @Test
  void onlyTheSelectedFieldsArrive() throws Exception {
    try (MongoServers mongo = MongoServers.replicaSet()) {
      createProject(mongo);
      Files.writeString(
          project.resolve("meltano.yml"),
          firstBlock("yaml")
              .replace(
                  "- shop-*.*", "- shop-users.profile.*\n        - '!shop-users.profile.ssn'"));
      mongo
          .client()
          .getDatabase("shop")
          .getCollection("users")
          .withWriteConcern(WriteConcern.MAJORITY)
          .insertOne(
              Document.parse(
                  "{_id: 1, email: 'private', profile: {city: 'Oslo', ssn: 'private'}}"));
      run();
      assertThat(user()).contains("\"profile\": {\"city\": \"Oslo\"}").doesNotContain("private");
    }
  }

  @Test
  void aWildcardExcludesAFieldThatDiscoveryDoesNotList() throws Exception {
    try (MongoServers mongo = MongoServers.replicaSet()) {
      createProject(mongo);
      Files.writeString(
          project.resolve("meltano.yml"),
          firstBlock("yaml").replace("- shop-*.*", "- shop-*.*\n        - '!shop-users.*_token'"));
      // Discovery lists only the first 300 fields of a nested object.
      Document settings = new Document();
      IntStream.range(0, 310).forEach(it -> settings.append("option_" + it, it));
      mongo
          .client()
          .getDatabase("shop")
          .getCollection("users")
          .withWriteConcern(WriteConcern.MAJORITY)
          .insertOne(new Document("settings", settings.append("api_token", "private")));
      run();
      assertThat(user()).contains("option_309").doesNotContain("private");
    }
  }

  private String user() throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT to_jsonb(it) FROM shop.users it")) {
      assertThat(row.next()).isTrue();
      return row.getString(1);
    }
  }

  private static Document order(int id) {
    return new Document("_id", id).append("status", "open").append("total", id + 0.25);
  }

  private void createProject(MongoServers mongo) throws IOException, InterruptedException {
    Files.writeString(project.resolve("meltano.yml"), firstBlock("yaml"));
    Written script = process(List.of("sh", "-c", firstBlock("shell")));
    assertThat(script.code()).as(script.out()).isZero();
    installTap("");

    // The loader is where Meltano would install it, in the versions that the guide names.
    assertThat(GUIDE)
        .contains("pip install " + Programs.MELTANO.requirement())
        .contains(
            "pip_url: %s %s\n"
                .formatted(
                    Programs.TARGET_POSTGRES.requirement(),
                    String.join(" ", Programs.TARGET_POSTGRES.more())));
    Path loader = project.resolve(".meltano/loaders/target-postgres/venv/bin/target-postgres");
    Files.createDirectories(loader.getParent());
    Files.createSymbolicLink(loader, Programs.command(Programs.TARGET_POSTGRES));

    Lab.postgres().createDatabase(database);
    environment.put("MONGODB_URL", mongo.uri());
    environment.put("POSTGRES_URL", Lab.postgres().uri(database).replace("://", "+psycopg://"));
    environment.put("PATH", project.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
    environment.put("MELTANO_CLI_DISABLE_VERSION_CHECK", "true");
    environment.put("MELTANO_SEND_ANONYMOUS_USAGE_STATS", "false");
    environment.put("NO_COLOR", "1");
  }

  private static String firstBlock(String language) {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(GUIDE)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  /** Puts {@code millrace} on the path. The pipe gets the output of all but discovery. */
  private void installTap(String pipe) throws IOException {
    String java =
        QuickJvm.command("-cp", System.getProperty("java.class.path"), Main.class.getName())
            .stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    Path command = Files.createDirectories(project.resolve("bin")).resolve("millrace");
    Files.writeString(
        command,
        """
        #!/bin/sh
        millrace() { %s "$@"; }
        case "$*" in
          *--discover*) millrace "$@" ;;
          *) millrace "$@"%s ;;
        esac
        """
            .formatted(java, pipe));
    Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));
  }

  /** Returns the log of a run that must succeed. */
  private String run(String... options) throws IOException, InterruptedException {
    Written run = meltano(options);
    assertThat(run.code()).as(run.out()).isZero();
    return run.out();
  }

  private Written meltano(String... options) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>();
    line.addAll(List.of(Programs.command(Programs.MELTANO).toString(), "run", "--no-install"));
    line.addAll(List.of(options));
    line.addAll(List.of("tap-millrace", "target-postgres"));
    return process(line);
  }

  private Written process(List<String> line) throws IOException, InterruptedException {
    Path log = project.resolve("process.log");
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().putAll(environment);
    // Otherwise Python compiles Meltano and the loader again for each run.
    builder.environment().remove("PYTHONDONTWRITEBYTECODE");
    Process process = builder.start();
    try {
      boolean ended = process.waitFor(DEADLINE_MINUTES, TimeUnit.MINUTES);
      assertThat(ended).as("%s ends: %s", line, Files.readString(log)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    return new Written(process.exitValue(), Files.readString(log), "");
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(Lab.postgres().url(database));
  }

  private static List<Document> documents(MongoCollection<Document> orders) {
    return orders.find().sort(new Document("_id", 1)).into(new ArrayList<>());
  }

  /** The rows that are not marked as deleted. */
  private List<Document> rows() throws SQLException {
    List<Document> rows = new ArrayList<>();
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet found =
            statement.executeQuery(
                "SELECT _id, status, total FROM shop.orders WHERE _sdc_deleted_at IS NULL ORDER BY _id::int")) {
      while (found.next()) {
        rows.add(
            new Document("_id", found.getInt(1))
                .append("status", found.getString(2))
                .append("total", found.getDouble(3)));
      }
    }
    return rows;
  }
}
