package dev.millrace.targets.sqlite;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What other programs get from the file. DuckDB and SQLAlchemy go by the declared types. */
class SqliteReadersTest extends ColumnFixture {
  private static final TableOptions RELATED = settings("{child_tables: ['items'], history: true}");
  private static final String LARGE = "9007199254740993";

  @TempDir Path folder;

  @Override
  protected SqliteFolder place() {
    return new SqliteFolder(folder);
  }

  @AfterEach
  void fileIsIntact() {
    assertThat(lines("PRAGMA integrity_check")).containsExactly("ok");
  }

  private String declared(String table, String column) {
    return lines(
            "SELECT type FROM pragma_table_info('%s') WHERE name = '%s'".formatted(table, column))
        .getFirst();
  }

  private static String document(int id, String number) {
    return "{_id: %d, n: %2$s, items: [{n: %2$s}]}".formatted(id, number);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          25; 3; INTEGER; 25 3
          25.0; 3; REAL; 25.0 3.0
          25; 3.0; REAL; 25.0 3.0
          25; {$numberDecimal: '3'}; REAL; 25.0 3.0
          {$numberDecimal: '25.00'}; 3.5; REAL; 25.0 3.5
          25; 9007199254740993; BIGINT; 25 9007199254740993
          25; {$numberDecimal: '-9007199254740993'}; BIGINT; 25 -9007199254740993
          9007199254740993; 25.0; ""; 9007199254740993 25.0
          25.0; 9007199254740993; ""; 25.0 9007199254740993
          """)
  void declaresNumbersByTheirValues(String first, String second, String type, String stored) {
    open(RELATED);
    deliver(order(document(1, first)));
    deliver(order(document(2, second)));
    restart(RELATED);

    for (String table : List.of("orders", "orders__items", "orders_history")) {
      assertThat(declared(table, "n")).as(table).isEqualTo(type);
      assertThat(lines("SELECT n FROM %s ORDER BY rowid".formatted(table)))
          .as(table)
          .containsExactly(stored.split(" "));
    }
    assertSame(RELATED, "1", BsonDocument.parse(document(1, first)));
    assertSame(RELATED, "2", BsonDocument.parse(document(2, second)));
    deliver(order(document(3, "1")));
    assertThat(warnings("COLUMN-STALE")).isEmpty();
  }

  @Test
  void declaresANewTableByTheSampleToo() {
    open(settings("{}").with(ColumnSetup.sample("{_id: 2, n: 2.0}")));
    deliver(order("{_id: 1, n: 25}"));

    assertThat(declared("orders", "n")).isEqualTo("REAL");
  }

  @Test
  void declaresTimes() {
    open(RELATED);
    deliver(order("{_id: 1, at: {$date: '2024-05-06T07:08:09.120Z'}}"));

    assertThat(
            List.of(
                declared("orders", "at"),
                declared("orders", "changed_at"),
                declared("orders_history", "valid_to")))
        .containsOnly("DATETIME");
    assertThat(lines("SELECT at FROM orders WHERE at BETWEEN '2024-05' AND datetime('2024-05-07')"))
        .containsExactly("2024-05-06 07:08:09.120");
  }

  @Test
  void widensUnderTheViewsIndexesAndConnectionsOfUsers() throws SQLException {
    open(settings("{}"));
    deliver(order("{_id: 1, 'a, \"n\" INTEGER, (': 1, n: 25}"));
    execute("ALTER TABLE orders ADD COLUMN /* a, b */ [my, own] DECIMAL(9, 2) DEFAULT ', ('");
    execute("CREATE INDEX halves ON orders (n / 2)");
    execute("CREATE VIEW half AS SELECT sum(n / 2) FROM orders");
    try (Connection reader = place().connect();
        Statement statement = reader.createStatement()) {
      statement.executeQuery("SELECT * FROM half").close();

      deliver(order("{_id: 2, n: 3.0, later: 1.0}"));

      try (ResultSet row = statement.executeQuery("SELECT * FROM half")) {
        assertThat(row.getDouble(1)).isEqualTo(14);
      }
    }
    assertThat(lines("SELECT id FROM orders INDEXED BY halves WHERE n / 2 = 12.5"))
        .containsExactly("1");
    assertThat(declared("orders", "a, \"n\" INTEGER, (")).isEqualTo("INTEGER");
    assertThat(declared("orders", "later")).isEqualTo("REAL");
  }

  @ParameterizedTest
  @CsvSource({"1, 25.0", "1.5, " + LARGE})
  void widensForTheRowsOfARenamedCollection(String present, String arriving) {
    Namespace imported = new Namespace("shop", "imported");
    open(RELATED);
    deliver(order(document(1, present)));
    execute("CREATE VIEW mine AS SELECT n FROM orders");
    deliver(source.insert(imported, BsonDocument.parse(document(2, arriving))));

    deliver(source.rename(imported, ORDERS));

    assertThat(lines("SELECT n FROM mine")).containsExactly(arriving);
    assertThat(lines("SELECT n FROM orders_history WHERE valid_to IS NULL"))
        .containsExactly(arriving);
  }

  /** Writes the rows as older versions did: into columns that are NUMERIC and TEXT. */
  private void writeOlderTables(String... orders) throws SQLException {
    open(RELATED);
    deliver(order("{_id: 1, n: 1, large: 1, both: 1, whole: 1, at: {$date: 0}, items: [{n: 1}]}"));
    sink.close();
    try (Connection connection = place().connect();
        Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA writable_schema=ON");
      statement.execute(
          "UPDATE sqlite_schema SET sql = replace(replace(sql, '\" INTEGER', '\" NUMERIC'), 'DATETIME', 'TEXT')");
    }
    open(RELATED);
    for (String json : orders) {
      deliver(order(json));
    }
  }

  @Test
  void olderTablesKeepTheirTypesUntilTheUpgrade() throws SQLException {
    String json = "{_id: 2, n: 2.5, large: %1$s, both: %1$s, items: [{n: 2.5}]}".formatted(LARGE);
    writeOlderTables(json, "{_id: 3, both: 0.5}");
    execute("CREATE VIEW half AS SELECT n / 2, large, both / 2 FROM orders WHERE id = '1'");
    assertThat(declared("orders", "n")).isEqualTo("NUMERIC");
    assertThat(declared("orders", "at")).isEqualTo("TEXT");
    assertThat(warnings("COLUMN-STALE")).isEmpty();
    assertSame(RELATED, "2", BsonDocument.parse(json));
    List<String> columns = columns("orders");
    sink.close();

    upgradeAll(RELATED);

    for (String table : List.of("orders", "orders_history")) {
      assertThat(List.of("n", "large", "both", "whole", "at"))
          .map(it -> declared(table, it))
          .containsExactly("REAL", "BIGINT", "", "INTEGER", "DATETIME");
    }
    assertThat(declared("orders__items", "n")).isEqualTo("REAL");
    assertThat(declared("orders", "changed_at")).isEqualTo("DATETIME");
    assertThat(columns("orders")).isEqualTo(columns);
    assertThat(lines("SELECT * FROM half")).containsExactly("0.5|1|0.5");
    assertSame(RELATED, "2", BsonDocument.parse(json));
    try (TableUpgrade again = place().upgrade(RELATED, "orders")) {
      assertThat(again.left()).isEmpty();
    }
    open(RELATED);
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void aSnapshotFindsTheDoublesThatTheUpgradeTookForIntegers() throws SQLException {
    String json = "{_id: 1, whole: 25.0}";
    writeOlderTables(json);
    sink.close();
    upgradeAll(RELATED);
    open(RELATED);

    snapshot(json);

    assertThat(lines("SELECT whole / 2 FROM orders")).containsExactly("12.5");
  }

  @Test
  void leavesAFileThatNeedsNoWriteAccessToRead() throws IOException {
    open(RELATED);
    deliver(order(document(1, "1")));
    assertThat(lines("PRAGMA journal_mode")).containsExactly("wal");

    // A verification can outlast the sink.
    try (var view = place().view(RELATED, "orders")) {
      assertSame(view, "1", BsonDocument.parse(document(1, "1")));
      sink.close();
    }

    // These two bytes of the header are 2 if a reader has to create the files of the log.
    byte[] file = Files.readAllBytes(place().file());
    assertThat(new byte[] {file[18], file[19]}).containsExactly(1, 1);
    assertThat(folder).isDirectoryNotContaining("glob:**-{wal,shm}");
    open(RELATED);
    assertThat(lines("PRAGMA journal_mode")).containsExactly("wal");
  }
}
