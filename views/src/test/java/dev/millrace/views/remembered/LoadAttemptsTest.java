package dev.millrace.views.remembered;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoadAttemptsTest {
  private final LoadAttempts attempts = new LoadAttempts();

  @Test
  void loadsThatBurstsKeepDiscardingBecomeRare() {
    int loads = 0;
    for (int wholeRead = 0; wholeRead < 100; wholeRead++) {
      if (attempts.allowsLoad()) {
        loads++;
        attempts.afterLoad(1, false);
        attempts.afterBurst();
      }
    }
    assertThat(loads).isEqualTo(7);
    assertThat(attempts.allowsLoadInAdvance()).isFalse();
  }

  @Test
  void aBurstAfterARoundSkipsNoLoad() {
    attempts.afterLoad(1, false);
    attempts.afterLoad(1, false);
    attempts.afterRound();
    attempts.afterBurst();
    assertThat(attempts.allowsLoad()).isTrue();
    assertThat(attempts.allowsLoadInAdvance()).isTrue();
  }

  @Test
  void oneLoadThatOutlastsTheUsualHistoryIsTheLast() {
    attempts.afterLoad(TimeUnit.SECONDS.toNanos(5), true);
    assertThat(attempts.areHopeless()).isFalse();
    attempts.afterRound();
    attempts.afterLoad(TimeUnit.MINUTES.toNanos(5), true);
    assertThat(attempts.areHopeless()).isTrue();
  }
}
