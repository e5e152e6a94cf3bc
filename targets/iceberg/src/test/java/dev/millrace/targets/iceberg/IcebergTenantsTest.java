package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableName;
import dev.millrace.table.TableUpgrade;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.table.StoredJson;
import dev.millrace.testing.GuardsData;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tables of a pipeline with a database for each tenant have names and columns that agree. */
@GuardsData
class IcebergTenantsTest extends LakeFixture {
  private static final DeclaredTypes SEVERAL =
      new DeclaredTypes() {
        @Override
        public Map<String, ColumnType> of(Namespace namespace) {
          return Map.of();
        }

        @Override
        public boolean hasSeveralDatabases() {
          return true;
        }
      };

  @BeforeEach
  void withoutCollections() {
    snapshots = CopyState.NEW;
  }

  private IcebergTarget tenants() {
    IcebergTarget one = lake.target("commit_interval: 1h, snake_case: true");
    return new IcebergTarget(
        one.catalog(), one.lake(), one.tables().named(TableName.UNDECIDED).with(SEVERAL));
  }

  private Change order(String tenant, String json) {
    return source.replace(new Namespace(tenant, "orders"), BsonDocument.parse(json));
  }

  private List<String> tables() {
    return lake.tableNames().stream().filter(it -> !it.startsWith("millrace_")).toList();
  }

  private String type(String table, String column) {
    return lake.table(table).schema().findType(column).toString();
  }

  private void assertNothingToUpgrade() {
    sink.close();
    try (TableUpgrade upgrade =
        tenants().parts().upgrades().orElseThrow().open(TestLake.PIPELINE, Map.of())) {
      assertThat(upgrade.left()).isEmpty();
    }
  }

  @Test
  void followsTheOldestNamesakeAfterARestart() {
    start(lake.open(tenants()));
    commit(order("west", "{_id: 1, code: 'a7', isGift: 'camel', paid: true}"));
    commit(order("east", "{_id: 1, code: [7]}"));
    start(lake.open(tenants()));
    commit(order("north", "{_id: 1, code: 8, is_gift: 'snake', paid: null}"));

    assertThat(tables()).containsExactlyInAnyOrder("west_orders", "east_orders", "north_orders");
    assertThat(lake.column("north_orders", "code")).containsExactly("8");
    assertThat(lake.column("north_orders", "is_gift_")).containsExactly("snake");
    assertThat(type("north_orders", "paid")).isEqualTo("boolean");
    assertNothingToUpgrade();
  }

  @Test
  void takesNoWiderTypeFromOneStrayDocument() {
    start(lake.open(tenants()));
    commit(order("trial", "{_id: 1, paid: 'soon'}"));
    commit(
        IntStream.range(0, 20)
            .mapToObj(id -> order("acme", "{_id: %d, paid: true}".formatted(id)))
            .toArray(Change[]::new));

    assertThat(type("acme_orders", "paid")).isEqualTo("boolean");
  }

  @Test
  void keepsTextThatHasOnlyWholeNumbers() {
    start(lake.open(tenants()));
    commit(order("north", "{_id: 1, zip: 10115}"));
    commit(order("south", "{_id: 1, zip: '10115'}"));
    commit(order("south", "{_id: 2, zip: '01067'}"));

    assertThat(lake.column("south_orders", "zip")).containsExactlyInAnyOrder("10115", "01067");
  }

  @Test
  void agreesOnColumnsThatOneCommitCreates() {
    start(lake.open(tenants()));
    commit(
        order("north", "{_id: 1, isGift: 'camel'}"), order("south", "{_id: 1, is_gift: 'snake'}"));

    assertThat(
            Stream.of("north_orders", "south_orders")
                .flatMap(it -> lake.table(it).schema().idToName().values().stream()))
        .containsOnlyOnce("is_gift", "is_gift_");
  }

  /** An earlier release stored no choice, and had {@code {collection}} as its default. */
  @Test
  void keepsTheNamesOfAnEarlierReleaseAfterTheFirstTenantHasLeft() {
    start("snake_case: true");
    commit(order("north", "{_id: 1}"));
    assertThat(StoredJson.write(lake.state())).doesNotContain("table_names");
    start(lake.open(tenants()));
    commit(order("south", "{_id: 1}"));
    assertNothingToUpgrade();
    start(lake.open(tenants()));
    commit(source.drop(new Namespace("north", "orders")));
    start(lake.open(tenants()));
    commit(order("north", "{_id: 2}"));

    assertThat(tables()).containsExactlyInAnyOrder("orders", "south_orders");
  }

  @Test
  void continuesWithTheNamesOfTablesWhoseStateWasLost() {
    start("snake_case: true");
    commit(order("north", "{_id: 1}"));
    sink.close();
    lake.lake()
        .catalog()
        .dropTable(
            lake.lake().identifier(IcebergNames.ownTable("state", TestLake.PIPELINE)), false);
    start(lake.open(tenants()));
    commit(source.replace(new Namespace("north", "users"), BsonDocument.parse("{_id: 1}")));

    assertThat(tables()).containsExactlyInAnyOrder("orders", "users");
  }
}
