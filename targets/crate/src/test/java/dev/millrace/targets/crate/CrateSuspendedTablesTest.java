package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SuspendedCollectionContractTest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A table that rejects every write, beside one that does not. */
@NeedsCrate
class CrateSuspendedTablesTest extends SuspendedCollectionContractTest {
  private final LiveCrate crate = new LiveCrate();

  @AfterEach
  void dropAll() {
    if (crate.tables().contains("orders")) {
      repairOrders();
    }
    crate.close();
  }

  @Override
  protected Sink open() {
    return crate.config().open("orders");
  }

  @Override
  protected void breakOrders() {
    block(true);
  }

  @Override
  protected void repairOrders() {
    block(false);
  }

  private void block(boolean isBlocked) {
    crate.run(
        "ALTER TABLE %s SET (\"blocks.write\" = %s)".formatted(crate.quoted("orders"), isBlocked));
  }

  @Override
  protected String reason() {
    return "the table is blocked";
  }

  @Override
  protected String takeNameOfSales() {
    crate.run("CREATE TABLE %s (other TEXT)".formatted(crate.quoted("sales")));
    return "does not have the primary key";
  }

  @Override
  protected void freeNameOfSales() {
    crate.run("DROP TABLE " + crate.quoted("sales"));
  }

  @Override
  protected String code() {
    return "MR-CRATE-SUSPENDED";
  }

  @Override
  protected List<String> documents(Namespace namespace) {
    return crate.documents(namespace).entrySet().stream()
        .map(it -> it.getKey() + " " + it.getValue().getString("value").getValue())
        .sorted()
        .toList();
  }

  /** The stored checkpoint may not know of the snapshot yet. */
  @Test
  void staysSuspendedAfterARestartUntilASnapshotIsComplete() {
    deliver(source.update(ORDERS, doc(1, "b")));
    repairOrders();
    deliver(SnapshotMarkers.reset(ORDERS, next()));
    assertThat(sink.parts().suspended()).isEmpty();
    reopen();
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);

    Generation generation = next();
    deliver(SnapshotMarkers.reset(ORDERS, generation), SnapshotMarkers.swept(ORDERS, generation));
    reopen();
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void staysSuspendedIfARenameIsDeliveredTwice() {
    deliver(source.update(ORDERS, doc(1, "b")));
    repairOrders();
    Namespace moved = new Namespace("shop", "moved");
    Change rename = source.rename(ORDERS, moved);
    deliver(rename);
    reopen();
    deliver(rename);
    assertThat(sink.parts().suspended()).containsOnlyKeys(moved);
  }

  @Test
  void hasNoCommitPointWhileACollectionIsSuspended() {
    Change commit = new Change.Committed(new CommitPoint(source.time(), true, "", List.of()));
    deliver(commit);
    assertThat(crate.committed("orders").map(CommitPoint::consistent)).contains(true);
    deliver(source.update(ORDERS, doc(1, "b")), commit);
    assertThat(crate.committed("orders").map(CommitPoint::consistent)).contains(false);
  }
}
