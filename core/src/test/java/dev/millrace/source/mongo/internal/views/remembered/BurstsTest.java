package dev.millrace.source.mongo.internal.views.remembered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.source.mongo.internal.views.query.ViewRules;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BurstsTest {
  private static final long TENTH_OF_SECOND = TimeUnit.MILLISECONDS.toNanos(100);

  private final AtomicLong clock = new AtomicLong();
  private final Bursts bursts =
      new Bursts(
          new ViewRules() {
            @Override
            public long nanoTime() {
              return clock.get();
            }
          });

  @Test
  void theChangesDuringTheFirstReadAndLoadAreMeasuredAgainstTheSizeOfTheView() {
    assertThat(bursts.isBurst(40_000)).isFalse();
    bursts.noteWholeRead(1, TENTH_OF_SECOND);
    assertThat(bursts.isBurst(20_000)).isFalse();
    bursts.noteTotals(40_000);
    assertThat(bursts.isBurst(10_000)).isFalse();
    assertThat(bursts.isBurst(10_001)).isTrue();
  }

  @Test
  void theEndOfABurstNeedsNoPauseForItselfAndForItsRest() {
    bursts.noteWholeRead(1, TENTH_OF_SECOND);
    bursts.noteBurst(5);
    bursts.noteEvent();
    assertThat(bursts.hasJustEnded()).isFalse();
    clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertThat(bursts.hasJustEnded()).isTrue();

    bursts.noteWholeRead(6, TENTH_OF_SECOND);
    assertThat(bursts.awaitsWholeRead()).isFalse();
    assertThat(bursts.hasJustEnded()).isTrue();
    bursts.noteWholeRead(7, TENTH_OF_SECOND);
    assertThat(bursts.hasJustEnded()).isFalse();
  }
}
