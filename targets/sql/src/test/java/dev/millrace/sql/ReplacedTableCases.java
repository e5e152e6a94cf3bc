package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.table.TableOptions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables that another program drops and creates again. */
public abstract class ReplacedTableCases extends ColumnFixture {
  private static final TableOptions OPTIONS = ColumnSetup.settings("{child_tables: ['items']}");

  /** Drops the table, and creates it again with its rows. */
  protected abstract void restore(String table);

  /** Rewrites the storage of the tables. */
  protected abstract void vacuum();

  @BeforeEach
  void fill() {
    open(OPTIONS);
    snapshot("{_id: 1, total: 2, items: [{n: 1}]}");
  }

  private Map<Namespace, Reason> suspended() {
    return ((SqlSink) sink).suspended();
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "orders__items"})
  void aStartRequestsOneSnapshot(String table) {
    close();
    restore(table);
    open(OPTIONS);
    restart(OPTIONS);
    assertThat(suspended().get(ORDERS)).asString().contains("replaced table " + table + ",");

    snapshot("{_id: 1, total: 3, items: [{n: 2}]}");
    restart(OPTIONS);
    assertThat(suspended()).isEmpty();
  }

  @Test
  void aRunningPipelineRequestsASnapshot() {
    restore("orders");
    await()
        .untilAsserted(() -> {
          deliver();
          assertThat(suspended().get(ORDERS)).asString().contains("replaced table orders,");
        });
  }

  @Test
  void aVacuumNeedsNoSnapshot() {
    close();
    vacuum();
    open(OPTIONS);
    assertThat(suspended()).isEmpty();
  }

  @Test
  void aRestoreOfAllTablesNeedsNoSnapshotAndHidesNoLaterOne() {
    close();
    place().tables().forEach(this::restore);
    open(OPTIONS);
    assertThat(suspended()).isEmpty();

    restore("orders");
    restart(OPTIONS);
    assertThat(suspended()).containsOnlyKeys(ORDERS);
  }
}
