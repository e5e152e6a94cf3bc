package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.RawValue;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** Child rows whose parent another program deleted. */
public abstract class OrphanRowCases extends ColumnFixture {
  private static final TableOptions ITEMS = settings("{child_tables: ['items']}");
  private static final String KEPT = "{_id: 'b', parent_id: 7, items: [1]}";

  private void loseAParent() {
    open(ITEMS);
    deliver(order("{_id: 'a', items: [1, 2]}"), order(KEPT));
    execute("DELETE FROM orders WHERE id = 'a'");
  }

  @Test
  void areShownToVerify() {
    loseAParent();
    try (TableView view = place().view(ITEMS, "orders")) {
      assertThat(view.keys(ORDERS, null, 2)).containsExactly("a", "b");
      assertThat(view.keys(ORDERS, "a", 2)).containsExactly("b");
      assertThat(view.existing(ORDERS, List.of("a", "b", "c"))).containsOnly("a", "b");
      Map<String, Boolean> hasDocument = new HashMap<>();
      view.rows(
          ORDERS,
          List.of("a", "b", "c"),
          (key, json, version) -> hasDocument.put(key, json != null));
      assertThat(hasDocument).isEqualTo(Map.of("a", false, "b", true));
    }
  }

  @Test
  void areDeletedByARepair() {
    loseAParent();
    deliver(new Change.Renewed(ORDERS, RawValue.of(new BsonString("a")), null, source.time()));
    assertThat(lines("SELECT parent_id FROM orders__items")).containsExactly("b");
  }

  @Test
  void areDeletedByASnapshotEvenIfAFieldIsNamedParentId() {
    loseAParent();
    snapshot(KEPT);
    assertThat(lines("SELECT parent_id FROM orders__items")).containsExactly("b");
  }
}
