package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.Bookmark;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonInt32;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every target does when it rejects each write to one collection, and no write to others. */
public abstract class SuspendedCollectionContractTest extends RejectionFixture {
  protected static final Namespace SALES = new Namespace("shop", "sales");
  protected static final Namespace ITEMS = new Namespace("archive", "items");
  protected static final CopyState COPIED = CopyStates.copied(ORDERS, ITEMS);

  /** Opens a sink on this test's target. */
  protected abstract Sink open();

  /** Makes the target reject writes to {@code ORDERS}, which contains a document. */
  protected abstract void breakOrders();

  /** Undoes {@link #breakOrders}. */
  protected abstract void repairOrders();

  /** Whether {@link #breakOrders} may have lost values, which only a snapshot restores. */
  protected boolean breakingLosesValues() {
    return false;
  }

  /** A part of the reason that is shown for {@code ORDERS}. */
  protected abstract String reason();

  /**
   * Creates something with the name of {@code SALES} that Millrace cannot write to.
   *
   * @return a part of the reason that is then shown
   */
  protected abstract String takeNameOfSales();

  /** Undoes {@link #takeNameOfSales}. */
  protected abstract void freeNameOfSales();

  /** The code of the failure if the suspended collection cannot get a new snapshot. */
  protected abstract String code();

  @BeforeEach
  final void breakOneOfTwoCollections() {
    reopen();
    deliver(source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "a")));
    breakOrders();
  }

  protected final void reopen() {
    if (sink != null) {
      sink.close();
    }
    sink = closedAfterwards(open());
    sink.fence(TERM, Optional.empty());
  }

  protected final void deliver(Change... changes) {
    deliver(sink, COPIED, changes);
  }

  @Test
  void leavesOneCollectionOutAndWritesTheOthers() {
    deliver(source.update(ORDERS, doc(1, "b")), source.insert(ITEMS, doc(2, "b")));
    assertThat(documents(ITEMS)).containsExactly("1 a", "2 b");
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(sink.parts().suspended().get(ORDERS)).asString().contains(reason());
    repairOrders();
    deliver(source.insert(ORDERS, doc(2, "b")), source.insert(ITEMS, doc(3, "c")));
    assertThat(documents(ORDERS)).containsExactly("1 a");
    assertThat(documents(ITEMS)).hasSize(3);
  }

  @Test
  void remembersSuspendedCollectionsAfterARestart() {
    deliver(source.update(ORDERS, doc(1, "b")));
    Reason reason = sink.parts().suspended().get(ORDERS);
    reopen();
    assertThat(sink.parts().suspended()).containsEntry(ORDERS, reason);
    repairOrders();
    deliver(source.update(ORDERS, doc(1, "c")));
    assertThat(documents(ORDERS)).containsExactly("1 a");
  }

  @Test
  void resumesFromItsBookmarkUnlessValuesMayBeLost() {
    Checkpoint before = deliver(sink, COPIED);
    Change missed = source.update(ORDERS, doc(1, "b"));
    sink.parts().suspending().orElseThrow().continuesFrom(before, Set.of());
    deliver(missed);
    reopen();
    assertThat(sink.parts().bookmarks().get(ORDERS))
        .isEqualTo(breakingLosesValues() ? null : Bookmark.after(before, ORDERS));

    repairOrders();
    sink.parts().suspending().orElseThrow().continuesFrom(before, Set.of(ORDERS));
    deliver();
    reopen();
    deliver(missed);
    assertThat(documents(ORDERS)).containsExactly(breakingLosesValues() ? "1 a" : "1 b");
  }

  @Test
  void writesACollectionAgainFromItsNextSnapshotOn() {
    Change inserted = source.insert(ORDERS, doc(2, "gone meanwhile"));
    deliver(inserted, source.delete(ORDERS, new BsonInt32(1)));
    deliver(SnapshotMarkers.reset(ORDERS, next()));
    deliver(source.insert(ORDERS, doc(3, "c")));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);

    repairOrders();
    Generation generation = next();
    deliver(SnapshotMarkers.reset(ORDERS, generation));
    deliver(source.read(ORDERS, doc(3, "c"), generation));
    deliver(SnapshotMarkers.swept(ORDERS, generation), source.insert(ORDERS, doc(4, "d")));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(documents(ORDERS)).containsExactly("3 c", "4 d");
  }

  @Test
  void ignoresASnapshotThatBeganBeforeTheCollectionWasSuspended() {
    Generation before = source.generation();
    deliver(source.update(ORDERS, doc(1, "b")));
    repairOrders();
    deliver(SnapshotMarkers.reset(ORDERS, before));
    deliver(source.read(ORDERS, doc(1, "b"), before));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(documents(ORDERS)).containsExactly("1 a");
  }

  @Test
  void forgetsASuspendedCollectionWhenItIsDropped() {
    deliver(source.update(ORDERS, doc(1, "b")));
    repairOrders();
    deliver(source.drop(ORDERS));
    assertThat(sink.parts().suspended()).isEmpty();
    deliver(source.insert(ORDERS, doc(5, "new")));
    assertThat(documents(ORDERS)).containsExactly("5 new");
  }

  @Test
  void suspendsTheNewNameOfARenamedCollection() {
    deliver(source.update(ORDERS, doc(1, "b")));
    repairOrders();
    deliver(source.rename(ORDERS, SALES), source.insert(ITEMS, doc(2, "b")));
    assertThat(sink.parts().suspended()).containsOnlyKeys(SALES);
    assertThat(documents(ITEMS)).hasSize(2);
  }

  @Test
  void suspendsACollectionWhoseNameIsTaken() {
    repairOrders();
    String reason = takeNameOfSales();
    deliver(source.insert(SALES, doc(7, "a")), source.insert(ITEMS, doc(2, "b")));
    assertThat(sink.parts().suspended()).containsOnlyKeys(SALES);
    assertThat(sink.parts().suspended().get(SALES)).asString().contains(reason);
    assertThat(documents(ITEMS)).hasSize(2);
    freeNameOfSales();
    Generation generation = next();
    deliver(
        SnapshotMarkers.reset(SALES, generation),
        source.read(SALES, doc(7, "a"), generation),
        SnapshotMarkers.swept(SALES, generation));
    assertThat(documents(SALES)).containsExactly("7 a");
  }

  @Test
  void stopsAtASuspendedCollectionIfSnapshotsAreOff() {
    deliver(source.update(ORDERS, doc(1, "b")));
    assertThatThrownBy(() -> deliver(sink, CopyState.NONE, source.insert(ITEMS, doc(2, "b"))))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> {
              assertThat(e.failure()).isInstanceOf(Failure.Fatal.class);
              assertThat(e.failure().code()).isEqualTo(code());
            });
    assertThat(documents(ITEMS)).containsExactly("1 a");
  }
}
