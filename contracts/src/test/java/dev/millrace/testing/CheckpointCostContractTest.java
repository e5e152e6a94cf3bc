package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The contract of a store in which a small change costs little, however many collections exist. */
public abstract class CheckpointCostContractTest extends CheckpointStoreContractTest {
  /** Returns how many bytes the work adds to the server's log or files. */
  protected abstract long bytesWrittenBy(String pipeline, Runnable work) throws Exception;

  /** How many bytes more a write may cost with hundreds of collections than with one. */
  protected long allowedExtraBytes() {
    return 1_000;
  }

  /** Prepares a pipeline, and returns what writes a checkpoint and returns it as stored. */
  protected interface Writer {
    UnaryOperator<Checkpoint> open(String pipeline, CheckpointStore store, Term term);
  }

  private static UnaryOperator<Checkpoint> saving(
      String pipeline, CheckpointStore store, Term term) {
    return checkpoint -> {
      store.save(checkpoint);
      return checkpoint;
    };
  }

  /** The writes of a running pipeline. */
  protected Writer writer() {
    return CheckpointCostContractTest::saving;
  }

  @Test
  void writesLittleForASmallChangeAmongHundredsOfCollections() throws Exception {
    long ofOne = bytesPerChange("one", 1);
    long ofMany = bytesPerChange("many", 400);
    System.out.printf("bytes for a change: %d with 1 collection, %d with 400%n", ofOne, ofMany);
    assertThat(ofOne).isPositive();
    assertThat(ofMany).isLessThan(ofOne + allowedExtraBytes());
  }

  private long bytesPerChange(String pipeline, int collections) throws Exception {
    CheckpointStore store = open(pipeline);
    Term term = store.begin(OWNER).term();
    UnaryOperator<Checkpoint> write = writer().open(pipeline, store, term);
    ChangingCheckpoints checkpoints = new ChangingCheckpoints(source, term, collections);
    List<Checkpoint> stored = new ArrayList<>(List.of(write.apply(checkpoints.next())));
    List<Supplier<Checkpoint>> changes = checkpoints.smallChanges();

    long bytes =
        bytesWrittenBy(pipeline, () -> changes.forEach(it -> stored.add(write.apply(it.get()))));

    assertThat(store.read().orElseThrow().checkpoint()).contains(stored.getLast());
    return bytes / changes.size();
  }

  @Test
  void returnsTheWholeCheckpointWhileCollectionsComeAndGo() {
    CheckpointStore store = open();
    CheckpointStore reader = open();
    Term term = store.begin(OWNER).term();
    UnaryOperator<Checkpoint> write = writer().open(PIPELINE, store, term);
    ChangingCheckpoints checkpoints = new ChangingCheckpoints(source, term, 0);
    for (int collections : new int[] {2, 30, 31, 29, 29, 3, 0, 40, 38}) {
      Checkpoint stored = write.apply(checkpoints.shuffled(collections));
      assertThat(reader.read().orElseThrow().checkpoint()).contains(stored);
    }
  }
}
