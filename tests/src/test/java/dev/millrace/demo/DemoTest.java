package dev.millrace.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Main;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.lab.PipelineProcess;
import dev.millrace.harness.ClassArchive;
import dev.millrace.lab.Lab;
import dev.millrace.lab.QuickJvm;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SystemTest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copy and writes together, the relay being killed meanwhile; on real servers. */
@NeedsServers
class DemoTest {
  private static final String DOCUMENTS = Integer.toString(Repeats.of(600, 3_000));

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @BeforeAll
  static void startPipelinesFast() {
    List<String> options = QuickJvm.flags();
    // The archive costs more than it saves in the two JVMs that the quick tests start.
    if (!"quick".equals(System.getProperty("test.tier"))) {
      options.addAll(ClassArchive.options());
    }
    System.setProperty(PipelineProcess.JVM_OPTIONS, String.join("\n", options));
  }

  @AfterAll
  static void startPipelinesAsUsual() {
    System.clearProperty(PipelineProcess.JVM_OPTIONS);
  }

  /** The one quick test of the whole program. */
  @Test
  void noDocumentIsMissingInPostgresAfterAKill() {
    noDocumentIsMissingAfterRepeatedKills("postgres", "1");
  }

  /** For long by {@code ./bench/soak anything}. */
  @ParameterizedTest
  @CsvSource({"nats, 2", "sqlite, 2"})
  @GuardsData
  void noDocumentIsMissingAfterRepeatedKills(String sink, String kills) {
    assertZeros(
        "--sink",
        sink,
        "--mongo-uri",
        Lab.mongo().uri(),
        "--documents",
        DOCUMENTS,
        "--kill",
        kills,
        "--exit");
    assertThat(report().getNumber("kills").longValue()).isEqualTo(Long.parseLong(kills));
  }

  @ParameterizedTest
  @CsvSource({"mongodb, 1", "kafka, 1", "iceberg, 2"})
  @Repetition(except = "mongodb")
  @GuardsData
  void noDocumentIsMissingInTheOtherTargets(String sink, String kills) {
    noDocumentIsMissingAfterRepeatedKills(sink, kills);
  }

  /** For long by {@code ./bench/soak cluster}. */
  @Test
  @GuardsData
  void followerTakesOverWhenTheLeaderIsKilled() {
    assertZeros("--instances", "3", "--documents", DOCUMENTS, "--kill", "1", "--exit");
    assertThat(report().getNumber("kills").longValue()).isEqualTo(1);
  }

  @Test
  @SystemTest
  void noDocumentOfAShardedClusterIsMissing() {
    assertZeros(
        "--shards", "2", "--sink", "sqlite", "--documents", DOCUMENTS, "--kill", "1", "--exit");
  }

  @Test
  @SystemTest
  void everyWriteIsAppliedOnceDuringRepeatedStepDowns() {
    int rate = Repeats.of(250, 1_000);
    assertZeros(
        "--sink",
        "mongodb",
        "--documents",
        Integer.toString(4 * rate),
        "--rate",
        Integer.toString(rate),
        "--stepdown",
        "5s",
        "--exit");
    assertThat(report().getNumber("step_downs").longValue()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"nats", "sqlite"})
  @SystemTest
  @Repetition(except = "sqlite")
  void allDocumentsCanExistBeforeTheStart(String sink) {
    assertZeros("--sink", sink, "--documents", DOCUMENTS, "--preload", DOCUMENTS, "--exit");
    assertThat(report().getNumber("preloaded").longValue()).hasToString(DOCUMENTS);
    assertThat(report().getNumber("copied").longValue()).hasToString(DOCUMENTS);
  }

  @Test
  @SystemTest
  void demoRemovesItsDataFromTheGivenServers() throws Exception {
    List<String> before = schemas();
    assertZeros(
        "--sink",
        "postgres",
        "--mongo-uri",
        Lab.mongo().uri(),
        "--postgres-url",
        Lab.postgres().uri(),
        "--documents",
        "100",
        "--exit");
    assertThat(schemas()).isEqualTo(before);
  }

  private static List<String> schemas() throws SQLException {
    List<String> names = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement select = connection.createStatement();
        ResultSet row = select.executeQuery("SELECT nspname FROM pg_namespace ORDER BY 1")) {
      while (row.next()) {
        names.add(row.getString(1));
      }
    }
    return names;
  }

  private void assertZeros(String... options) {
    String[] line = new String[options.length + 2];
    line[0] = "demo";
    line[1] = "--awkward";
    System.arraycopy(options, 0, line, 2, options.length);
    int code =
        Main.execute(
            new Console(
                System.getenv(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8)),
            line);
    assertThat(code).as(err + "\n" + out).isZero();
    for (String zero : new String[] {"missing", "stale", "extra", "duplicates", "out_of_order"}) {
      assertThat(report().getNumber(zero).longValue()).as(zero).isZero();
    }
  }

  private BsonDocument report() {
    return BsonDocument.parse(out.toString(StandardCharsets.UTF_8));
  }
}
