package dev.millrace.targets.sqlite;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableUpgrade;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqliteConversionTest extends ColumnFixture {
  @TempDir private Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          INTEGER                   | true                            | 1
          INTEGER                   | 2.5                             | null
          REAL                      | 3                               | 3.0
          DECIMAL(9, 2)             | '12.50'                         | 12.5
          VARCHAR(2)                | 'never cut'                     | never cut
          TEXT                      | [1, 'a']                        | [1, "a"]
          BOOLEAN                   | 'TRUE'                          | 1
          DATETIME                  | '2026-05-01T10:30:00+02:00'     | 2026-05-01 08:30:00.000
          DATETIME                  | 'May 1, 2026'                   | null
          JSON                      | {a: 1}                          | {"a": 1}
          JSON                      | 5                               | 5
          UUID                      | '007'                           | null
          ``                        | '007'                           | 007
          BLOB                      | 'text'                          | null
          INTEGER DEFAULT '5'       | 6                               | 6
          BOOLEAN DEFAULT true      | false                           | 0
          TEXT DEFAULT 0            | 'a'                             | a
          REAL DEFAULT 1            | 1.5                             | 1.5
          """)
  void convertsAValueAndKeepsTheDeclaration(String type, String value, String stored) {
    declare("v " + type);
    String declared =
        lines("SELECT type FROM pragma_table_info('orders') WHERE name = 'v'").getFirst();
    open(settings("{}"));
    deliver(order("{_id: 1}"));
    String order = "{_id: 2, v: %s}".formatted(value);
    deliver(order(order));

    assertThat(lines("SELECT CAST(v AS TEXT), _mismatches IS NULL FROM orders WHERE id = '2'"))
        .containsExactly(stored + (stored.equals("null") ? "|0" : "|1"));
    assertThat(lines("SELECT type FROM pragma_table_info('orders') WHERE name = 'v'"))
        .containsExactly(declared);
    assertAllSame(settings("{}"), "{_id: 1}", order);
  }

  @Test
  void findsAColumnWhateverItsLetterCaseIs() {
    declare("CreatedAt DATE");
    open(settings("{}"));
    snapshot("{_id: 1, createdAt: '2026-05-01'}");
    restart(settings("{}"));

    assertThat(lines("SELECT createdAt FROM orders")).containsExactly("2026-05-01");
    try (TableUpgrade upgrade = place().upgrade(settings("{}"), "orders")) {
      assertThat(upgrade.left()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {"TEXT DEFAULT \"it's\" | it's", "INTEGER DEFAULT 1e3 | 1000"})
  void returnsToAConstantDefaultInAnySpelling(String column, String expected) {
    declare("v " + column);
    open(settings("{}"));
    snapshot("{_id: 1, v: 5}");
    deliver(order("{_id: 1}"));

    assertThat(lines("SELECT v FROM orders")).containsExactly(expected);
  }
}
