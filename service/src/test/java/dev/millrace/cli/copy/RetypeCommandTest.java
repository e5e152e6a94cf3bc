package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code tables upgrade --retype} and {@code copy} after a field has got another type. */
@NeedsServers
@SystemTest
class RetypeCommandTest extends CopyFixture {
  private final MongoCollection<Document> parcels = source.getCollection("parcels");
  private final MongoDatabase south = Lab.mongo().client().getDatabase(database + "_south");
  private Path file;

  @AfterEach
  void dropTenant() {
    south.drop();
  }

  private void use(String product) {
    if (product.equals("postgres")) {
      usePostgres();
    }
  }

  /** Gives the documents with the ids 0, 1 and so on these values. */
  private static void write(MongoCollection<Document> collection, Object... zips) {
    for (int id = 0; id < zips.length; id++) {
      collection.replaceOne(
          Filters.eq(id), new Document("zip", zips[id]), new ReplaceOptions().upsert(true));
    }
  }

  private RunningProgram start() throws IOException {
    file = init();
    Files.writeString(
        file,
        Files.readString(file) + "http: {port: %d, token: hunter2}\n".formatted(Ports.free()));
    RunningProgram running =
        RunningProgram.start(((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config());
    await().until(() -> running.supervisors().getFirst().copy().commit().consistent());
    return running;
  }

  private Ran retype(int exitCode, String... arguments) {
    List<String> line = new ArrayList<>(List.of("tables", "upgrade", "--retype"));
    line.addAll(List.of(arguments));
    Ran ran = Ran.of(line, file.toString());
    assertThat(ran.code()).as(ran.toString()).isEqualTo(exitCode);
    return ran;
  }

  /** In the order of the column, which shows whether it compares numbers or text. */
  private List<String> zips() throws SQLException {
    return sql("SELECT zip FROM parcels WHERE zip IS NOT NULL ORDER BY zip");
  }

  private void awaitZips(String... zips) {
    await().untilAsserted(() -> assertThat(zips()).containsExactly(zips));
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "sqlite"})
  void retypesAnIndexedColumnWithoutARestartOrASnapshot(String product) throws Exception {
    use(product);
    write(parcels, "a", "b", "c");
    try (RunningProgram running = start()) {
      Supervisor pipeline = running.supervisors().getFirst();
      sql("CREATE UNIQUE INDEX by_zip ON parcels (zip)");
      write(parcels, 9, 10, 100);
      awaitZips("10", "100", "9");
      await()
          .untilAsserted(() ->
              assertThat(Ran.of(List.of("status"), file.toString()).out())
                  .contains("--retype " + database + ".parcels.zip"));
      long runs = pipeline.runs();
      List<String> versions = sql("SELECT version || ' ' || changed_at FROM parcels ORDER BY id");

      assertThat(retype(0, "parcels.zip").out())
          .contains("full load")
          .doesNotContain("millrace start");

      assertThat(zips()).containsExactly("9", "10", "100");
      assertThat(sql("SELECT version || ' ' || changed_at FROM parcels ORDER BY id"))
          .isEqualTo(versions);
      write(parcels, 9, 10, 100, 20);
      awaitZips("9", "10", "20", "100");
      assertThat(pipeline.runs()).isEqualTo(runs);
      sql("DROP INDEX by_zip");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "sqlite"})
  void namesEachViewThatIsInTheWayAndChangesNothing(String product) throws Exception {
    use(product);
    write(parcels, 9, 10);
    try (RunningProgram _ = start()) {
      sql("CREATE VIEW first_report AS SELECT zip FROM parcels");
      sql("CREATE VIEW second_report AS SELECT id FROM parcels WHERE zip IS NULL");
      sql("CREATE VIEW other_report AS SELECT id FROM parcels");

      for (Ran refused :
          List.of(retype(1, "parcels.zip=text", "--dry-run"), retype(1, "parcels.zip=text"))) {
        assertThat(refused.err())
            .contains("MR-UPGRADE-BLOCKED", "first_report", "second_report")
            .doesNotContain("other_report");
      }
      sql("DROP VIEW first_report");
      sql("DROP VIEW second_report");
      assertThat(retype(0, "parcels.zip=text", "--dry-run").out()).contains("ALTER TABLE");
      assertThat(zips()).containsExactly("9", "10");

      retype(0, "parcels.zip=text");
      assertThat(zips()).containsExactly("10", "9");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "sqlite"})
  void losesValuesOnlyWithOverwrite(String product) throws Exception {
    use(product);
    write(parcels, "9", "10", "EC1A");
    try (RunningProgram _ = start()) {
      assertThat(retype(2, "parcels.zip=number").err())
          .contains("would lack values", "--overwrite");
      assertThat(retype(0, "parcels.zip=number", "--overwrite", "--dry-run").err())
          .contains("1 value", "at id 2");
      assertThat(zips()).containsExactly("10", "9", "EC1A");

      retype(0, "parcels.zip=number", "--overwrite");

      assertThat(zips()).containsExactly("9", "10");
      assertThat(sql("SELECT document ->> 'zip' FROM parcels WHERE _mismatches IS NOT NULL"))
          .containsExactly("EC1A");
    }
  }

  @Test
  void choosesNumbersIfTheOtherValuesAreTextThatReadsAsNumbers() throws Exception {
    write(parcels, "a", "b", "c");
    try (RunningProgram _ = start()) {
      write(parcels, 9, "10", "100");
      awaitZips("10", "100", "9");

      assertThat(retype(0, "parcels.zip").err()).contains("needs type number");

      assertThat(zips()).containsExactly("9", "10", "100");
    }
  }

  @Test
  void ignoresPlaceholdersButKeepsThemUntilTheirLossIsConfirmed() throws Exception {
    write(parcels, "a", "b", "c");
    try (RunningProgram _ = start()) {
      write(parcels, 9, 10, "n/a");
      awaitZips("10", "9", "n/a");

      assertThat(retype(2, "parcels.zip").err())
          .contains("needs type number", "at id 2", "--overwrite");
      assertThat(zips()).containsExactly("10", "9", "n/a");

      retype(0, "parcels.zip", "--overwrite");
      assertThat(zips()).containsExactly("9", "10");
    }
  }

  @Test
  void placeholdersAloneNeverTurnNumbersIntoText() throws Exception {
    write(parcels, 9, 10);
    copied();
    write(parcels, "n/a", "-");
    copied();
    file = init();

    assertThat(retype(2, "parcels.zip").err()).contains("only placeholders");

    assertThat(sql("SELECT type FROM pragma_table_info('parcels') WHERE name = 'zip'"))
        .containsExactly("INTEGER");
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "sqlite"})
  void copyEndsOnlyAfterTheColumnHasFollowedItsField(String product) throws Exception {
    use(product);
    parcels.insertMany(IntStream.range(0, 3_000).mapToObj(it -> new Document("zip", "a")).toList());
    copied();
    parcels.updateMany(Filters.empty(), Updates.set("zip", true));

    assertThat(copied()).doesNotContain("--retype");

    assertThat(sql("SELECT count(*) FROM parcels WHERE zip = TRUE AND _mismatches IS NULL"))
        .containsExactly("3000");
    assertThat(
            sql(
                product.equals("postgres")
                    ? "SELECT column_name FROM information_schema.columns WHERE table_name = 'parcels'"
                    : "SELECT name FROM pragma_table_info('parcels')"))
        .contains("zip")
        .noneMatch(it -> it.contains("retyped"));
    assertVerified();
  }

  @Test
  void aTenantsTextColumnDoesNotWaitForPlaceholders() throws Exception {
    usePostgres();
    String[] both = {"--databases", database + "*"};
    write(parcels, "n/a");
    copied(both);
    write(south.getCollection("parcels"), "N1", "N2");
    copied(both);

    write(south.getCollection("parcels"), 9, 10);
    copied(both);
    assertThat(sql("SELECT zip FROM %s_parcels ORDER BY zip".formatted(south.getName())))
        .containsExactly("9", "10");
  }

  @Test
  void aTenantsTextColumnWaitsForTheOldestTenantsColumn() throws Exception {
    usePostgres();
    String[] both = {"--databases", database + "*"};
    String union =
        "SELECT zip FROM %s_parcels UNION ALL SELECT zip FROM %s_parcels ORDER BY zip"
            .formatted(database, south.getName());
    write(parcels, "EC1A");
    copied(both);
    write(south.getCollection("parcels"), "N1", "N2");
    copied(both);

    write(south.getCollection("parcels"), 9, 10);
    copied(both);
    assertThat(sql(union)).containsExactly("10", "9", "EC1A");

    write(parcels, 100);
    copied(both);
    assertThat(sql(union)).containsExactly("9", "10", "100");
  }
}
