package dev.millrace.source.mongo.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.source.mongo.stream.Backlog.Share;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class HandoverStepsTest {
  private static final int SHARE = 10_000;

  /** After 2038, so the times are negative numbers. */
  private static final long SECOND = 2_200_000_000L;

  private record Walk(int steps, int readTwice) {}

  private static long time(long second, long count) {
    return (SECOND + second) << 32 | count;
  }

  /** Reads a stream whose n-th event has this time, until the second cursor is met. */
  private static Walk walk(long from, IntToLongFunction timeOf) {
    HandoverSteps approach = new HandoverSteps(new Share(from, SHARE));
    int read = 0;
    for (int steps = 1; !approach.shouldGiveUp(); steps++) {
      int end = read + approach.step();
      assertThat(end).isGreaterThan(read);
      for (; read < end; read++) {
        if (approach.advanceTo(timeOf.applyAsLong(read))) {
          return new Walk(steps, end - read);
        }
      }
    }
    return new Walk(-1, 0);
  }

  @Test
  void readsOnlyOneEventTwiceWithinABusySecond() {
    for (int distance : new int[] {9_500, 10_000, 11_000}) {
      assertThat(walk(time(0, distance), n -> time(0, n + 1))).isEqualTo(new Walk(4, 1));
    }
  }

  @Test
  void readsLittleTwiceIfTheSecondEndsEarly() {
    Walk walk = walk(time(0, SHARE), n -> n < 100 ? time(0, n + 1) : time(1, n - 99));
    assertThat(walk.readTwice()).isLessThan(SHARE / 3);
  }

  @Test
  void takesSmallStepsBeyondTheEstimate() {
    Walk walk = walk(time(150, 1), n -> time(n / 100, n % 100 + 1));
    assertThat(walk.steps()).isPositive();
    assertThat(walk.readTwice()).isLessThanOrEqualTo(1 + SHARE / 10);
  }

  @Test
  void doesNotCrawlThroughTransactions() {
    assertThat(walk(time(0, 100), n -> time(0, n / 100 + 1)).steps()).isBetween(1, 6);
  }

  @Test
  void givesUpFarBeyondTheEstimate() {
    assertThat(walk(time(1_000, 1), n -> time(n / 100, n % 100 + 1)).steps()).isNegative();
  }
}
