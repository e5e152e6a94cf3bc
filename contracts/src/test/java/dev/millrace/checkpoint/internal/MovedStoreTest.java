package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class MovedStoreTest {
  @Test
  void forwardsToTheTarget() {
    Forwarding.of(
            CheckpointStore.class,
            it -> new MovedStore((AdoptingStore) it, Forwarding.stub(CheckpointStore.class)))
        .declines("isWrittenBySink", "the sink does not write the file, so the engine must save")
        .declines("isApartFromTarget", "it needs the target, whatever the file has")
        .declines("beginAfterTerm", "the term is that of both stores together")
        .declines(AdoptingStore.class, "it adopts the state of the file itself")
        .check();
  }
}
