package dev.millrace.checkpoint.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Term;
import dev.millrace.testing.Changes;
import dev.millrace.testing.ChangingCheckpoints;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BatchChainTest {
  @Test
  void asksForACheckAMinuteAfterTheLastBatch() {
    AtomicLong seconds = new AtomicLong();
    BatchChain batches = new BatchChain(() -> TimeUnit.SECONDS.toNanos(seconds.get()));
    seconds.addAndGet(100);
    assertThat(batches.isCheckDue()).as("before the first batch").isFalse();

    batches.committed(batches.next(new ChangingCheckpoints(new Changes(), new Term(1), 1).next()));
    seconds.addAndGet(59);
    assertThat(batches.isCheckDue()).isFalse();
    seconds.addAndGet(1);
    assertThat(batches.isCheckDue()).isTrue();
  }
}
