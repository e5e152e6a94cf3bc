package dev.millrace.checkpoint.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.testing.TargetPositionsContractTest;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

/** The inherited tests show a new pipeline, which the earlier store does not have. */
class MovedStoreTest extends TargetPositionsContractTest {
  private final MemoryRecords target = new MemoryRecords();
  private final MemoryRecords earlier = new MemoryRecords();

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return moved(pipeline, earlier.open(pipeline), /* isDenied= */ false);
  }

  private MovedStore moved(String pipeline, CheckpointStore from, boolean isDenied) {
    return new MovedStore(target.open(pipeline), from, from::read, _ -> isDenied);
  }

  @Override
  protected void writeNewerFormat(String pipeline) {
    target.all().forEach(it -> it.put("format", new BsonInt32(99)));
  }

  @Override
  protected boolean isAnythingThere() {
    return !target.all().isEmpty();
  }

  @Override
  protected Runnable backUp() {
    return target.backUp();
  }

  /** Starts, saves and ends as a pipeline does, and returns its last checkpoint. */
  private Checkpoint runWith(CheckpointStore store) {
    Term term = store.begin(OWNER).term();
    target.termOfData = term;
    Checkpoint last = next(term);
    store.save(last);
    store.release(term);
    return last;
  }

  private CheckpointStore earlierAlone() {
    return earlier.open(PIPELINE);
  }

  @Test
  void aNewPipelineWritesOnlyTheTarget() {
    runWith(open());

    assertThat(earlier.all()).isEmpty();
  }

  @Test
  void continuesFromTheStoreThatWasUsedLast() {
    for (CheckpointStore alone : List.of(earlierAlone(), target.open(PIPELINE), earlierAlone())) {
      Checkpoint last = runWith(alone);
      CheckpointStore both = open();

      assertThat(both.begin(OWNER).checkpoint()).contains(last);
      assertThatThrownBy(() -> alone.save(last)).hasMessageContaining("taken over");
      both.save(next(last.term().next()));
      assertThat(earlierAlone().read()).isEqualTo(target.open(PIPELINE).read());
    }
  }

  @Test
  void continuesTheEarlierStoreIfTheTargetHasAnotherCommandsCollections() {
    Checkpoint own = runWith(earlierAlone());
    runWith(target.open(PIPELINE));
    CheckpointStore other = target.open(PIPELINE);
    other.save(next(other.begin(OTHER).term()).withScope("other collections"));

    assertThat(open().begin(OWNER).checkpoint()).contains(own);
  }

  @Test
  void resumesAtThePositionOfARestoredTargetUntilItHasSavedAgain() {
    runWith(earlierAlone());
    Checkpoint backedUp = runWith(open());
    Runnable restore = backUp();
    CheckpointStore later = open();
    later.save(next(later.begin(OWNER).term()).withScope("a further collection"));
    restore.run();

    assertThat(open().read().flatMap(Stored::checkpoint)).contains(backedUp);
    assertThat(open().begin(OWNER).checkpoint()).contains(backedUp);
    assertThat(open().begin(OWNER).checkpoint()).as("after a kill").contains(backedUp);
    Checkpoint last = runWith(open());
    assertThat(open().begin(OWNER).checkpoint()).contains(last);
  }

  @Test
  void anOldCopyWithTheSameNameAndTermIsNoRestore() {
    runWith(target.open(PIPELINE));
    Checkpoint last = runWith(earlierAlone());

    assertThat(open().begin(OWNER).checkpoint()).contains(last);
  }

  @Test
  void storesAStopWhileTheTargetIsDown() {
    runWith(earlierAlone());
    Checkpoint last = runWith(open());
    target.isDown = true;
    Term term = open().keeperOfHolder().begin(new StoredStop(Instant.EPOCH)).term();
    target.isDown = false;

    assertThatThrownBy(() -> open().begin(OWNER)).hasMessageContaining("stopped on request");
    Namespace orders = new Namespace("shop", "orders");
    open().audit().orElseThrow().saveAudit(term, orders, "verified");
    assertThat(open().audit().orElseThrow().readAudit()).containsEntry(orders, "verified");
    StoredStops.lift(open());
    assertThat(open().begin(OWNER).checkpoint()).contains(last);
  }

  @Test
  void needsAccessToTheEarlierStoreOnlyIfThatHasWrittenTheTarget() {
    Supplier<CheckpointStore> denied = () -> moved(PIPELINE, earlierAlone(), /* isDenied= */ true);
    earlier.isDown = true;
    runWith(denied.get());
    Term term = runWith(denied.get()).term();
    target.termOfData = term.next();

    assertThatThrownBy(() -> denied.get().begin(OWNER)).hasMessageContaining("no connection");
  }

  @Test
  void doesNotMistakeAnOutageOfTheEarlierStoreForANewPipeline() {
    Checkpoint last = runWith(earlierAlone());
    CheckpointStore store = open();
    earlier.isDown = true;
    assertThatThrownBy(() -> store.begin(OWNER)).hasMessageContaining("no connection");
    earlier.isDown = false;

    assertThat(store.begin(OWNER).checkpoint()).contains(last);
  }
}
