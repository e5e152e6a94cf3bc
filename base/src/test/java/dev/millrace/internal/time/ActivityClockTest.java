package dev.millrace.internal.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ActivityClockTest {
  private long nowNanos;
  private final ActivityClock clock = new ActivityClock(() -> nowNanos);

  private void pass(int seconds) {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
  }

  @Test
  void aWaitCountsBeforeItHasEnded() {
    clock.measure(() -> {
      pass(1);
      ActivityClock.during(Activity.LOOKING_UP, () -> pass(1));
      ActivityClock.during(
          Activity.WRITING,
          () -> {
            pass(8);
            assertThat(clock.recentShares())
                .containsOnly(
                    entry(Activity.CONVERTING, 0.1),
                    entry(Activity.LOOKING_UP, 0.1),
                    entry(Activity.WRITING, 0.8));
          });
    });
    pass(100);

    assertThat(clock.totalSeconds(Activity.WRITING)).isEqualTo(8);
    assertThat(clock.totalSeconds(Activity.CONVERTING)).isEqualTo(1);
    assertThat(clock.recentShares()).isEmpty();
  }

  @Test
  void theSharesForgetACauseThatHasEnded() {
    clock.measure(() -> {
      ActivityClock.during(Activity.WRITING, () -> pass(600));
      for (int i = 0; i < 30; i++) {
        ActivityClock.during(Activity.IDLE, () -> pass(1));
      }
      assertThat(clock.recentShares())
          .containsEntry(Activity.IDLE, 1.0)
          .doesNotContainKey(Activity.WRITING);
    });
  }

  @Test
  void anotherThreadsWaitDoesNotCount() {
    clock.measure(() ->
        CompletableFuture.runAsync(
                () -> ActivityClock.during(Activity.WRITING, () -> pass(5)),
                work -> Thread.ofPlatform().start(work))
            .join());

    assertThat(clock.totalSeconds(Activity.WRITING)).isZero();
  }

  @Test
  void aTableThatBecomesSlowAfterAQuietHourHasItsFullShare() {
    RecentTimes<String> tables = new RecentTimes<>(() -> nowNanos);
    tables.add("users", 1_000);
    pass(3_600);

    pass(12);
    tables.add("orders", TimeUnit.SECONDS.toNanos(12));

    assertThat(tables.shares()).containsOnly(entry("orders", 1.0));
  }
}
