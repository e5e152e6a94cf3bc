package dev.millrace.targets.postgres.readahead;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.targets.postgres.readahead.ReadAheadPolicy.End;
import dev.millrace.targets.postgres.readahead.ReadAheadPolicy.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadAheadPolicyTest {
  private static final int ROWS = 5_000;
  private static final long COLD_NANOS = 600_000;

  private long nanos;
  private final ReadAheadPolicy policy = new ReadAheadPolicy(() -> nanos);

  /** The seconds at which a batch without readers has begun. */
  private final List<Long> comparisons = new ArrayList<>();

  private static long millis(long count) {
    return Duration.ofMillis(count).toNanos();
  }

  private long seconds() {
    return Duration.ofNanos(nanos).toSeconds();
  }

  /** Writes full batches with these times, until reading ahead ends or the seconds have passed. */
  private Optional<End> backlog(
      long seconds, long withMillis, long withoutMillis, long readMillis) {
    for (long end = seconds() + seconds; seconds() < end; ) {
      Role role = policy.nextRole();
      boolean isAlone = role == Role.WITHOUT_READERS;
      if (isAlone) {
        comparisons.add(seconds());
      }
      long took = millis(isAlone ? withoutMillis : withMillis);
      nanos += took;
      Optional<End> ended = policy.written(role, ROWS, took, isAlone ? 0 : millis(readMillis));
      if (ended.isPresent()) {
        return ended;
      }
    }
    return Optional.empty();
  }

  private long secondsUntilProbe() {
    long from = seconds();
    while (!policy.isProbeDue()) {
      nanos += millis(1_000);
    }
    return seconds() - from;
  }

  @Test
  void staysOffWhileRowsAreInMemory() {
    policy.probed(20_000, 1_000_000);

    assertThat(policy.isOn()).isFalse();
    assertThat(secondsUntilProbe()).isEqualTo(5);
  }

  @Test
  void startsOnlyForABatchThatWaitsLong() {
    policy.probed(COLD_NANOS, 100);
    assertThat(policy.isOn()).isFalse();
    assertThat(policy.isProbeDue()).isTrue();

    policy.probed(COLD_NANOS, ROWS);
    assertThat(policy.isOn()).isTrue();
  }

  @Test
  void comparesEverMoreRarelyWhileItGains() {
    policy.probed(COLD_NANOS, ROWS);

    assertThat(backlog(2_400, 1_000, 4_000, 3_000)).isEmpty();
    assertThat(comparisons).containsExactly(30L, 94L, 218L, 462L, 946L, 1_550L, 2_154L);
  }

  @Test
  void endsWhenTheRowsAreInMemoryAgain() {
    policy.probed(COLD_NANOS, ROWS);

    assertThat(backlog(11, 500, 500, 50)).contains(End.NO_READS);
    assertThat(policy.isOn()).isFalse();
  }

  @Test
  void endsIfTheStorageIsAtItsLimitAndTriesAgainEverMoreRarely() {
    List<Long> pauses = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      policy.probed(COLD_NANOS, ROWS);
      assertThat(backlog(40, 3_900, 4_000, 11_000)).contains(End.NO_GAIN);
      pauses.add(secondsUntilProbe());
    }

    assertThat(pauses).containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 600L, 600L);
  }

  @Test
  void comparesAtOnceIfRowsTakeAsLongAsTheirWaitDid() {
    policy.probed(COLD_NANOS, ROWS);

    assertThat(backlog(15, 5_000, 4_000, 15_000)).contains(End.NO_GAIN);
    assertThat(comparisons).containsExactly(10L);
  }

  @Test
  void doesNotJudgeTheBatchInWhichTheReadersConnect() {
    policy.probed(COLD_NANOS, ROWS);
    backlog(1, 4_000, 4_000, 3_000);

    assertThat(backlog(20, 1_000, 4_000, 3_000)).isEmpty();
    assertThat(comparisons).isEmpty();
  }

  @Test
  void continuesUnderASteadyLoadThatOneConnectionCouldNotCarry() {
    policy.probed(COLD_NANOS, ROWS);
    for (int i = 0; i < 1_000; i++) {
      nanos += millis(100);
      assertThat(policy.written(Role.INCOMPARABLE, 200, millis(45), millis(110))).isEmpty();
    }
  }

  @Test
  void endsWhenThePipelineKeepsUpAndIsReadyForTheNextBurst() {
    policy.probed(COLD_NANOS, ROWS);
    nanos += millis(60_000);

    assertThat(policy.written(Role.INCOMPARABLE, 10, millis(1_000), millis(3_000)))
        .contains(End.CAUGHT_UP);
    assertThat(policy.isProbeDue()).isTrue();
  }
}
