package dev.millrace.views.remembered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.views.query.ViewRules;
import java.util.ArrayList;
import java.util.List;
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
    bursts.noteWholeRead(1, TENTH_OF_SECOND, false);
    assertThat(bursts.isBurst(20_000)).isFalse();
    bursts.noteTotals(40_000);
    assertThat(bursts.isBurst(10_000)).isFalse();
    assertThat(bursts.isBurst(10_001)).isTrue();
  }

  @Test
  void burstsThatKeepComingPauseUntilTheViewWasLeftAloneForLonger() {
    bursts.noteWholeRead(1, TENTH_OF_SECOND, false);
    List<Boolean> skips = new ArrayList<>();
    for (long time = 2; time < 7; time++) {
      bursts.noteBurst(time);
      clock.addAndGet(TimeUnit.SECONDS.toNanos(time == 5 ? 60 : 1));
      skips.add(bursts.hasJustEnded());
      bursts.noteWholeRead(time, TENTH_OF_SECOND, skips.getLast());
    }
    assertThat(skips).containsExactly(true, true, false, false, true);
  }

  @Test
  void theEndOfABurstNeedsNoPauseForItselfAndForItsRest() {
    bursts.noteWholeRead(1, TENTH_OF_SECOND, false);
    bursts.noteBurst(5);
    bursts.noteEvent();
    assertThat(bursts.hasJustEnded()).isFalse();
    clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertThat(bursts.hasJustEnded()).isTrue();

    bursts.noteWholeRead(6, TENTH_OF_SECOND, false);
    assertThat(bursts.awaitsWholeRead()).isFalse();
    assertThat(bursts.hasJustEnded()).isTrue();
    bursts.noteWholeRead(7, TENTH_OF_SECOND, false);
    assertThat(bursts.hasJustEnded()).isFalse();
  }
}
