package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.testing.Forwarding;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MovedStoreTest {
  @Test
  void forwardsToTheTarget() {
    Forwarding.of(
            CheckpointStore.class,
            AdoptingStore.class,
            it -> new MovedStore(it, Forwarding.stub(CheckpointStore.class)))
        .declines("isWrittenBySink", "the sink does not write the file, so the engine must save")
        .declines("isApartFromTarget", "it needs the target, whatever the file has")
        .declines("beginAfterTerm", "the term is that of both stores together")
        .declines("audit", "it joins the texts of both stores")
        .check();
  }

  @Test
  void keepsTheTextsOfTheAuditInBothStores() {
    AuditStore none = Forwarding.stub(AuditStore.class);
    Forwarding.of(AuditStore.class, it -> auditOf(it, none)).check();
    Forwarding.of(AuditStore.class, it -> auditOf(none, it)).check();
  }

  private static AuditStore auditOf(AuditStore inTarget, AuditStore inFile) {
    return new MovedStore(
            Forwarding.stub(AdoptingStore.class, Optional.of(inTarget)),
            Forwarding.stub(CheckpointStore.class, Optional.of(inFile)))
        .audit()
        .orElseThrow();
  }
}
