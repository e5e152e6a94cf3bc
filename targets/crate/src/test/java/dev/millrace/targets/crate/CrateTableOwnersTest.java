package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.crate.client.CrateHttp;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.Guards;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** In a shared schema, a pipeline leaves the tables of the others alone. */
@GuardsData
class CrateTableOwnersTest extends CrateFixture {
  private Sink otherPipeline(CrateTarget config) {
    Sink sink = config.open("other");
    closing(sink);
    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  /** Fails the change at the first statement with this text. */
  private void interrupt(Change change, String statement) {
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway =
            new ReplayedCrate(
                asked -> asked.has(statement) ? "504\ntimeout" : LiveCrate.forward(http, asked))) {
      Sink sink = fenced(crate.config(gateway.node(), TableOptions.USUAL));
      assertFails("MR-CRATE-AWAY", () -> deliver(sink, change));
    }
  }

  /** Starts the other pipeline, and runs the action just after that has read the catalog. */
  private void whileTheOtherStarts(Runnable action) {
    AtomicBoolean isDue = new AtomicBoolean(true);
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway =
            new ReplayedCrate(asked -> {
              String reply = LiveCrate.forward(http, asked);
              if (asked.has("SELECT database_name, collection_name, table_name")
                  && isDue.getAndSet(false)) {
                action.run();
              }
              return reply;
            })) {
      otherPipeline(crate.config(gateway.node(), TableOptions.USUAL));
    }
  }

  @Test
  void aStartDoesNotRepeatTheDropOfAnotherPipeline() {
    deliver(started(), source.insert(ORDERS, doc(1, "old")));
    interrupt(source.drop(ORDERS), "DROP TABLE");

    whileTheOtherStarts(() -> deliver(started(), source.insert(ORDERS, doc(2, "new"))));

    assertHolds(ORDERS, doc(2, "new"));
  }

  @Test
  void aStartDoesNotRepeatTheRenameOfAnotherPipeline() {
    deliver(started(), source.insert(ORDERS, doc(1, "old")));
    interrupt(source.rename(ORDERS, ITEMS), "RENAME TO");

    whileTheOtherStarts(() -> deliver(started(), source.insert(ORDERS, doc(2, "new"))));

    assertHolds(ITEMS, doc(1, "old"));
    assertHolds(ORDERS, doc(2, "new"));
  }

  @Test
  void aLateDropOfTheDatabaseKeepsTheTableOfAnotherPipeline() {
    Change drop = source.dropDatabase("shop");
    deliver(started(), drop, source.insert(ORDERS, doc(1, "new")));

    deliver(Guards.guarded(otherPipeline(crate.config())), drop);

    assertHolds(ORDERS, doc(1, "new"));
  }

  @Test
  void remembersTheOwnerOfATableThatIsDroppedAndCreatedAgain() {
    Sink owner = Guards.guarded(started());
    deliver(owner, source.insert(ORDERS, doc(1, "old")));
    Sink other = Guards.guarded(otherPipeline(crate.config()));
    Change inNewTable = source.insert(ITEMS, doc(1, "a"));
    Change drop = source.dropDatabase("shop");
    deliver(owner, drop);
    deliver(other, inNewTable);
    deliver(owner, source.insert(ORDERS, doc(2, "new")));

    deliver(other, drop);

    assertHolds(ITEMS);
    assertHolds(ORDERS, doc(2, "new"));
  }

  @Test
  void startsWithoutSnapshotsIfTheTableOfAnotherPipelineIsMissing() {
    deliver(started(), source.insert(ORDERS, doc(1, "a")));
    crate.run("DROP TABLE " + table(ORDERS));

    try (Sink other = crate.config().open("other")) {
      assertThat(other.fence(FIRST, Optional.of(source.checkpoint(FIRST)))).isPresent();
    }
  }

  @Test
  void doesNotTakeTheOldNameOfAnUnfinishedRename() {
    Namespace rival = new Namespace("archive", "orders");
    Sink other = otherPipeline(crate.config());
    deliver(started(), source.insert(ORDERS, doc(1, "shop")), source.rename(ORDERS, ITEMS));
    crate.run(
        "UPDATE %s SET pending = 'from orders' WHERE database_name = 'shop' AND collection_name = 'items'"
            .formatted(crate.quoted("millrace_collections")));

    deliver(other, source.insert(rival, doc(1, "archive")));
    started();

    assertHolds(ITEMS, doc(1, "shop"));
    assertHolds(rival, doc(1, "archive"));
  }

  @Test
  void completesTheRenameOfAPipelineWhoseCollectionsItTakesOver() {
    deliver(started(), source.insert(ORDERS, doc(1, "old")));
    interrupt(source.rename(ORDERS, ITEMS), "RENAME TO");

    deliver(
        Guards.seizing(otherPipeline(crate.config()), ORDERS),
        source.insert(ORDERS, doc(2, "new")));

    assertHolds(ITEMS, doc(1, "old"));
    assertHolds(ORDERS, doc(2, "new"));
  }

  @Test
  void opensACatalogWithoutOwnersAndRecordsThem() {
    deliver(started(), source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "a")));
    String catalog = crate.quoted("millrace_collections");
    crate.run("DROP TABLE " + catalog);
    crate.run(
        "CREATE TABLE %s (database_name TEXT, collection_name TEXT, table_name TEXT, arrived TEXT, pending TEXT, PRIMARY KEY (database_name, collection_name)) CLUSTERED INTO 1 SHARDS"
            .formatted(catalog));
    crate.run(
        "INSERT INTO %s VALUES ('shop', 'orders', 'orders', '', ''), ('shop', 'items', 'items', '', 'drop')"
            .formatted(catalog));
    try (var view = crate.config().parts().tables().orElseThrow().open("orders")) {
      assertThat(view.collections()).contains(ORDERS);
    }

    deliver(Guards.guarded(otherPipeline(crate.config())), source.dropDatabase("shop"));
    deliver(started(), source.insert(ORDERS, doc(2, "b")));

    assertThat(crate.tables()).doesNotContain("items");
    assertHolds(ORDERS, doc(1, "a"), doc(2, "b"));
    deliver(started(), source.dropDatabase("shop"));
    assertThat(crate.tables()).doesNotContain("orders");
  }

  @Test
  void aFormerOwnerWritesNeitherRowsNorACommitPoint() {
    CopyState copied = CopyStates.copied(ORDERS);
    Change point = new Change.Committed(new CommitPoint(source.time(), true, "", List.of()));
    Sink owner = Guards.guarded(started());
    deliverCopy(owner, copied, source.insert(ORDERS, doc(1, "a")), point);

    Guards.seizing(otherPipeline(crate.config()), ORDERS);

    assertFails("MR-TABLE-LOST", () -> deliverCopy(owner, copied, point));
    assertFails("MR-TABLE-LOST", () -> deliverCopy(owner, copied, source.drop(ORDERS)));
    assertHolds(ORDERS, doc(1, "a"));
    assertThat(crate.committed("orders").orElseThrow().consistent()).isFalse();
  }

  @Test
  void ofTwoPipelinesThatClaimATableAtOnceOnlyTheFirstWrites() {
    Sink fast = Guards.guarded(otherPipeline(crate.config()));
    AtomicBoolean isDue = new AtomicBoolean();
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway =
            new ReplayedCrate(asked -> {
              if (asked.has("excluded.revision") && isDue.getAndSet(false)) {
                deliver(fast, source.insert(ORDERS, doc(1, "fast")));
              }
              return LiveCrate.forward(http, asked);
            })) {
      Sink slow = Guards.guarded(fenced(crate.config(gateway.node(), TableOptions.USUAL)));
      isDue.set(true);
      deliver(slow, source.insert(ORDERS, doc(2, "slow")));
    }

    assertHolds(ORDERS, doc(1, "fast"));
  }

  @Test
  void anUpgradeLeavesATableThatThePipelineHasLost() {
    deliver(started(), source.insert(ORDERS, doc(1, "a")));
    CrateTarget renaming = crate.config(TableOptions.USUAL.named(new TableName("next")));
    try (var upgrade = renaming.parts().upgrades().orElseThrow().open("orders", Map.of())) {
      var rename = upgrade.left().getFirst();

      Guards.seizing(otherPipeline(crate.config()), ORDERS);

      assertFails("MR-TABLE-LOST", () -> upgrade.step(FIRST, rename));
      assertThat(upgrade.left()).isEmpty();
    }
  }
}
