package dev.millrace.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Ownership;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.Guards;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.writer.batch.BatchSteps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class StorageSinkTest extends StorageContractTest {
  private final MemoryTarget target = new MemoryTarget();
  private final AtomicLong now = new AtomicLong();
  private final Escalation escalation = new Escalation(now::get, pause -> {});

  @Override
  protected TableTarget target() {
    return target;
  }

  @Override
  protected int largeMebibytes() {
    return 1;
  }

  private Sink connected() {
    Sink sink = closedAfterTest(target().open(context(PIPELINE).withWatchdog(escalation)));
    escalation.connected();
    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  /** Returns the sink that has stored the changes, after an error that outlasts a connection. */
  private Sink deliverPatiently(Change... changes) {
    CopyState copied = CopyStates.copied(ORDERS, ITEMS);
    assertFailsWith(Failure.Transient.class, () -> deliverCopy(connected(), copied, changes));
    now.addAndGet(Escalation.PATIENCE.toNanos());
    Sink sink = connected();
    deliverCopy(sink, copied, changes);
    return sink;
  }

  @Test
  void aBatchEndsWithItsSinkAlthoughTheStorageIgnoresTheClose() throws InterruptedException {
    Sink sink = started();
    deliver(sink, FIRST, source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "a")));
    CompletableFuture<Thread> writing = new CompletableFuture<>();
    target.beforeWrite =
        () -> {
          writing.complete(Thread.currentThread());
          sink.close();
        };

    assertFailsWith(
        Failure.Transient.class,
        () -> deliver(sink, FIRST, source.insert(ORDERS, doc(2, "a")), source.drop(ITEMS)));
    writing.join().join();

    assertHolds(ITEMS, doc(1, "a"));
  }

  @Test
  void findsTheDocumentThatCausesAnUnknownErrorAndKeepsItsRow() {
    deliver(started(), FIRST, source.insert(ORDERS, doc(2, "old")));
    target.poisons = json -> json.contains("poison");
    Sink sink =
        deliverPatiently(
            source.insert(ORDERS, doc(1, "a")),
            source.update(ORDERS, doc(2, "poison")),
            source.insert(ORDERS, doc(3, "a")));
    assertHolds(ORDERS, doc(1, "a"), doc(2, "old"), doc(3, "a"));
    assertThat(sink.parts().rejections().orElseThrow().rejected())
        .isEqualTo(Map.of(ORDERS, List.of(id(2))));
    assertThat(sink.parts().suspended()).isEmpty();
    try (TableView view = target.parts().tables().orElseThrow().open(PIPELINE)) {
      assertThat(view.deadLetters(ORDERS, List.of("1", "2", "3"))).containsExactly("2");
    }
  }

  @Test
  void suspendsACollectionIfAllItsDocumentsCauseAnUnknownError() {
    target.poisons = json -> json.contains("poison");
    Sink sink =
        deliverPatiently(
            source.insert(ORDERS, doc(1, "poison")), source.insert(ITEMS, doc(1, "a")));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(sink.parts().deadLetters()).isZero();
    assertHolds(ITEMS, doc(1, "a"));
    try (TableView view = target.parts().tables().orElseThrow().open(PIPELINE)) {
      assertThat(view.isBehind(ORDERS)).isTrue();
      assertThat(view.isBehind(ITEMS)).isFalse();
    }
  }

  @Test
  void storesADeadLetterWithoutItsDocumentIfThatIsTooLargeForAnyTable() {
    target.maxBytes = 1_000;
    deliver(started(), FIRST, source.insert(ORDERS, doc(1, "x".repeat(1_000))));
    try (DeadLetterStore store = target.parts().deadLetters().orElseThrow().open(PIPELINE)) {
      DeadLetter letter = store.find(new DeadLetterId(ORDERS, "1")).orElseThrow();
      assertThat(letter.document()).isNull();
      assertThat(letter.key()).contains(id(1));
    }
  }

  @Test
  void appliesARepeatedRenameOnceAndKeepsItsDeadLetters() {
    target.strict.add("orders");
    deliver(
        started(),
        FIRST,
        source.insert(ORDERS, doc(1, "order")),
        source.insert(ORDERS, doc(2, "bad")));
    Change.Streamed[] changes = {
      source.insert(ITEMS, doc(7, "item")), source.drop(ITEMS), source.rename(ORDERS, ITEMS)
    };
    deliver(started(), FIRST, changes);
    Sink sink = started();
    deliver(sink, FIRST, changes);
    assertHolds(ITEMS, doc(1, "order"));
    assertThat(sink.parts().rejections().orElseThrow().rejected()).containsOnlyKeys(ITEMS);
  }

  @Test
  void marksTheRowsOfADroppedCollectionAndEndsItsSuspension() {
    target.options = new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, false, true);
    CopyState copied = CopyStates.copied(ORDERS, ITEMS);
    Sink sink = started();
    deliverCopy(sink, copied, source.insert(ORDERS, doc(1, "a")));
    target.blocked.add("orders");
    deliverCopy(sink, copied, source.insert(ORDERS, doc(2, "a")));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    target.blocked.clear();
    deliverCopy(sink, copied, source.drop(ORDERS));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(target.stored.get("orders").values())
        .singleElement()
        .matches(MemoryTarget.Stored::isDeleted);
  }

  @Test
  void keepsTheTableOfACollectionThatItNoLongerFollowsWhenTheDatabaseIsDropped() {
    deliver(
        started(), FIRST, source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "b")));
    DeclaredTypes onlyOrders =
        new DeclaredTypes() {
          @Override
          public Map<String, ColumnType> of(Namespace collection) {
            return Map.of();
          }

          @Override
          public boolean replicates(Namespace collection, CopyState.Edits edits) {
            return collection.equals(ORDERS);
          }
        };
    try (Sink sink = target.open(context(PIPELINE).withTypes(onlyOrders))) {
      sink.fence(FIRST, Optional.empty());
      deliver(sink, FIRST, source.dropDatabase("shop"));
    }
    assertHolds(ORDERS);
    assertHolds(ITEMS, doc(1, "b"));
  }

  @Test
  void givesCollectionsWithOneTableNameDifferentTables() {
    Namespace capital = new Namespace("shop", "Orders");
    Namespace reserved = new Namespace("shop", "millrace_state");
    deliver(
        started(),
        FIRST,
        source.insert(ORDERS, doc(1, "a")),
        source.insert(capital, doc(1, "b")),
        source.insert(reserved, doc(1, "c")));
    assertHolds(ORDERS, doc(1, "a"));
    assertHolds(capital, doc(1, "b"));
    assertHolds(reserved, doc(1, "c"));
  }

  @Test
  void takesANewSnapshotOfATableThatAnotherProgramDropped() {
    Checkpoint last =
        deliverCopy(started(), CopyStates.copied(ORDERS), source.insert(ORDERS, doc(1, "a")));
    target.stored.remove("orders");
    Checkpoint resumed = open().fence(SECOND, Optional.of(last)).orElseThrow();
    assertThat(resumed.copy().collections().get(ORDERS).isPending()).isTrue();
  }

  @Test
  void letsNoFormerLeaderWriteACommitPoint() {
    Sink old = started();
    open().fence(SECOND, Optional.empty());
    Change point = new Change.Committed(new CommitPoint(source.time(), true, "", List.of()));
    assertThatThrownBy(() -> deliverCopy(old, COPYING, point))
        .hasMessageContaining("has taken over");
    assertThat(committed()).isEmpty();
  }

  private Sink otherPipeline() {
    Sink sink = target.open("other");
    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  @Test
  void ofTwoPipelinesThatClaimATableAtOnceOnlyTheFirstWrites() {
    CopyState copied = CopyStates.copied(ORDERS);
    Sink slow = Guards.guarded(started());
    try (Sink fast = Guards.guarded(otherPipeline())) {
      target.beforeWrite = () -> deliverCopy(fast, copied, source.insert(ORDERS, doc(1, "fast")));

      deliverCopy(slow, copied, source.insert(ORDERS, doc(2, "slow")));
    }

    assertHolds(ORDERS, doc(1, "fast"));
    assertThat(slow.parts().suspended().get(ORDERS)).asString().contains("pipeline other");
  }

  @Test
  void aFormerOwnerWritesNeitherRowsNorACommitPoint() {
    CopyState copied = CopyStates.copied(ORDERS);
    Change point = new Change.Committed(new CommitPoint(source.time(), true, "", List.of()));
    Sink owner = Guards.guarded(started());
    deliverCopy(owner, copied, source.insert(ORDERS, doc(1, "a")), point);

    Guards.seizing(otherPipeline(), ORDERS).close();

    for (Change next : List.of(point, source.drop(ORDERS))) {
      assertThatThrownBy(() -> deliverCopy(owner, copied, next))
          .hasMessageContaining("has taken over a table");
    }
    assertHolds(ORDERS, doc(1, "a"));
    assertThat(committed().orElseThrow().consistent()).isFalse();
  }

  @Test
  void aDeletedClaimCanReturnDespiteSoftDeletes() {
    target.options = new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, false, true);
    Namespace temporary = new Namespace("shop", "tmp.agg_out." + UUID.randomUUID());
    Change[] changes = {source.insert(temporary, doc(1, "a")), source.rename(temporary, ORDERS)};
    deliverCopy(Guards.guarded(started()), CopyState.NEW, changes);

    Sink again = started();
    Ownership ownership = Guards.register(again);
    assertThat(ownership.owners().isOwn(temporary)).isFalse();
    ownership.seize(Map.of(temporary, UUID.randomUUID()));

    assertThat(Guards.register(started()).owners().isOwn(temporary)).isTrue();
  }

  @Test
  void logsDropsAndRenamesExceptThoseOfTemporaryCollections() {
    Namespace out = new Namespace("shop", "tmp.agg_out.1");
    Namespace old = new Namespace("shop", "old");
    Sink sink = started();
    deliver(sink, FIRST, source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "a")));
    Logger logger = (Logger) LoggerFactory.getLogger(BatchSteps.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
    try {
      deliver(sink, FIRST, source.insert(out, doc(1, "b")), source.drop(out));
      deliver(sink, FIRST, source.insert(out, doc(1, "b")), source.rename(out, ORDERS));
      deliver(
          sink, FIRST, source.drop(ORDERS), source.rename(ITEMS, old), source.dropDatabase("shop"));

      // What the guard makes of the first snapshot of a seized table.
      Change.Dropped seizure = source.drop(ITEMS);
      Generation snapshot = new Generation("first", seizure.event().clusterTime());
      deliverCopy(sink, CopyState.NEW, seizure, SnapshotMarkers.reset(ITEMS, snapshot));
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "collection shop.orders was dropped or renamed in the source; Millrace drops or empties its table",
            "collection shop.items was renamed to shop.old in the source",
            "database shop was dropped in the source",
            "collection shop.old was dropped with its database in the source; Millrace drops or empties its table");
  }
}
