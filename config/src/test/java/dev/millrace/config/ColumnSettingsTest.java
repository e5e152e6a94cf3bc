package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.targets.sqlite.SqliteTarget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The settings that choose columns. */
class ColumnSettingsTest extends ConfigFixture {
  private ConfigResult read(String settings) throws IOException {
    String file =
        """
        pipelines:
          - name: shop
            source: {uri: "mongodb://h/shop"}
            sink:
              type: sqlite
              file: shop.db
        """
            + settings.indent(6);
    return read(file, Map.of());
  }

  @Test
  void areReadForSingleCollections() throws IOException {
    ConfigResult read =
        read(
            """
            flatten: 1
            max_columns: 50
            collections:
              orders:
                snake_case: yes
                include: [customer, items]
                exclude: secret, address.geo
                rename: {custNo: customer_number}
                types: {zip: Text, "a\\\\.b": numeric}
                key: [tenant]
                child_tables: items
                history: true
              "log_*": {flatten: 0}
            """);
    SqliteTarget target =
        (SqliteTarget) ((ConfigResult.Valid) read).config().pipelines().getFirst().target();
    ColumnRules rules = target.tables().columns().rules();
    assertThat(rules.usual().flatten()).isEqualTo(1);
    assertThat(rules.named())
        .containsOnlyKeys("orders", "log_*")
        .containsEntry(
            "orders",
            new FieldRules(
                1,
                true,
                List.of("customer", "items"),
                List.of("secret", "address.geo"),
                Map.of("custNo", "customer_number"),
                Map.of("zip", ColumnType.TEXT, "a\\.b", ColumnType.NUMBER),
                List.of("tenant"),
                List.of("items"),
                true,
                50));
  }

  @Test
  void areRefusedWithTheirPlace() throws IOException {
    ConfigResult read =
        read(
            """
            flatten: many
            collections:
              orders:
                includes: [customer]
                rename: customer
                types: {zip: varchar}
                child_tables: [items, items.discounts]
            """);
    assertThat(((ConfigResult.Faulty) read).problems())
        .extracting(ConfigProblem::key)
        .containsExactlyInAnyOrder(
            "pipelines[0].sink.flatten",
            "pipelines[0].sink.collections.orders.includes",
            "pipelines[0].sink.collections.orders.rename",
            "pipelines[0].sink.collections.orders.types.zip",
            "pipelines[0].sink.collections.orders.child_tables");
  }
}
