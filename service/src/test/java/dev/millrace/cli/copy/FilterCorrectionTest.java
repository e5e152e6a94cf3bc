package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Reason;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@GuardsData
@NeedsServers
class FilterCorrectionTest extends CopyFixture {
  /** Older builds read an unquoted {@code True} as text, so an upgrade is such a correction. */
  @ParameterizedTest
  @ValueSource(strings = {"never", "always"})
  void aValueOfTheWrongTypeIsReportedOnceAndItsCorrectionRemovesRows(String scan)
      throws IOException {
    source.getCollection("users").insertOne(document(3, "Grace").append("opted_out", true));

    assertThat(warningsOfRun(scan, "'True'", List.of("Ada", "Linus", "Grace")))
        .singleElement()
        .asString()
        .contains("may get documents of " + database + ".users", "opted_out");
    assertThat(warningsOfRun(scan, "True", List.of("Ada", "Linus"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"never", "always"})
  void aStartReportsAMisspeltProjectionOnce(String scan) throws IOException {
    assertThat(
            logOfRun(
                "projection: {name: 1, Name: 1}, scan: " + scan,
                "MR-FIELD-UNKNOWN",
                List.of("Ada", "Linus")))
        .singleElement()
        .asString()
        .endsWith("did you mean name?");
  }

  @Test
  void aCorrectionRemovesRowsAlthoughNothingWasWrittenSinceTheirSnapshot() throws IOException {
    try (MongoServers quiet =
        MongoServers.builder().parameter("writePeriodicNoops", "false").start()) {
      // The cluster time then grows by one with each write, and not with the clock.
      quiet.putClusterTimeAnHourAhead();
      uri = quiet.uri(database);
      MongoDatabase shop = quiet.client().getDatabase(database);
      fill(shop);
      shop.getCollection("users").insertOne(document(3, "Grace").append("opted_out", true));

      // A run can advance the cluster time by chance, so one round proves little.
      for (int round = 0; round < 5; round++) {
        target = folder.resolve(round + ".db").toString();
        jdbc = "jdbc:sqlite:" + target;
        warningsOfRun("never", "'True'", List.of("Ada", "Linus", "Grace"));
        assertThat(warningsOfRun("never", "True", List.of("Ada", "Linus"))).isEmpty();
      }
    }
  }

  @Test
  void theStoredStatusAdvisesTheDeletionForTheRightPipeline() throws IOException {
    runTwoPipelines("{name: Ada}", it -> it.commit().consistent());
    Path file =
        runTwoPipelines(
            "{name: Zoe}",
            it ->
                it.collections().stream()
                    .anyMatch(one -> one.reason().is(Reason.Kind.FILTER_HELD)));

    assertThat(Ran.of(List.of("status", file.toString())).out())
        .containsSubsequence("pipeline a", "held", " -p a`", "pipeline b", "held", " -p b`");
  }

  private Path runTwoPipelines(String filter, Predicate<CopyView> isDone) throws IOException {
    String pipeline =
        "{name: %s, source: {uri: '%s', collections: [users], filter: %s}, sink: {type: sqlite, file: '%s'}}";
    Path file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            "{http: {port: 0}, pipelines: [%s, %s]}"
                .formatted(
                    pipeline.formatted("a", uri, filter, folder.resolve("a.db")),
                    pipeline.formatted("b", uri, filter, folder.resolve("b.db"))));
    try (RunningProgram running =
        RunningProgram.start(
            ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config())) {
      await().until(() -> running.supervisors().stream().map(Supervisor::copy).allMatch(isDone));
    }
    return file;
  }

  private List<String> warningsOfRun(String scan, String value, List<String> expected)
      throws IOException {
    return logOfRun(
        "scan: %s, filter: {opted_out: {$ne: %s}}".formatted(scan, value),
        "MR-FILTER-TYPE",
        expected);
  }

  private List<String> logOfRun(String ofSource, String code, List<String> expected)
      throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            """
            http: {port: 0}
            pipelines:
              - name: shop
                source: {uri: '%s', %s}
                sink: {type: sqlite, file: '%s'}
            """
                .formatted(uri, ofSource, target));
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.millrace");
    // An earlier command in this JVM can have turned warnings off.
    Level level = logger.getLevel();
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
    try (RunningProgram running =
        RunningProgram.start(
            ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config())) {
      await()
          .ignoreExceptions()
          .until(() -> sql("SELECT name FROM users ORDER BY id").equals(expected));
      assertThat(running.supervisors().getFirst().end()).isNotDone();
    } finally {
      logger.detachAppender(log);
      logger.setLevel(level);
    }
    return log.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(it -> it.startsWith(code) && it.contains(database))
        .toList();
  }
}
