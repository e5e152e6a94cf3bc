package dev.millrace.sink.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchLimitTest {
  private static final int UNLIMITED = 5_000;

  private long nanos;
  private final BatchLimit limit = new BatchLimit(() -> nanos);

  private BatchLimit.Attempt batch(int changes, long millis) {
    BatchLimit.Attempt attempt = limit.attempt(changes);
    nanos += Duration.ofMillis(millis).toNanos();
    return attempt;
  }

  private int maxChanges() {
    return IntStream.range(0, UNLIMITED).filter(limit::isReachedBy).findFirst().orElse(UNLIMITED);
  }

  @Test
  void growsOnlyWhileFullBatchesAreFast() {
    batch(400, 3_000).exceededTimeLimit();
    batch(10, 50).committed();
    assertThat(maxChanges()).isEqualTo(100);

    batch(100, 600).committed();
    batch(200, 1_200).committed();

    assertThat(maxChanges()).isEqualTo(200);
  }

  @Test
  void endsAfterHalfAnHour() {
    batch(400, 3_000).exceededTimeLimit();
    nanos += Duration.ofMinutes(30).toNanos();
    batch(1, 20).committed();

    assertThat(maxChanges()).isEqualTo(UNLIMITED);
  }

  @Test
  void blamesNoTinyBatchForItsTime() {
    batch(2, 3_000).exceededTimeLimit();

    assertThat(maxChanges()).isEqualTo(UNLIMITED);
  }

  @Test
  void dividesNoLookupBecauseOfALock() {
    for (int i = 0; i < 3; i++) {
      batch(400, 3_000).exceededTimeLimit();
    }

    assertThat(limit.dividesReadsAt(400)).isFalse();
  }

  @Test
  void dividesLookupsThatCannotPassWholeUntilTheBacklogEnds() {
    batch(400, 3_000).exceededTimeLimit();
    batch(10, 50).committed();
    assertThat(limit.dividesReadsAt(390)).isFalse();
    batch(390, 3_000).exceededTimeLimit();
    batch(10, 50).committed();

    for (int i = 0; i < 5; i++) {
      assertThat(limit.dividesReadsAt(97)).isTrue();
      batch(97, 1_500).committed();
    }
    batch(3, 50).committed();
    assertThat(limit.dividesReadsAt(390)).isFalse();
  }

  @Test
  void shrinksIfLongBatchesKeepLosingTheirSessions() {
    batch(400, 3_000).lostSession();
    batch(10, 50).committed();
    batch(400, 3_000).lostSession();

    assertThat(maxChanges()).isEqualTo(100);
  }

  @Test
  void ignoresOutages() {
    batch(400, 3_000).lostSession();
    batch(400, 20).lostSession();
    batch(390, 3_000).committed();
    batch(400, 3_000).lostSession();
    nanos += Duration.ofMinutes(30).toNanos();
    batch(400, 3_000).lostSession();

    assertThat(maxChanges()).isEqualTo(UNLIMITED);
  }
}
