package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The contract of a store in a target, whose sink writes the same checkpoint with each batch. */
public abstract class TargetStoreContractTest extends CheckpointCostContractTest {
  private final List<Sink> sinks = new ArrayList<>();

  protected abstract Sink openSink(String pipeline);

  /** Returns what sets the state of {@link #PIPELINE} back to now, and leaves connections open. */
  protected abstract ThrowingCallable backUp() throws Exception;

  @AfterEach
  void closeSinks() {
    sinks.forEach(Sink::close);
  }

  private Sink fenced(String pipeline, Term term) {
    Sink sink = openSink(pipeline);
    sinks.add(sink);
    sink.fence(term, Optional.empty());
    return sink;
  }

  private static Checkpoint send(Sink sink, Checkpoint through) {
    return sink.newParcel().send(through).await();
  }

  /** A batch, and then a position that has advanced without changes. */
  @Override
  protected final Writer writer() {
    return (pipeline, store, term) -> {
      Sink sink = fenced(pipeline, term);
      return checkpoint -> {
        Checkpoint idle = send(sink, checkpoint).at(source.highWater());
        store.save(idle);
        return idle;
      };
    };
  }

  @Test
  void neitherABatchNorAnIdlePositionPassesOverLostCommits() throws Throwable {
    CheckpointStore store = open();
    Term term = store.begin(OWNER).term();
    Sink sink = fenced(PIPELINE, term);
    Checkpoint kept = send(sink, next(term));
    store.save(kept);
    ThrowingCallable restore = backUp();
    Checkpoint lost = send(sink, next(term));

    restore.call();

    assertStartsAgain(() -> store.save(lost.at(source.highWater())));
    assertStartsAgain(() -> send(sink, next(term)));
    sink.close();
    assertThat(open().resume(term).checkpoint()).contains(kept);
    Checkpoint repeated = send(fenced(PIPELINE, term), lost);
    assertThat(open().resume(term).checkpoint()).contains(repeated);
  }

  private static void assertStartsAgain(ThrowingCallable write) {
    assertThatThrownBy(write)
        .hasMessageContaining("MR-SINK-BEHIND")
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
  }

  @Test
  void aLateSaveDoesNotUndoABatchAtTheSamePosition() {
    CheckpointStore store = open();
    Term term = store.begin(OWNER).term();
    Sink sink = fenced(PIPELINE, term);
    Checkpoint first = send(sink, next(term));
    Checkpoint second = send(sink, first);

    store.save(first.marked(""));
    store.save(first);

    assertThat(store.read().orElseThrow().checkpoint()).contains(second);
    send(sink, next(term));
  }
}
