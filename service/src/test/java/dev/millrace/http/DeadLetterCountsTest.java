package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.NoDeadLetters;
import dev.millrace.testing.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DeadLetterCountsTest {
  private final FakePipeline pipeline = new FakePipeline("shop");
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger queries = new AtomicInteger();
  private final Executor atOnce =
      query -> {
        queries.incrementAndGet();
        query.run();
      };
  private final DeadLetterCounts counts = new DeadLetterCounts(atOnce, nanos::get, Patience.LIMIT);

  private int queriesAfter(Duration time) {
    nanos.addAndGet(time.toNanos());
    assertThat(counts.of(pipeline).join()).contains(Map.of());
    return queries.get();
  }

  @Test
  void asksTheTargetRarelyAndOnlyIfThereAreDeadLetters() {
    pipeline.letters = Optional.of(new NoDeadLetters());
    assertThat(queriesAfter(Duration.ZERO)).isZero();
    pipeline.deadLetters = 1;
    assertThat(queriesAfter(Duration.ZERO)).isEqualTo(1);
    assertThat(queriesAfter(DeadLetterCounts.PAUSE)).as("the same total").isEqualTo(1);
    pipeline.deadLetters = 2;
    assertThat(queriesAfter(Duration.ZERO)).isEqualTo(2);
    pipeline.deadLetters = 3;
    assertThat(queriesAfter(Duration.ZERO)).as("too soon").isEqualTo(2);
    assertThat(queriesAfter(DeadLetterCounts.PAUSE)).isEqualTo(3);
    assertThat(queriesAfter(DeadLetterCounts.VALID_FOR)).isEqualTo(4);
  }

  @Test
  void aTargetThatFailsLeavesTheCountsUnknownUntilItAnswers() {
    pipeline.deadLetters = 1;
    assertThat(counts.of(pipeline).join()).isEmpty();
    pipeline.letters = Optional.of(new NoDeadLetters());
    assertThat(queriesAfter(DeadLetterCounts.PAUSE)).isEqualTo(2);
  }

  @Test
  void aTargetThatHangsGetsOneQueryAndHoldsUpNoAnswer() {
    List<Runnable> hanging = new ArrayList<>();
    DeadLetterCounts impatient = new DeadLetterCounts(hanging::add, nanos::get, Duration.ZERO);
    pipeline.deadLetters = 1;
    assertThat(impatient.of(pipeline).join()).isEmpty();
    nanos.addAndGet(DeadLetterCounts.VALID_FOR.toNanos());
    assertThat(impatient.of(pipeline).join()).isEmpty();
    assertThat(hanging).hasSize(1);
  }
}
