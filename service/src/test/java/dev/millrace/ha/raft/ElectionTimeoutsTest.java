package dev.millrace.ha.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ElectionTimeoutsTest {
  private final ElectionTimeouts timeouts = new ElectionTimeouts();
  private long now = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(5);
  private long term = 1;

  /** One look a second. */
  private boolean look(int elections) {
    return look(elections, true);
  }

  private boolean look(int elections, boolean isLed) {
    now += TimeUnit.SECONDS.toNanos(1);
    term += elections;
    return timeouts.update(term, isLed, now);
  }

  private void unrest() {
    int seconds = 0;
    while (!look(1)) {
      assertThat(++seconds).isLessThan(10);
    }
  }

  @Test
  void staysShortWhileLeadersFailNowAndThen() {
    for (int i = 0; i < 3_600; i++) {
      assertThat(look(i % 6 == 0 ? 1 : 0)).isFalse();
    }
    assertThat(timeouts.shortest()).isEqualTo(Duration.ofMillis(150));
    assertThat(timeouts.longest()).isEqualTo(Duration.ofMillis(300));
  }

  @Test
  void growsToALimitWhileNoLeaderLasts() {
    unrest();
    assertThat(timeouts.longest()).isEqualTo(Duration.ofMillis(600));
    unrest();
    unrest();
    for (int i = 0; i < 100; i++) {
      assertThat(look(2)).isFalse();
    }
    assertThat(timeouts.longest()).isEqualTo(Duration.ofMillis(2_400));
  }

  @Test
  void becomesShortAgainInSteps() {
    unrest();
    unrest();
    int changes = 0;
    for (int i = 0; i < 1_300; i++) {
      changes += look(0) ? 1 : 0;
    }
    assertThat(changes).isEqualTo(2);
    assertThat(timeouts.factor()).isEqualTo(1);
  }

  @Test
  void growsWhileNobodyIsElected() {
    int looks = 1;
    while (!look(0, false)) {
      looks++;
    }
    assertThat(looks).isEqualTo(6);
    assertThat(timeouts.factor()).isEqualTo(2);
  }

  /** A new instance sees the present number, not how it came about. */
  @Test
  void countsOnlyElectionsThatItSaw() {
    look(0);
    timeouts.forget();
    term = 1_000;
    assertThat(look(0)).isFalse();
    assertThat(look(1)).isFalse();
  }
}
