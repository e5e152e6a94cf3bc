package dev.millrace.engine.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.internal.Continuity;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What the engine does when a target has lost its last commits. */
class LostCommitsTest {
  private final Fakes.Store store = new Fakes.Store();
  private final Fakes.Remembering sink = new Fakes.Remembering();

  /** Runs until all is delivered twice. The first save of the last change notices the loss. */
  private void runWith(Consumer<Checkpoint> loss) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    store.beforeSave =
        it -> {
          if (it.position().compareTo(Fakes.position(10)) >= 0 && isFirst.getAndSet(false)) {
            loss.accept(it);
            throw Continuity.broken("the target");
          }
        };

    try (Supervisor supervisor =
        new Supervisor(
            Fakes.plan(new Fakes.Stream(10, 10), sink, store),
            new SoloLeadership(),
            new Owner("me", ""))) {
      supervisor.start();
      await().until(() -> sink.durable.size() == 20);
    }
  }

  @Test
  void deliversAgainWithoutWaitingForAChange() {
    runWith(lost -> {});
    assertThat(store.term).hasValue(1);
  }

  @Test
  void takesATermAgainIfThatWasLostToo() {
    store.term.set(4);
    runWith(lost -> store.term.set(4));
    assertThat(store.term).hasValue(5);
  }

  @Test
  void replacesTheLaterCheckpointOfASeparateStoreBeforeItDeliversAgain() {
    runWith(lost -> {
      store.saved.add(lost);
      sink.own = Optional.of(store.saved.getFirst());
    });
    assertThat(store.saved).contains(store.saved.getFirst().in(new Term(2)));
  }
}
