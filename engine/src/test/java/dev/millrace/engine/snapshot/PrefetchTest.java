package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopySource.Entry;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Which chunks share a reader. */
class PrefetchTest {
  private static final int COLLECTIONS = 3;
  private static final UUID ANY_UUID = new UUID(0, 1);

  private final AtomicLong nanos = new AtomicLong();
  private final ReadRequests reads = new ReadRequests(() -> {}, null);
  private final SnapshotContext context = smallCollections();
  private final Prefetch prefetch = new Prefetch(context, reads, new SnapshotOrder(context));

  private SnapshotContext smallCollections() {
    Map<Namespace, CollectionCopy> copies = new HashMap<>();
    for (int i = 0; i < COLLECTIONS; i++) {
      copies.put(
          new Namespace("shop", "c" + i), CollectionCopy.pending(ANY_UUID, Generation.NONE, false));
    }
    CopyState state = new CopyState(true, 1, true, copies, 0, 0, false, CopyState.Edits.NONE);
    SnapshotContext context =
        SnapshotContext.of(
            new CopyPlan(CopyPlan.Snapshot.INITIAL, 1, 32 << 20, false, CopyPlan.HistoryLost.FAIL),
            MemoryShare.unlimited(),
            Checkpoint.initial(Fakes.position(0), Term.NONE).with(state),
            new SinkFacts(
                new Fakes.Remembering().open(),
                new KeptRows(EnumSet.allOf(Operation.class), false)),
            new SnapshotRules(),
            nanos::get);
    context
        .progress()
        .pending()
        .forEach(it -> it.markPresent(new Entry.Copyable(ANY_UUID, true, 1, 50)));
    return context;
  }

  private List<Request<?>> nextRequests() {
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    prefetch.advance();
    List<Request<?>> requests = new ArrayList<>();
    for (Request<?> next = reads.take(true); next != null; next = reads.take(true)) {
      requests.add(next);
    }
    return requests;
  }

  @Test
  void waitsForAServerThatThrottlesWithoutARestart() {
    for (int round = 0; round < 4; round++) {
      List<Request<?>> requests = nextRequests();
      assertThat(requests).isNotEmpty();
      requests.forEach(
          it -> it.failed().accept(Failure.transientFailure("MR-SOURCE-BUSY", "busy", null)));
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(200));
      prefetch.advance();
      assertThat(reads.take(true)).isNull();
    }
  }

  @Test
  void readsSmallCollectionsApartAfterTheirSharedReadHasFailed() {
    List<Request<?>> shared = nextRequests();
    assertThat(shared).hasSize(1);

    shared.getFirst().failed().accept(Failure.transientFailure("MR-TEST-BROKEN", "broken", null));

    assertThat(nextRequests()).hasSize(COLLECTIONS);
  }
}
