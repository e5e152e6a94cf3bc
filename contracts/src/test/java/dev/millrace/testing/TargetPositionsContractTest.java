package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** What a store must do that is backed up and restored together with its target. */
public abstract class TargetPositionsContractTest extends CheckpointStoreContractTest {
  /** Returns the action that restores the present state of {@link #PIPELINE}'s position. */
  protected abstract Runnable backUp();

  @Test
  void keepsTheAuditOfEachPipeline() {
    Namespace kept = new Namespace("shop", "a.b");
    Namespace dropped = new Namespace("shop", "c");
    CheckpointStore store = open();
    AuditStore audit = store.audit().orElseThrow();
    assertThat(audit.readAudit()).isEmpty();
    Term term = store.begin(OWNER).term();
    audit.saveAudit(term, kept, "{}");
    audit.saveAudit(term, dropped, "{}");
    audit.saveAudit(term, dropped, null);

    assertThat(audit.readAudit()).isEqualTo(Map.of(kept, "{}"));
    assertThat(open("other").audit().orElseThrow().readAudit()).isEmpty();
  }

  @Test
  void keepsACheckpointThatIsLargerThanAnIndexedText() {
    CheckpointStore store = open();
    Checkpoint large = next(store.begin(OWNER).term()).withScope("ü".repeat(200_000));
    store.save(large);

    assertThat(open().begin(OWNER).checkpoint()).contains(large);
  }

  @Test
  void aRunningPipelineDoesNotOverwriteARestoredPosition() {
    CheckpointStore store = open();
    Term term = store.begin(OWNER).term();
    Checkpoint backedUp = next(term);
    store.save(backedUp);
    Runnable restore = backUp();
    store.save(next(term));
    restore.run();

    assertIsBehind(() -> store.save(next(term)));
    assertThat(open().resume(term).checkpoint()).contains(backedUp);
  }

  @Test
  void aBackupOfAnEarlierTermIsNoLostPosition() {
    CheckpointStore store = open();
    Checkpoint backedUp = next(store.begin(OWNER).term());
    store.save(backedUp);
    Runnable restore = backUp();
    Term term = store.begin(OWNER).term();
    restore.run();

    assertIsBehind(() -> store.save(next(term)));
    assertIsBehind(() -> open().resume(term));
    assertThat(open().begin(OWNER).checkpoint()).contains(backedUp);
  }

  private static void assertIsBehind(ThrowingCallable action) {
    assertThatThrownBy(action)
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure().code()).isEqualTo(CheckpointStore.TARGET_BEHIND));
  }
}
