package dev.millrace.targets.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.RetypeCases;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableUpgrade;
import dev.millrace.testing.GuardsData;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@GuardsData
class SqliteRetypeTest extends RetypeCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @Test
  void widensAColumnForNumbersInTextOnRequest() {
    start("{}");
    writeValues("1", "2");
    write("{_id: 2, f: '10.50'}");
    assertThat(missingValuesOfEqualRows()).containsExactly("f");

    try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
      carryOut(upgrade.typeChanges().orElseThrow());
    }

    assertThat(lines("SELECT sum(f) FROM orders")).containsExactly("13.5");
    assertThat(missingValuesOfEqualRows()).isEmpty();
  }

  @Test
  void takesAllDigitsOfARoundedNumberFromItsDocument() {
    start("{document: 'rest'}");
    writeValues("{$numberDecimal: '1.000000000000000001'}", "2.5");

    try (TableUpgrade upgrade = command("f", ColumnType.TEXT)) {
      carryOut(upgrade.typeChanges().orElseThrow());
    }

    assertThat(lines("SELECT f FROM orders ORDER BY id"))
        .containsExactly("1.000000000000000001", "2.5");
  }

  @Test
  void namesTheTriggersAndGeneratedColumnsThatAreInTheWay() {
    start("{}");
    writeValues("1");
    execute("CREATE TRIGGER audit AFTER UPDATE ON orders BEGIN SELECT new.f; END");
    execute("ALTER TABLE orders ADD COLUMN twice AS (2 * f)");

    try (TableUpgrade upgrade = command("f", ColumnType.TEXT)) {
      assertThat(upgrade.typeChanges().orElseThrow().obstacles())
          .containsExactly(
              "column f of table orders: a constraint or generated column, trigger audit");
    }
  }
}
