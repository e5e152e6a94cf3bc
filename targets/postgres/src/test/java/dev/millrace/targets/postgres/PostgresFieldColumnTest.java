package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.FieldColumnCases;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Map;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class PostgresFieldColumnTest extends FieldColumnCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  @Test
  void addsAColumnWithoutRewritingTheTable() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', total: 5}"));
    List<String> before = lines("SELECT pg_relation_filenode('orders')");
    deliver(order("{_id: 'b', total: 5, added: 1, more: 'x'}"));
    assertThat(lines("SELECT added, more FROM orders ORDER BY id"))
        .containsExactly("null|null", "1|x");
    assertThat(lines("SELECT pg_relation_filenode('orders')")).isEqualTo(before);
  }

  @Test
  void deletesRowsOfAChildTableWithAForeignKey() {
    FieldRules rules =
        new FieldRules(
            0, false, List.of(), List.of(), Map.of(), Map.of(), List.of(), List.of("items"), false);
    open(ColumnOptions.USUAL.with(new ColumnRules(rules, Map.of())));
    deliver(order("{_id: 'a', items: [{sku: 'x'}]}"));
    execute("ALTER TABLE orders__items ADD FOREIGN KEY (parent_id) REFERENCES orders (id)");
    deliver(order("{_id: 'b', items: [{sku: 'x'}]}"));
    deliver(source.delete(ORDERS, new BsonString("a")));
    assertThat(lines("SELECT id FROM orders")).containsExactly("b");
    assertThat(lines("SELECT parent_id FROM orders__items")).containsExactly("b");
    deliver(SnapshotMarkers.swept(ORDERS, source.generation()));
    assertThat(lines("SELECT id FROM orders")).isEmpty();
  }

  @Test
  void changesATypeWithItsConstraintsPrivilegesAndValues() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 1, code: 1001, at: {$date: 0}}"));
    sink.close();
    execute("ALTER TABLE orders ADD CONSTRAINT one_code UNIQUE (code), ALTER code SET NOT NULL");
    execute("GRANT SELECT (code) ON orders TO PUBLIC");

    upgradeAll(settings("{types: {code: 'text', at: 'json'}}"));

    assertThat(
            lines(
                "SELECT code, pg_typeof(code), at, has_column_privilege('public', 'orders', 'code', 'select') FROM orders"))
        .containsExactly("1001|text|\"1970-01-01T00:00:00.000Z\"|t");
    assertThat(lines("SELECT conname FROM pg_constraint WHERE conrelid = 'orders'::regclass"))
        .contains("one_code");
  }

  @Override
  protected String yesterday() {
    return "now() - interval '1 day'";
  }
}
