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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each start counts the missing values, which must not read a large table whole. */
class SqliteQuickCountTest extends ColumnFixture {
  private static final TableOptions OPTIONS = TableOptions.USUAL.with(ColumnOptions.USUAL);
  private static final Map<Namespace, Map<MissingField, Long>> ONE =
      Map.of(ORDERS, Map.of(MissingField.of("total"), 1L));

  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @BeforeEach
  void lackOneValue() {
    open(OPTIONS);
    deliver(order("{_id: 1, total: 5}"));
    deliver(order("{_id: 2, total: {a: 1}}"));
  }

  private Map<Namespace, Map<MissingField, Long>> count() {
    try (TableView view = place().view(OPTIONS, "orders")) {
      return view.countMissingValuesQuickly(any -> true);
    }
  }

  private void grow() {
    execute(
        "WITH RECURSIVE n(i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < 60000)"
            + " INSERT INTO orders (id, document, version) SELECT i, '{}', version FROM n, orders WHERE id = '1'");
  }

  @Test
  void countsALargeTableThroughItsIndex() {
    grow();

    assertThat(count()).isEqualTo(ONE);
  }

  @Test
  void countsATableOfAnOlderReleaseOnlyWhileItIsSmall() {
    execute(
        "DROP INDEX "
            + lines("SELECT name FROM sqlite_master WHERE name LIKE 'millrace_mismatches%'")
                .getFirst());
    assertThat(count()).isEqualTo(ONE);

    grow();
    assertThat(count()).isEmpty();
  }
}
