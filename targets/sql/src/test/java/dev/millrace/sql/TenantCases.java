package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables of a pipeline with a database for each tenant have names and columns that agree. */
public abstract class TenantCases extends ColumnFixture {
  /** What the source lists. */
  private final Set<Namespace> listed = new HashSet<>();

  private final Map<String, List<String>> samples = new HashMap<>();

  private TableOptions tenants(String json) {
    return tenants(json, database -> true);
  }

  private TableOptions tenants(String json, Predicate<String> isFollowed) {
    return settings(json)
        .named(TableName.UNDECIDED)
        .with(
            new DeclaredTypes() {
              @Override
              public Map<String, ColumnType> of(Namespace namespace) {
                return Map.of();
              }

              @Override
              public List<RawValue> sample(Namespace namespace) {
                return samples.getOrDefault(namespace.database(), List.of()).stream()
                    .map(it -> RawValue.of(BsonDocument.parse(it)))
                    .toList();
              }

              @Override
              public boolean hasSeveralDatabases() {
                return true;
              }

              @Override
              public Set<Namespace> collections() {
                return listed;
              }

              @Override
              public boolean replicates(Namespace namespace, CopyState.Edits edits) {
                return isFollowed.test(namespace.database());
              }
            });
  }

  private Change order(String tenant, String json) {
    Namespace orders = new Namespace(tenant, "orders");
    listed.add(orders);
    return source.update(orders, BsonDocument.parse(json));
  }

  private List<String> tables() {
    return place().tables().stream().filter(it -> !it.startsWith("millrace_")).toList();
  }

  private List<String> types(String field) {
    return lines(
        "SELECT table_name, type FROM millrace_columns WHERE field_path = '%s' ORDER BY 1"
            .formatted(field));
  }

  @Test
  void takesTheTypeOfTheOldestNamesakeIfThatHoldsTheSample() {
    samples.put("east", List.of("{_id: 9, code: {a: 1}}"));
    open(tenants("{}"));
    deliver(order("west", "{_id: 1, code: 'a7'}"));
    deliver(order("east", "{_id: 1, code: 7}"));
    restart(tenants("{}"));
    deliver(order("north", "{_id: 1, code: 8}"), order("south", "{_id: 1}"));
    deliver(order("south", "{_id: 2, code: 9}"));
    assertThat(types("code"))
        .containsExactly(
            "east_orders|json", "north_orders|text", "south_orders|text", "west_orders|text");
    assertThat(
            lines(
                "SELECT code FROM west_orders UNION ALL SELECT code FROM north_orders UNION ALL SELECT code FROM south_orders WHERE id = '2' ORDER BY 1"))
        .containsExactly("8", "9", "a7");
  }

  /** Delivers equal orders, which are also the tenant's sample. */
  private void arrive(String tenant, int orders, String fields) {
    List<String> documents =
        IntStream.range(0, orders).mapToObj(id -> "{_id: %d, %s}".formatted(id, fields)).toList();
    samples.put(tenant, documents);
    deliver(documents.stream().map(it -> order(tenant, it)).toArray(Change[]::new));
  }

  @Test
  void takesAWiderTypeOnlyFromANamesakeWithEnoughValues() {
    open(tenants("{flatten: 1, child_tables: ['items']}"));
    arrive("a", 1, "qty: [1], visits: {'2026-01-01': 1, '2026-01-02': 2}, items: [{n: 'few'}]");
    arrive("b", 20, "qty: 2, visits: 3, items: [{n: 1}]");
    arrive("c", 19, "qty: 2, visits: 3, items: [{n: 1}]");
    assertThat(types("qty")).containsExactly("a_orders|json", "b_orders|number", "c_orders|json");
    assertThat(types("visits")).contains("b_orders|number", "c_orders|json");
    assertThat(types("n")).contains("b_orders__items|number", "c_orders__items|text");
  }

  @Test
  void followsTheNextNamesakeIfTheOldestHasOnlyPlaceholders() {
    open(tenants("{}"));
    arrive("a", 1, "total: null");
    arrive("b", 1, "total: 'n/a'");
    arrive("c", 1, "total: null");
    arrive("d", 1, "total: 5");
    assertThat(types("total"))
        .containsExactly("a_orders|number", "b_orders|text", "c_orders|number", "d_orders|number");
  }

  @Test
  void keepsTextThatHasOnlyWholeNumbers() {
    open(tenants("{}"));
    arrive("a", 1, "zip: 10115, at: {$date: '2026-01-01T00:00:00Z'}");
    arrive("b", 1, "zip: '10115', at: '2026-01-02'");
    assertThat(types("zip")).containsExactly("a_orders|number", "b_orders|text");
    assertThat(types("at")).containsExactly("a_orders|timestamp", "b_orders|timestamp");
  }

  /** The damaged record stops any statement that reads it. */
  @Test
  void readsOnlyTheNewFieldsRecordsOfYoungerTenants() {
    open(tenants("{}"));
    List.of("a", "b", "c", "d", "e", "f").forEach(it -> arrive(it, 1, "other: 1"));
    arrive("a", 1, "paid: null");
    arrive("d", 1, "deleted: null, paid: true");
    execute(
        "UPDATE millrace_columns SET type = 'unread' WHERE table_name = 'f_orders' AND field_path = 'other'");
    arrive("e", 1, "deleted: null, paid: null");
    assertThat(types("paid"))
        .containsExactly("a_orders|boolean", "d_orders|boolean", "e_orders|boolean");
  }

  @Test
  void givesAFieldOneNameAndANameOneField() {
    open(tenants("{snake_case: true}"));
    deliver(order("north", "{_id: 1, isGift: 'camel'}"));
    deliver(order("south", "{_id: 1, is_gift: 'snake'}"));
    deliver(order("west", "{_id: 1, is_gift: 'snake', isGift: 'camel'}"));
    deliver(order("south", "{_id: 1, is_gift: 'snake', isGift: 'camel'}"));
    assertThat(
            lines(
                "SELECT is_gift, is_gift_ FROM south_orders UNION ALL SELECT is_gift, is_gift_ FROM west_orders"))
        .containsExactly("camel|snake", "camel|snake");
    restart(tenants("{snake_case: true}"));
    assertThat(((SqlSink) sink).columnWarnings()).isEmpty();
  }

  @Test
  void resolvesACollisionOfNamesAlikeInAnUpgrade() {
    open(tenants("{}"));
    deliver(order("north", "{_id: 1, isGift: 'camel'}"));
    deliver(order("south", "{_id: 1, is_gift: 'snake', isGift: 'camel'}"));
    close();
    upgradeAll(tenants("{snake_case: true}"));
    assertThat(
            lines("SELECT is_gift_ FROM north_orders UNION ALL SELECT is_gift_ FROM south_orders"))
        .containsExactly("camel", "camel");
  }

  @Test
  void takesANumberColumnForTextThatIsANumber() {
    open(tenants("{}"));
    deliver(order("north", "{_id: 1, total: 5}"));
    deliver(order("south", "{_id: 1, total: '10.50'}"), order("west", "{_id: 1, total: 'ten'}"));
    assertThat(types("total"))
        .containsExactly("north_orders|number", "south_orders|number", "west_orders|text");
    assertThat(lines("SELECT count(*) FROM south_orders WHERE total = 10.5")).containsExactly("1");
  }

  @Test
  void agreesOnColumnsThatOneBatchCreates() {
    open(tenants("{child_tables: ['items']}"));
    deliver(
        order("north", "{_id: 1, code: 'a', items: [{sku: 'a'}]}"),
        order("south", "{_id: 1, code: 1, items: [{sku: 1}]}"));
    deliver(
        order("north", "{_id: 2, late: 'a', items: [{size: 'a'}]}"),
        order("south", "{_id: 2, late: 1, items: [{size: 1}]}"));
    for (String field : List.of("code", "late", "sku", "size")) {
      assertThat(types(field)).hasSize(2).allMatch(it -> it.endsWith("|text"));
    }
  }

  @Test
  void typesAFieldThatIsAlwaysNullInOneTenant() {
    open(tenants("{child_tables: ['items']}"));
    deliver(order("north", "{_id: 1, total: null, items: [{price: null}]}"));
    deliver(
        order("north", "{_id: 2, total: null, items: [{price: null}]}"),
        order("south", "{_id: 1, total: 5, items: [{price: 2}]}"));
    deliver(order("west", "{_id: 1, total: null, items: [{price: null}]}"));
    for (String field : List.of("total", "price")) {
      assertThat(types(field)).hasSize(3).allMatch(it -> it.endsWith("|number"));
    }
    deliver(order("north", "{_id: 3, total: 7}"));
    assertThat(
            lines(
                "SELECT sum(total) FROM (SELECT total FROM north_orders UNION ALL SELECT total FROM south_orders UNION ALL SELECT total FROM west_orders) AS t"))
        .containsExactly("12");
  }

  @Test
  void passesOnTheTypeOfTheFirstValues() {
    open(tenants("{}"));
    deliver(order("north", "{_id: 1, paid: null}"), order("south", "{_id: 1, paid: null}"));
    deliver(order("south", "{_id: 2, paid: true}"));
    assertThat(types("paid")).containsExactly("north_orders|boolean", "south_orders|boolean");
  }

  @Test
  void keepsDeliveringIfAViewUsesAnotherTenantsEmptyColumn() {
    open(tenants("{}"));
    deliver(order("north", "{_id: 1, total: null}"));
    execute("CREATE VIEW totals AS SELECT total FROM north_orders");
    deliver(order("south", "{_id: 1, total: 5}"));
    deliver(order("north", "{_id: 2, total: null}"));
    assertThat(lines("SELECT total FROM south_orders")).containsExactly("5");
    assertThat(lines("SELECT count(*) FROM totals")).containsExactly("2");
  }

  @Test
  void storesAnObjectWholeIfItsNamesakeIsAMap() {
    open(tenants("{flatten: 1}"));
    deliver(order("north", "{_id: 1, visits: {'2026-01-01': 1, '2026-01-02': 2}}"));
    deliver(order("south", "{_id: 1, visits: {other: 1}}"));
    assertThat(columns("south_orders")).isEqualTo(columns("north_orders")).contains("visits");
    assertThat(lines("SELECT count(visits) FROM south_orders")).containsExactly("1");
  }

  @Test
  void followsNoColumnOfAnotherPipeline() {
    open(settings("{}"));
    deliver(order("other", "{_id: 1, code: 'a'}"));
    close();
    sink = place().open(tenants("{}", "north"::equals), "tenants");
    sink.fence(TERM, Optional.empty());
    deliver(order("north", "{_id: 1, code: 1}"));
    assertThat(types("code")).containsExactly("north_orders|number", "orders|text");
  }

  @Test
  void keepsNamesWithTheDatabaseThroughUpgradesAndRenames() {
    open(tenants("{}"));
    deliver(order("north", "{_id: 1}"));
    close();
    try (TableUpgrade upgrade = place().upgrade(tenants("{}"), "orders")) {
      assertThat(upgrade.left()).isEmpty();
    }
    open(tenants("{}"));
    deliver(source.rename(Namespace.parse("north.orders"), Namespace.parse("north.sales")));
    deliver(order("south", "{_id: 1}"));
    assertThat(tables()).containsExactlyInAnyOrder("north_sales", "south_orders");
    assertThat(((SqlSink) sink).columnWarnings()).isEmpty();
    try (TableView view = place().view(tenants("{}"), "orders")) {
      assertThat(view.unexpectedNames(any -> true)).isEmpty();
    }
  }

  /** An earlier release stored no choice, and had {@code {collection}} as its default. */
  @Test
  void keepsTheNamesOfAnEarlierReleaseForLaterTenants() {
    open(settings("{}"));
    deliver(order("north", "{_id: 1}"));
    restart(tenants("{}"));
    deliver(order("south", "{_id: 1}"));
    assertThat(tables()).containsExactlyInAnyOrder("orders", "south.orders");
    close();
    try (TableUpgrade upgrade = place().upgrade(tenants("{}"), "orders")) {
      assertThat(upgrade.left()).isEmpty();
    }
    open(tenants("{}"));
    deliver(
        source.drop(Namespace.parse("north.orders")), source.drop(Namespace.parse("south.orders")));
    restart(tenants("{}"));
    deliver(order("north", "{_id: 1}"));
    assertThat(tables()).containsExactly("orders");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void findsItsTablesAfterTheirRecordsWereLost(boolean hasDatabaseInNames) {
    open(hasDatabaseInNames ? tenants("{}") : settings("{}"));
    deliver(order("north", "{_id: 1}"), order("south", "{_id: 1}"));
    close();
    List<String> before = tables();
    place().tables().stream()
        .filter(it -> it.startsWith("millrace_"))
        .forEach(it -> execute("DROP TABLE " + it));
    open(tenants("{}"));
    deliver(order("south", "{_id: 2}"), order("north", "{_id: 2}"));
    assertThat(tables()).containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void renamesNothingIfOnlyTheChoiceWasLost() {
    open(tenants("{}"));
    deliver(order("north", "{_id: 1}"));
    close();
    execute("DELETE FROM millrace_table_naming");
    upgradeAll(tenants("{}"));
    open(tenants("{}"));
    deliver(order("south", "{_id: 1}"));
    assertThat(tables()).containsExactlyInAnyOrder("north_orders", "south_orders");
  }

  @Test
  void ignoresAnApplicationsTableWithTheNameOfACollection() {
    execute("CREATE TABLE orders (n INTEGER)");
    Change first = order("north", "{_id: 1}");
    open(tenants("{}"));
    deliver(first);
    assertThat(tables()).containsExactlyInAnyOrder("orders", "north_orders");
  }
}
