package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Copies of views and of collections share a target, without {@code --pipeline}. */
@NeedsServers
@SystemTest
class ViewsBesideCollectionsTest extends CopyFixture {
  @BeforeEach
  void createViews() {
    List<Document> stages = List.of(Document.parse("{$match: {name: 'Ada'}}"));
    source.createView("some_users", "users", stages);
    source.createView("some_orders", "orders", stages);
  }

  private RunningProgram follow() {
    MillraceConfig config = ((ConfigResult.Valid) new ConfigReader(Map.of()).file(init())).config();
    return RunningProgram.start(config.alone(new HttpConfig(HttpConfig.LOOPBACK, 0)));
  }

  @Test
  void eachViewKeepsItsPositionBesideARunningCopy() throws Exception {
    try (RunningProgram collections = follow()) {
      await()
          .atMost(Patience.LIMIT)
          .ignoreExceptions()
          .until(() -> sql("SELECT id FROM users").size() == 2);

      copied("--views", "some_users");
      copied("--views", "some_orders");
      assertThat(failed(ExitCode.RUNNING, "--collections", "users")).contains("--pipeline");
      assertThat(collections.supervisors().getFirst().state().name()).isEqualTo("running");
    }
    copied();

    assertResumes("some_users");
    assertThat(sql("SELECT id FROM some_orders")).containsExactly("1");
  }

  @Test
  void aListOfViewsThatHasGrownContinuesItsPipeline() throws Exception {
    copied("--views", "some_users");

    assertResumes("some_orders,some_users");
    assertThat(sql("SELECT id FROM some_orders")).containsExactly("1");
  }

  @Test
  void viewsThatAnEarlierVersionCopiedUnderTheDatabasesNameKeepIt() throws Exception {
    copied("--views", "some_users", "--pipeline", database);
    copied("--views", "some_orders");

    assertThat(run("status", "--views", "some_users").out())
        .contains("Pipeline " + database + " is not running");
    assertThat(run("verify", "--views", "some_users").code()).isZero();
    String file = folder.resolve("views.yaml").toString();
    Ran init = run("init", "--views", "some_users", "-f", file);
    assertThat(init.err()).isEmpty();
    assertThat(Files.readString(folder.resolve("views.yaml"))).contains("name: " + database + "\n");
    assertResumes("some_users");
  }

  @Test
  void aNewPipelineWarnsOnlyOfTheTablesThatItWillWrite() {
    copied("--collections", "users");
    Logger logger = (Logger) LoggerFactory.getLogger("dev.millrace");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      copied("--views", "some_users");
      copied("--collections", "users", "--pipeline", "another", "--overwrite");
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .filteredOn(it ->
            (it.contains(target) && it.contains("did not write"))
                || it.contains("DELETE the rows of pipeline " + database))
        .singleElement()
        .asString()
        .contains("pipeline another: " + database + ".users: ");
  }

  @Test
  void verifyLeavesTheTablesOfViewsAndTimeSeriesToTheirPipelines() throws Exception {
    source.runCommand(Document.parse("{create: 'readings', timeseries: {timeField: 'at'}}"));
    source.getCollection("readings").insertOne(Document.parse("{_id: 1, at: {$date: 0}}"));
    copied();
    copied("--views", "some_users");
    copied("--collections", "readings", "--scan", "--pipeline", "scans");
    source.getCollection("users").deleteMany(new Document("name", "Ada"));
    source.getCollection("readings").deleteMany(new Document());

    Ran verify = run("verify", "--repair");

    assertThat(verify.err())
        .contains(
            "does not include them: %1$s.readings, %1$s.some_users".formatted(database),
            "3 collections");
    assertThat(verify.code()).isZero();
    assertThat(sql("SELECT name FROM some_users")).containsExactly("Ada");
    assertThat(sql("SELECT id FROM readings")).containsExactly("1");
  }

  @Test
  void theTableOfADroppedViewStaysEvenIfACollectionTakesItsName() throws Exception {
    copied();
    copied("--views", "some_users");
    source.getCollection("some_users").drop();
    source.getCollection("some_orders").drop();
    createViews();

    copied();
    assertThat(sql("SELECT name FROM some_users")).containsExactly("Ada");

    try (RunningProgram collections = follow()) {
      source.getCollection("some_users").drop();
      source.getCollection("users").insertOne(document(3, "Grace"));
      await().atMost(Patience.LIMIT).until(() -> sql("SELECT id FROM users").size() == 3);
      assertThat(sql("SELECT name FROM some_users")).containsExactly("Ada");

      source.getCollection("some_users").insertOne(document(7, "Edsger"));
      await()
          .atMost(Patience.LIMIT)
          .until(() -> !sql("SELECT reason FROM millrace_suspended").isEmpty());
      assertThat(sql("SELECT reason FROM millrace_suspended"))
          .singleElement()
          .asString()
          .contains("-view-some_users", "another collection or view");
      assertThat(sql("SELECT name FROM some_users")).containsExactly("Ada");
      assertThat(collections.supervisors().getFirst().state().name()).isEqualTo("running");
    }
  }

  /** A new snapshot would repair the changed row. */
  private void assertResumes(String views) throws Exception {
    sql("UPDATE some_users SET name = 'changed by hand'");
    source.getCollection("users").insertOne(document(3, "Ada"));

    copied("--views", views);

    assertThat(sql("SELECT name FROM some_users ORDER BY id"))
        .containsExactly("changed by hand", "Ada");
  }
}
