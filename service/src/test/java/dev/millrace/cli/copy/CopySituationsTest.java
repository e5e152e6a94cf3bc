package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Oplog;
import dev.millrace.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** {@code millrace copy} with the other targets, and with trouble between its runs. */
@SystemTest
@NeedsServers
class CopySituationsTest extends CopyFixture {
  @Test
  void fillsADroppedTableAgain() throws SQLException {
    copied();
    sql("DROP TABLE users");
    copied();
    assertThat(sql("SELECT id FROM users")).hasSize(2);
  }

  @Test
  void keepsTwoDatabasesApartInOneTarget() throws SQLException {
    MongoDatabase other = Lab.mongo().client().getDatabase(Lab.freshName("other"));
    other.getCollection("users").insertOne(document(1, "Barbara"));
    copied();

    assertThat(failed(1, "--database", other.getName(), "-p", database))
        .contains(CopyCodes.OCCUPIED);
    ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.millrace.sql");
    warnings.start();
    logger.addAppender(warnings);
    try {
      copied("--database", other.getName());
    } finally {
      logger.detachAppender(warnings);
    }
    assertThat(warnings.list)
        .isNotEmpty()
        .allMatch(it -> it.getFormattedMessage().startsWith("MR-NAME-SHARED"));

    assertThat(sql("SELECT name FROM \"%s.users\"".formatted(other.getName())))
        .containsExactly("Barbara");
    assertVerified();
    other.drop();
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "mongodb"})
  void doesNotResumeIntoTablesThatAnotherCopyHasReplaced(String type) {
    if (type.equals("postgres")) {
      usePostgres();
    } else {
      target = Lab.mongo().uri(database + "_copy");
    }
    copied();
    copied("--pipeline", database + "-2", "--collections", "users", "--overwrite");

    assertThat(failed(1)).contains(CopyCodes.OCCUPIED, "users").doesNotContain("orders");
    copied("--overwrite");
    copied();
    Lab.mongo().client().getDatabase(database + "_copy").drop();
  }

  @Test
  void takesANewSnapshotAfterLostHistoryAndRefusesAnotherDeployment() throws SQLException {
    try (MongoServers small = Oplog.small()) {
      uri = small.uri(database);
      fill(small.client().getDatabase(database));
      copied();
      change(small.client().getDatabase(database));
      Oplog.rollPast(
          small,
          small.runOnPrimary(new Document("hello", 1)).getTimestamp("operationTime").getValue());

      assertThat(copied()).contains("4 documents");
      assertVerified();
    }
    uri = Lab.mongo().uri(database);
    assertThat(failed(1)).contains("another MongoDB");
    assertThat(sql("SELECT name FROM users ORDER BY id")).containsExactly("Edsger", "Grace");
  }

  @Test
  void failsForASuspendedCollectionAndCompletesItLater() throws SQLException {
    usePostgres();
    copied();
    // The check writes the first document only, so it passes.
    sql(
        "CREATE FUNCTION deny() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE insufficient_privilege; END'");
    sql(
        "CREATE TRIGGER deny BEFORE INSERT ON users FOR EACH ROW WHEN (NEW.id = '3') EXECUTE FUNCTION deny()");
    change(source);

    assertThat(failed(1, "--retry-for", "1s"))
        .contains(CopyCodes.INCOMPLETE, "users: ")
        .doesNotContain("rejected 1 document");

    sql("DROP TRIGGER deny ON users");
    copied();
    assertVerified();
  }

  @Test
  void givesUpIfTheConnectionKeepsBreakingAndResumesLater() throws SQLException {
    usePostgres();
    copied();
    sql(
        "CREATE FUNCTION cut() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_terminate_backend(pg_backend_pid()); RETURN NEW; END'");
    sql(
        "CREATE TRIGGER cut BEFORE INSERT ON users FOR EACH ROW WHEN (NEW.id = '3') EXECUTE FUNCTION cut()");
    change(source);

    assertThat(failed(ExitCode.UNREACHABLE, "--retry-for", "1s")).contains("--retry-for");

    sql("DROP TRIGGER cut ON users");
    copied();
    assertVerified();
  }

  @Test
  void neitherTakesOverARunningPipelineNorRevealsItsPrivateFields() throws Exception {
    copied();
    Path file = init();
    Files.writeString(
        file,
        Files.readString(file).replace("    sink:", "      private: {mask: [name]}\n    sink:")
            + "http: {port: 0}\n");
    MillraceConfig config = ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config();
    try (RunningProgram running = RunningProgram.start(config)) {
      await().until(() -> sql("SELECT DISTINCT name FROM users").equals(List.of("***")));
      assertThat(failed(ExitCode.RUNNING)).contains("MR-RUNNING");
      assertThat(running.supervisors().getFirst().end()).isNotDone();
    }
    assertThat(failed(1, "--overwrite")).contains("private fields");
  }

  @Test
  void needsOnlyTheRoleReadForATargetThatStoresNoPosition() {
    try (MongoServers guarded = MongoServers.builder().auth().start()) {
      fill(guarded.client().getDatabase(database));
      guarded.runOnPrimary(
          new Document("createUser", "reader")
              .append("pwd", "s3cret")
              .append("roles", List.of(new Document("role", "read").append("db", database))));
      uri = guarded.uri("reader", "s3cret", database);
      target = Lab.nats().url();

      assertThat(copied()).contains("6 documents");
      change(guarded.client().getDatabase(database));
      assertThat(copied()).contains("0 documents and 3 changes");
    }
  }

  @Test
  void doesNotWaitForIcebergsCommitInterval() {
    target = "iceberg:" + folder.resolve("lake");
    copied("--set", "commit_interval=1h");
    source.getCollection("users").deleteOne(Filters.eq(2));
    assertThat(copied("--set", "commit_interval=1h")).contains("1 change ");
    assertVerified();
  }

  @Test
  void replacesForeignDocumentsInMongoDbOnlyOnRequest() {
    MongoDatabase other = Lab.mongo().client().getDatabase(Lab.freshName("other"));
    other.getCollection("users").insertOne(document(9, "Barbara"));
    target = Lab.mongo().uri(other.getName());

    assertThat(failed(1)).contains("collection " + other.getName() + ".users");
    copied("--overwrite");
    change(source);
    copied();

    assertThat(other.getCollection("users").find())
        .containsExactlyInAnyOrder(document(1, "Edsger"), document(3, "Grace"));
    other.drop();
  }

  @Test
  void refusesKafkaTopicsOfAnotherWriter() {
    target = "kafka://" + Lab.kafka().address();
    copied();
    change(source);
    assertThat(copied()).contains("0 documents and 3 changes");
    assertThat(failed(1, "--pipeline", database + "-2")).contains("topic " + database + ".users");
  }

  @Test
  void overwritesTheRowsOfQuickScansWhosePositionIsLost() throws SQLException {
    for (int id = 3; id < 7; id++) {
      source.getCollection("users").insertOne(document(id, "Grace"));
      copied("--scan");
    }
    for (String own :
        sql("SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB 'millrace_*'")) {
      sql("DELETE FROM " + own);
    }
    source.getCollection("users").deleteMany(Filters.gt("_id", 2));

    copied("--scan", "--overwrite");

    assertThat(sql("SELECT id FROM users ORDER BY id")).containsExactly("1", "2");
  }

  @Test
  void countsTheDocumentsOfAChunkThatALostConnectionInterrupts() throws SQLException {
    usePostgres();
    source
        .getCollection("orders")
        .insertMany(IntStream.range(3, 32).mapToObj(id -> document(id, "Ada")).toList());
    sql(
        """
        CREATE TABLE users (id text COLLATE "C" PRIMARY KEY, document jsonb, version text COLLATE "C");
        CREATE SEQUENCE attempts;
        CREATE FUNCTION cut_once() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF nextval('attempts') = 1 THEN PERFORM pg_terminate_backend(pg_backend_pid()); END IF;
          RETURN NEW;
        END $$;
        CREATE TRIGGER cut_once BEFORE INSERT ON users FOR EACH ROW WHEN (NEW.id = '2') EXECUTE FUNCTION cut_once()
        """);

    assertThat(copied()).containsPattern("orders +31 ").contains("Copied 35 documents");
  }
}
