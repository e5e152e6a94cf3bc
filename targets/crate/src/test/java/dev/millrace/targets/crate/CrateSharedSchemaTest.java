package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.targets.crate.client.CrateHttp;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import java.net.http.HttpClient;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two pipelines write collections of the same name into one schema. */
@GuardsData
class CrateSharedSchemaTest extends CrateFixture {
  private static final Namespace RIVAL = new Namespace("archive", "orders");

  private Sink otherPipeline() {
    Sink sink = crate.config().open("archive");
    closing(sink);
    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  private void assertSeparateTables() {
    assertHolds(ORDERS, doc(1, "shop"));
    assertHolds(RIVAL, doc(1, "archive"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT term", "CASE WHEN pending", "(oid TEXT PRIMARY KEY"})
  void getsItsOwnTableWheneverTheOtherPipelineCreatesOne(String beforeStatement) {
    Sink other = otherPipeline();
    AtomicBoolean isDue = new AtomicBoolean();
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway =
            new ReplayedCrate(asked -> {
              if (asked.has(beforeStatement) && isDue.getAndSet(false)) {
                deliver(other, source.insert(RIVAL, doc(1, "archive")));
              }
              return LiveCrate.forward(http, asked);
            })) {
      Sink sink = fenced(crate.config(gateway.node(), TableOptions.USUAL));
      isDue.set(true);
      deliver(sink, source.insert(ORDERS, doc(1, "shop")));
    }

    assertSeparateTables();
  }

  @Test
  void takesANameThatTheOtherPipelineHasFreedMeanwhile() {
    Sink other = otherPipeline();
    deliver(other, source.insert(RIVAL, doc(1, "archive")));
    Sink sink = started();
    deliver(other, source.drop(RIVAL));
    deliver(sink, source.insert(ORDERS, doc(1, "shop")));
    assertThat(crate.tableOf(ORDERS)).contains("orders");
  }

  @Test
  void givesARenamedCollectionItsOwnTable() {
    Sink sink = started();
    deliver(sink, source.insert(ITEMS, doc(1, "shop")));
    deliver(otherPipeline(), source.insert(RIVAL, doc(1, "archive")));

    deliver(sink, source.rename(ITEMS, ORDERS));

    assertSeparateTables();
  }

  @Test
  void checksAClaimAgainThatACrashHasLeft() {
    deliver(otherPipeline(), source.insert(RIVAL, doc(1, "archive")));
    crate.run(
        "INSERT INTO %s (database_name, collection_name, table_name, arrived, pending) VALUES ('shop', 'orders', 'orders', '', 'claim')"
            .formatted(crate.quoted("millrace_collections")));

    deliver(started(), source.insert(ORDERS, doc(1, "shop")));

    assertSeparateTables();
  }

  @Test
  void anUpgradeDoesNotTakeANameThatTheOtherPipelineHasTakenMeanwhile() {
    deliver(
        fenced(crate.config(TableOptions.USUAL.named(new TableName("old")))),
        source.insert(ORDERS, doc(1, "shop")));
    try (TableUpgrade upgrade =
        crate.config().parts().upgrades().orElseThrow().open("orders", Map.of())) {
      TableUpgrade.Part rename = upgrade.left().getFirst();
      deliver(otherPipeline(), source.insert(RIVAL, doc(1, "archive")));

      assertFails("MR-CRATE-TABLE-NAME", () -> upgrade.step(FIRST, rename));
    }

    assertSeparateTables();
  }
}
