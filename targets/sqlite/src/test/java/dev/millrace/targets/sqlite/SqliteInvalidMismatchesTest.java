package dev.millrace.targets.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import java.nio.file.Path;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another program has written a value into {@code _mismatches} that is no list of fields. */
class SqliteInvalidMismatchesTest extends ColumnFixture {
  private static final TableOptions OPTIONS = TableOptions.USUAL.with(ColumnOptions.USUAL);

  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @BeforeEach
  void damageOneRow() {
    open(OPTIONS);
    deliver(order("{_id: 1, total: 5}"));
    deliver(order("{_id: 2, total: {a: 1}}"));
    execute("UPDATE orders SET _mismatches = 'none' WHERE id = '1'");
  }

  @Test
  void countsTheMissingValuesOfOtherRows() {
    try (TableView view = place().view(OPTIONS, "orders")) {
      assertThat(view.countMissingValues(ORDERS)).contains(Map.of(MissingField.of("total"), 1L));
    }
  }

  @Test
  void movesTheRowToATableWithOtherTypes() {
    Namespace archive = new Namespace("shop", "archive");
    deliver(source.insert(archive, BsonDocument.parse("{_id: 3, total: 'many'}")));
    execute("CREATE VIEW report AS SELECT id, total FROM archive");

    deliver(source.rename(ORDERS, archive));

    assertThat(lines("SELECT id FROM report ORDER BY id")).containsExactly("1", "2");
  }
}
