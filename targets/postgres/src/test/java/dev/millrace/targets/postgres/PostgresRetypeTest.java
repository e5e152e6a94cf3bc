package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Finding;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.RetypeCases;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableUpgrade;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.RepeatsInherited;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@GuardsData
@RepeatsInherited(
    except = {
      "bringsNoPrivateValueBackFromTheDocumentsOfDeletedRows",
      "completesARetypeInARenamedTable",
      "followsAFinishedMigrationToEachTypeAndBack",
      "followsDespiteAViewOfOtherColumns",
      "followsInTheRecordsOfAnOlderVersion",
      "keepsATypeThatAUserHasChosenOrBuiltOn",
      "keepsAnIndexAndNamesEveryViewThatIsInTheWay",
      "keepsOlderVersionsOutUntilAStartHasCompletedAnInterruptedCommand",
      "listsALostValueBesideOtherMissingOnes",
      "losesNothingIfItIsKilledInAnyStep",
      "readsTheTextNaNAsNoNumber",
      "removesTheSecondColumnIfAUserDropsTheFirst",
      "storesEachValueOnceAgainAndNeedsNoSnapshot"
    })
class PostgresRetypeTest extends RetypeCases {
  private static final String FILE_OF_TABLE = "SELECT pg_relation_filenode('orders')";

  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  /** Begins a retype by command, whose last step then waits for the returned reader. */
  private Connection blockedRetype(String settings, ColumnType type, String... values)
      throws SQLException {
    start(settings);
    writeValues(values);
    close();
    try (TableUpgrade upgrade = command("f", type)) {
      assertThat(upgrade.step(TERM, upgrade.left().getFirst())).isPositive();
    }
    Connection reader = schema.connect();
    reader.setAutoCommit(false);
    Queries.execute(reader, "LOCK TABLE orders IN ACCESS SHARE MODE");
    start(settings);
    workUntil(() ->
        postponed().stream()
            .anyMatch(it -> it.message().contains("another session uses the table")));
    return reader;
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{document: 'rest'}"})
  void takesOverTheChangesThatArriveWhileALongQueryBlocksIt(String settings) throws SQLException {
    List<String> file;
    try (Connection reader = blockedRetype(settings, ColumnType.JSON, "1", "2", "3")) {
      file = lines(FILE_OF_TABLE);
      write("{_id: 0, f: 7}", "{_id: 1}", "{_id: 3, f: [true]}");
      delete(2);
      assertThat(lines("SELECT sum(f) FROM orders")).containsExactly("7");
      reader.rollback();
    }

    workUntil(() -> postponed().isEmpty());

    assertThat(lines("SELECT f FROM orders WHERE f IS NOT NULL ORDER BY id"))
        .containsExactly("7", "[true]");
    assertThat(missingValuesOfEqualRows()).isEmpty();
    assertThat(lines(FILE_OF_TABLE)).as("the table was not rewritten").isEqualTo(file);
  }

  @Test
  void givesUpIfAValueArrivesThatItWouldLose() throws SQLException {
    try (Connection reader = blockedRetype("{}", ColumnType.NUMBER, "'1'", "'2'")) {
      write("{_id: 0, f: 'one'}");
      reader.rollback();
    }

    workUntil(() -> postponed().isEmpty());

    assertThat(lines("SELECT f FROM orders ORDER BY id")).containsExactly("one", "2");
    assertThat(missingValuesOfEqualRows()).isEmpty();
  }

  /** A notice of work under way would keep {@code copy} from ever giving up. */
  @Test
  void showsOnlyTheBlockedColumnThatACheckWaitsFor() throws SQLException {
    start("{}");
    writeValues("1", "2", "'x'");
    try (Connection reader = schema.connect()) {
      reader.setAutoCommit(false);
      Queries.execute(reader, "LOCK TABLE orders IN ACCESS SHARE MODE");
      write("{_id: 3, added: 1}");

      sink.parts().retyping().orElseThrow().reviewTypes();

      workUntil(() -> postponed().stream().allMatch(it -> it.level() == Finding.Level.WARNING));
      assertThat(postponed()).hasSize(1);
    }
  }

  @Test
  void keepsAnIndexThatAUserCreatesMeanwhile() throws SQLException {
    try (Connection reader = blockedRetype("{}", ColumnType.NUMBER, "'1'", "'2'")) {
      execute("CREATE INDEX by_f ON orders (f)");
      reader.rollback();
    }

    workUntil(() -> postponed().isEmpty());

    assertThat(lines("SELECT sum(f) FROM orders")).containsExactly("3");
    execute("DROP INDEX by_f");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GRANT SELECT (f) ON orders TO PUBLIC",
        "COMMENT ON COLUMN orders.f IS 'price'",
        "ALTER TABLE orders ALTER f SET NOT NULL",
        "ALTER TABLE orders ADD UNIQUE (f)"
      })
  void leavesToTheCommandWhatANewColumnWouldLack(String statement) {
    String attached =
        "SELECT attacl, attnotnull, col_description(attrelid, attnum), (SELECT count(*) FROM pg_index WHERE indrelid = attrelid) FROM pg_attribute WHERE attrelid = 'orders'::regclass AND attname = 'f'";
    start("{}");
    writeValues("'9'", "'10'");
    execute(statement);
    List<String> before = lines(attached);
    writeValues("9", "10");
    settle();
    assertThat(type()).isEqualTo("text");

    try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
      carryOut(upgrade.typeChanges().orElseThrow());
    }

    assertThat(lines("SELECT max(f) FROM orders")).containsExactly("10");
    assertThat(lines(attached)).isEqualTo(before);
  }

  @Test
  void namesAllKindsOfObstacles() {
    start("{}");
    writeValues("1");
    execute("CREATE MATERIALIZED VIEW sums AS SELECT sum(f) FROM orders");
    execute("CREATE POLICY cheap ON orders USING (f < 5)");
    execute(
        "ALTER TABLE orders ADD twice numeric GENERATED ALWAYS AS (2 * f) STORED, ADD CHECK (f > 0)");

    try (TableUpgrade upgrade = command("f", ColumnType.TEXT)) {
      assertThat(upgrade.typeChanges().orElseThrow().obstacles())
          .singleElement()
          .asString()
          .contains(
              "materialized view",
              "sums",
              "policy cheap",
              "generated column twice",
              "operator does not exist");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{document: 'rest'}"})
  void addsNoSecondColumnToAPublishedTable(String settings) {
    String columnsEver = "SELECT relnatts FROM pg_class WHERE oid = 'orders'::regclass";
    String publication = "p" + UUID.randomUUID().toString().replace("-", "");
    start(settings);
    writeValues("'9'", "'10'", "'x'");
    execute("CREATE PUBLICATION %s FOR TABLE orders".formatted(publication));
    try {
      try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
        assertThatThrownBy(() -> carryOut(upgrade.typeChanges().orElseThrow()))
            .hasMessageContaining("would lose values");
      }
      assertThat(lines("SELECT f FROM orders ORDER BY id")).containsExactly("9", "10", "x");
      writeValues("9", "10", "null");
      settle();
      assertThat(type()).isEqualTo("text");
      List<String> before = lines(columnsEver);

      try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
        carryOut(upgrade.typeChanges().orElseThrow());
      }

      assertThat(lines("SELECT sum(f) FROM orders")).containsExactly("19");
      assertThat(lines(columnsEver)).isEqualTo(before);
      assertThat(missingValuesOfEqualRows()).isEmpty();
    } finally {
      execute("DROP PUBLICATION " + publication);
    }
  }

  @Test
  void keepsTheValuesForATypeOfTheDatabaseAndNamesThoseThatAreTooLarge() {
    start("{}");
    writeValues("10.256", "'3'", "1e12");
    start("{types: {f: 'numeric(12, 2)'}}");
    close();
    try (TableUpgrade upgrade = place().upgrade(options, "orders")) {
      assertThat(upgrade.typeChanges().orElseThrow().lostValues())
          .singleElement()
          .asString()
          .contains("1 value", "id 2");
    }
    start("{types: {f: 'numeric(12, 2)'}}");
    delete(2);
    close();

    upgradeAll(options);

    assertThat(lines("SELECT f FROM orders ORDER BY id")).containsExactly("10.26", "3.00");
    assertThat(missingValuesOfEqualRows()).isEmpty();
  }
}
