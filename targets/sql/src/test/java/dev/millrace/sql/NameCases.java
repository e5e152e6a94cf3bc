package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.table.NameWarnings;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** Any field gets a column, and names change only by an upgrade. */
public abstract class NameCases extends ColumnFixture {
  private static final String RELATED = "history: true, child_tables: ['lineItems']";

  private List<String> reported(String code) {
    return ((SqlSink) sink)
        .columnWarnings().stream()
            .filter(it -> it.code().equals(code))
            .map(Finding::message)
            .toList();
  }

  private void upgradeAndStart(TableOptions options) {
    close();
    upgradeAll(options);
    open(options);
    assertThat(reported(NameWarnings.KEPT)).isEmpty();
  }

  private Change insert(String collection, String json) {
    return source.insert(Namespace.parse(collection), BsonDocument.parse(json));
  }

  @Test
  void addsAColumnForAnyFieldName() {
    List<String> names =
        List.of(
            "oid",
            "OID",
            "oid_",
            "rowId",
            "_rowid_",
            "ctid",
            "xmin",
            "ID",
            "version",
            "valid_to",
            "position",
            "parent_id",
            "held",
            "past",
            "excluded",
            "true",
            "",
            " ",
            "a\"b",
            "a'b",
            "%s",
            "?",
            "a;--",
            "a.b",
            "a\\",
            "é".repeat(150));
    BsonDocument item = new BsonDocument();
    names.forEach(name -> item.append(name, new BsonString("value")));
    TableOptions options = settings("{%s}".formatted(RELATED));
    open(options);
    deliver(order("{_id: 1, n: 1, lineItems: [{n: 1}]}"));
    BsonDocument document =
        BsonDocument.parse("{_id: 2, lineItems: [%s]}".formatted(item.toJson()));
    document.putAll(item);
    deliver(source.insert(ORDERS, document));
    for (String table : List.of("orders", "orders_history", "orders__lineItems")) {
      assertThat(String.join("|", lines("SELECT * FROM \"%s\"".formatted(table))).split("\\|"))
          .as(table)
          .filteredOn("value"::equals)
          .hasSameSizeAs(names);
    }
    restart(options);
    assertThat(reported(NameWarnings.KEPT)).isEmpty();
  }

  @Test
  void keepsNamesUntilAnUpgradeRenamesRelatedTablesToo() {
    open(settings("{%s}".formatted(RELATED)));
    deliver(order("{_id: 1, pageCount: 1, Total: 2, lineItems: [{unitPrice: 3}]}"));
    execute("CREATE VIEW pages AS SELECT \"pageCount\" AS n FROM orders");
    TableOptions next =
        settings("{%s, snake_case: true, table: 'm_{collection}'}".formatted(RELATED));
    restart(next);
    assertThat(String.join("\n", reported(NameWarnings.KEPT)))
        .contains(
            "orders instead of m_orders",
            "pageCount instead of page_count",
            "unitPrice instead of unit_price",
            "tables upgrade");
    assertThat(columns("orders")).contains("pageCount");
    try (TableUpgrade upgrade = place().upgrade(next, "orders")) {
      assertThat(upgrade.left()).hasSize(3);
      assertThat(upgrade.needsSnapshot()).isFalse();
    }
    upgradeAndStart(next);
    deliver(order("{_id: 2, pageCount: 4, Total: 5, lineItems: [{unitPrice: 6}]}"));
    assertThat(columns("m_orders")).contains("total");
    assertThat(lines("SELECT n FROM pages ORDER BY 1")).containsExactly("1", "4");
    assertThat(lines("SELECT page_count, total FROM m_orders_history ORDER BY 1"))
        .containsExactly("1|2", "4|5");
    assertThat(lines("SELECT unit_price FROM m_orders__line_items ORDER BY 1"))
        .containsExactly("3", "6");
    assertThat(lines("SELECT table_name FROM millrace_private_fields ORDER BY 1"))
        .containsExactly("m_orders", "m_orders_history");
  }

  @Test
  void takesNamesThatTheSameUpgradeFrees() {
    open(settings("{}"));
    deliver(order("{_id: 1, a: 1, b: 2}"), insert("shop.m_orders", "{_id: 2}"));
    upgradeAndStart(settings("{rename: {a: 'b', b: 'a'}, table: 'm_{collection}'}"));
    assertThat(lines("SELECT a, b FROM m_orders")).containsExactly("2|1");
    assertThat(lines("SELECT id FROM m_m_orders")).containsExactly("2");
  }

  @Test
  void renamesNothingIfAUsersTableHasTheName() {
    open(settings("{}"));
    deliver(order("{_id: 1, pageCount: 1}"));
    execute("CREATE TABLE m_orders (n INTEGER)");
    assertThatThrownBy(() -> upgradeAll(settings("{snake_case: true, table: 'm_{collection}'}")))
        .hasMessageContaining("keep their names")
        .hasMessageContaining("m_orders");
    assertThat(columns("orders")).contains("pageCount");
  }

  @Test
  void renamesATableOfDocumentsWithoutAddingColumns() {
    open(ColumnOptions.NONE);
    deliver(order("{_id: 1, n: 1}"));
    upgradeAndStart(settings("{table: 'm_{collection}'}").with(ColumnOptions.NONE));
    assertThat(columns("m_orders")).containsExactly("id", "document", "version");
  }

  @Test
  void warnsOfATenantWithThePlainNameUntilTheAdviceIsFollowed() {
    open(settings("{}"));
    deliver(order("{_id: 1}"));
    deliver(insert("south.orders", "{_id: 2}"), insert("east.orders", "{_id: 3}"));
    assertThat(reported(NameWarnings.SHARED)).singleElement().asString().contains("shop.orders");
    restart(settings("{}"));
    assertThat(reported(NameWarnings.SHARED)).hasSize(1);
    assertThat(reported(NameWarnings.KEPT)).isEmpty();
    upgradeAndStart(settings("{table: '{database}_{collection}'}"));
    assertThat(reported(NameWarnings.SHARED)).isEmpty();
    assertThat(place().tables()).contains("shop_orders", "south_orders", "east_orders");
  }

  @Test
  void keepsOlderNamesThroughARefill() {
    open(settings("{}"));
    deliver(order("{_id: 1, pageCount: 1}"));
    for (String next : List.of("{snake_case: true}", "{table: 'm_{collection}'}")) {
      restart(settings(next));
      deliver(insert("shop.next", "{_id: 2, pageCount: 2}"));
      deliver(source.rename(Namespace.parse("shop.next"), ORDERS));
      assertThat(lines("SELECT id, \"pageCount\" FROM orders")).containsExactly("2|2");
    }
  }

  @Test
  void keepsACollectionsColumnNamesThroughARefill() {
    FieldRules renaming = settings("{rename: {n: 'amount'}}").columns().rules().usual();
    open(ColumnOptions.USUAL.with(new ColumnRules(FieldRules.USUAL, Map.of("orders", renaming))));
    deliver(order("{_id: 1, n: 1}"), insert("shop.tmp.agg_out.1", "{_id: 1, n: 2}"));
    deliver(source.rename(Namespace.parse("shop.tmp.agg_out.1"), ORDERS));
    assertThat(lines("SELECT amount FROM orders")).containsExactly("2");
  }
}
