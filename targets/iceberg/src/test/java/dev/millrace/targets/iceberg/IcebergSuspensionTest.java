package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.SuspendedCollectionContractTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@GuardsData
class IcebergSuspensionTest extends SuspendedCollectionContractTest {
  @TempDir Path folder;
  private TestLake lake;
  private String settings = "";

  @Override
  protected Sink open() {
    if (lake == null) {
      lake = new TestLake(folder);
    }
    return lake.open(settings);
  }

  @AfterEach
  void close() {
    lake.close();
  }

  @Override
  protected List<String> documents(Namespace namespace) {
    return lake.values(namespace.collection());
  }

  @Override
  protected void breakOrders() {
    lake.table("orders").updateSchema().renameColumn("document", "other").commit();
  }

  @Override
  protected boolean breakingLosesValues() {
    return true;
  }

  @Override
  protected void repairOrders() {
    lake.table("orders").updateSchema().renameColumn("other", "document").commit();
  }

  @Override
  protected String reason() {
    return "lacks column document";
  }

  @Override
  protected String takeNameOfSales() {
    lake.lake().catalog().createTable(lake.lake().identifier("sales"), RowFormat.OWN_COLUMNS);
    return "this pipeline did not create it";
  }

  @Override
  protected void freeNameOfSales() {
    assertThat(lake.table("sales").snapshots()).isEmpty();
    lake.lake().catalog().dropTable(lake.lake().identifier("sales"));
  }

  @Override
  protected String code() {
    return "MR-ICEBERG-TABLE";
  }

  @Test
  void marksTheRowsOfADroppedCollectionAndEndsItsSuspension() {
    repairOrders();
    settings = "soft_deletes: true";
    reopen();
    deliver(source.drop(ORDERS), source.insert(ORDERS, doc(2, "a")));
    breakOrders();
    deliver(source.update(ORDERS, doc(2, "b")));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);

    repairOrders();
    deliver(source.drop(ORDERS));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lake.column("orders", "deleted_at")).isNotEmpty().doesNotContainNull();
  }
}
