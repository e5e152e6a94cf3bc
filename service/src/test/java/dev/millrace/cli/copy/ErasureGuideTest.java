package dev.millrace.cli.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the steps of "Erase one person" as docs/guides/private-fields.md prints them. */
@NeedsServers
@GuardsData
class ErasureGuideTest extends CopyFixture {
  private static final String PAGE =
      Repository.read(Repository.root().resolve("docs/guides/private-fields.md"));
  private static final Pattern COMMIT_POINT = Pattern.compile("commit point (\\S+), consistent");
  private static final String VALUE = "canary";

  private final MongoCollection<Document> users = source.getCollection("users");

  /** Returns the rest of the page's code block that begins with this text. */
  private static String block(String start) {
    int from = PAGE.indexOf(start, PAGE.indexOf("## Erase one person"));
    assertThat(from).as(start).isPositive();
    return PAGE.substring(from, PAGE.indexOf("```", from)).strip();
  }

  private static Ran typed(String start, Path file) {
    return Ran.of(
        Stream.of(block(start).split(" "))
            .skip(1)
            .map(it -> it.equals("millrace.yaml") ? file.toString() : it)
            .toList());
  }

  private Path configure(String operations, boolean softDeletes) throws IOException {
    Path file = init();
    String settings =
        """
              operations: [%s]
            sink:
              soft_deletes: %s
              collections: {users: {history: true, child_tables: [addresses]}}
        """
            .formatted(operations.replace(' ', ','), softDeletes);
    return Files.writeString(
        file,
        Files.readString(file).replace("    sink:\n", settings)
            + "http: {port: %d, token: t}\n".formatted(Ports.free()));
  }

  private static RunningProgram start(Path file) {
    return RunningProgram.start(
        ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config());
  }

  @ParameterizedTest
  @CsvSource({
    "false, insert update replace, false",
    "false, insert update replace delete create drop rename dropDatabase, true",
    "true, insert update replace, false",
    "true, insert update replace delete create drop rename dropDatabase, true"
  })
  void leavesTheValuesNowhereInTheTarget(boolean isPostgres, String operations, boolean softDeletes)
      throws Exception {
    if (isPostgres) {
      usePostgres();
    }
    users.insertMany(List.of(person(42, VALUE), person(43, "neighbour")));
    Path file = configure(operations, softDeletes);
    try (RunningProgram running = start(file)) {
      await().until(() -> running.supervisors().getFirst().copy().commit().consistent());
      spreadTheValues();

      Instant deleted = deleteInMongo();
      await().until(() -> hasCommitPointAfter(deleted, typed("./millrace status", file).out()));
      assertThat(sql("SELECT email FROM users WHERE id = '42'")).hasSize(1);
      Ran discard = typed("./millrace deadletters", file);
      assertThat(discard.toString()).contains(softDeletes ? "MR-LETTER-UNKNOWN" : "1 discarded");
      for (String statement : block("DELETE FROM").lines().toList()) {
        sql(statement);
      }
      assertThat(allRows()).doesNotContain(VALUE);
      if (isPostgres) {
        assertThat(postgresFilesWithValue()).isNotEmpty();
        // An open transaction of another test can delay the removal, as the page says.
        await()
            .untilAsserted(() -> {
              sql(block("VACUUM (FULL"));
              assertThat(postgresFilesWithValue()).isEmpty();
            });
      }
      awaitDeliveryOf("Grace");
    }
    if (!isPostgres) {
      sql(block("sqlite3 ").split(" ", 3)[2]);
      assertThat(sqliteFiles()).contains("neighbour").doesNotContain(VALUE);
    }

    try (RunningProgram running = start(file)) {
      awaitDeliveryOf("Edsger");
      assertThat(running.supervisors().getFirst().end()).isNotDone();
    }
    assertThat(allRows()).doesNotContain(VALUE);
    assertThat(sql("SELECT city FROM users__addresses")).containsExactly("neighbour");
    assertThat(sql("SELECT id FROM users_history")).contains("43");
  }

  private static Document person(int id, String value) {
    return document(id, value)
        .append("email", value)
        .append("addresses", List.of(new Document("city", value)));
  }

  /** Gives the person an earlier state and a dead letter. */
  private void spreadTheValues() throws SQLException {
    users.updateOne(Filters.eq(42), Updates.set("email", "second " + VALUE));
    await().until(() -> sql("SELECT id FROM users_history WHERE id = '42'").size() == 2);
    sql("CREATE UNIQUE INDEX one_name ON users (name)");
    users.updateOne(Filters.eq(42), Updates.set("name", "Linus"));
    await().until(() -> allRows().contains("millrace_dead_letters: "));
    for (String table :
        List.of("users", "users_history", "users__addresses", "millrace_dead_letters")) {
      assertThat(allRows()).containsPattern("(?m)^" + table + ": .*" + VALUE);
    }
  }

  /** Returns the second of the delete, by MongoDB's cluster time. */
  private Instant deleteInMongo() {
    String filter = block("db.users.deleteOne(").replaceFirst(".*\\((.*)\\)", "$1");
    try (ClientSession session = Lab.mongo().client().startSession()) {
      assertThat(users.deleteOne(session, Document.parse(filter)).getDeletedCount()).isOne();
      return Instant.ofEpochSecond(Objects.requireNonNull(session.getOperationTime()).getTime());
    }
  }

  private static boolean hasCommitPointAfter(Instant time, String status) {
    Matcher point = COMMIT_POINT.matcher(status);
    return point.find() && Instant.parse(point.group(1)).isAfter(time);
  }

  private void awaitDeliveryOf(String name) {
    users.updateOne(Filters.eq(1), Updates.set("name", name));
    await().until(() -> sql("SELECT name FROM users").contains(name));
  }

  /** Searches the files of all tables and indexes, also those of the system's catalog. */
  private List<String> postgresFilesWithValue() throws SQLException {
    sql("CHECKPOINT");
    return sql(
        """
        SELECT relname FROM pg_class WHERE position('%s'::bytea IN
          pg_read_binary_file(pg_relation_filepath(oid), 0, 100000000, true)) > 0
        """
            .formatted(VALUE));
  }

  private String sqliteFiles() throws IOException {
    StringBuilder content = new StringBuilder();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path each : files.filter(it -> it.toString().startsWith(target)).toList()) {
        content.append(Files.readString(each, ISO_8859_1));
      }
    }
    return content.toString();
  }
}
