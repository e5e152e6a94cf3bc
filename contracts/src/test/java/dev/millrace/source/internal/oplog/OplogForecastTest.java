package dev.millrace.source.internal.oplog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.source.OplogState;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the forecast with the moment at which a model of the oplog loses the position. */
class OplogForecastTest {
  private static final long HOUR = 3_600;
  private static final long WINDOW = 66 * HOUR;
  private static final long RATE = 1_000;

  /** At the usual rate it covers {@link #WINDOW}. It removes its oldest segment as a whole. */
  private static final class Model {
    final Deque<Long> segmentEnds = new ArrayDeque<>();
    final int segments;
    final boolean showsSizes;
    final OplogForecast forecast;
    long retention;
    long oldest;
    long now;
    long openBytes;

    Model(int segments, boolean showsSizes, long ageSeconds) {
      this.segments = segments;
      this.showsSizes = showsSizes;
      while (now < ageSeconds) {
        write(1);
      }
      forecast = new OplogForecast(state());
    }

    /** Ten seconds pass, at a multiple of the usual rate. */
    void write(int factor) {
      now += 10;
      for (openBytes += 10 * RATE * factor;
          openBytes >= segmentBytes();
          openBytes -= segmentBytes()) {
        segmentEnds.add(now);
      }
      while (segmentEnds.size() > segments && now - segmentEnds.getFirst() > retention) {
        oldest = segmentEnds.removeFirst();
      }
    }

    long segmentBytes() {
      return WINDOW * RATE / segments;
    }

    OplogState state() {
      long bytes = segmentEnds.size() * segmentBytes() + openBytes;
      return showsSizes
          ? new OplogState("a", oldest, now, bytes, WINDOW * RATE, retention)
          : new OplogState("a", oldest, now, 0, 0, 0);
    }

    long left(long position) {
      return forecast.secondsLeft(state(), position);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10, true, 100",
    "100, true, 100",
    "10, false, 100",
    "100, false, 100",
    "100, true, 1"
  })
  void aCurrentPipelineHasTheWholeOplogAcrossCuts(int segments, boolean showsSizes, int ageHours) {
    Model oplog = new Model(segments, showsSizes, ageHours * HOUR);
    for (long end = oplog.now + 80 * HOUR; oplog.now < end; oplog.write(1)) {
      assertThat(oplog.left(oplog.now)).isBetween(WINDOW * 89 / 100, WINDOW * 111 / 100);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10, true, 100, 1", "100, true, 100, 1", "10, false, 100, 1", "100, false, 100, 1",
    "10, true, 100, 50", "100, true, 100, 50", "10, false, 100, 50", "100, false, 100, 50",
    "100, true, 100, 5", "100, false, 100, 5", "100, true, 1, 1", "100, true, 1, 50"
  })
  void warnsInTimeAndUntilThePositionIsLost(
      int segments, boolean showsSizes, int ageHours, int factor) {
    Model oplog = new Model(segments, showsSizes, ageHours * HOUR);
    for (int i = 0; i < 360; i++) {
      oplog.write(1);
      oplog.left(oplog.now);
    }
    long position = oplog.now;
    long firstWarning = Long.MAX_VALUE;
    long lastSilence = position;
    for (; oplog.oldest <= position; oplog.write(factor)) {
      long left = oplog.left(position);
      assertThat(left).isNotNegative();
      if (left < OplogForecast.SHORT_SECONDS) {
        firstWarning = Math.min(firstWarning, oplog.now);
      } else {
        lastSilence = oplog.now;
      }
    }
    long possible = Math.min(4 * HOUR, oplog.now - position);
    assertThat(oplog.now - lastSilence).as("time to react").isGreaterThan(possible * 3 / 4);
    assertThat(oplog.now - firstWarning)
        .as("earliest warning")
        .isLessThan(5 * HOUR + WINDOW / segments);
    assertThat(oplog.left(position)).isZero();
  }

  @Test
  void aRetentionOutlastsABurst() {
    Model oplog = new Model(100, true, 100 * HOUR);
    oplog.retention = 24 * HOUR;
    long position = oplog.now;
    for (; oplog.now < position + 3 * HOUR; oplog.write(50)) {
      assertThat(oplog.left(position)).isGreaterThan(21 * HOUR);
    }
  }

  @Test
  void aYoungOplogOfUnknownSizeHasNoForecast() {
    Model oplog = new Model(100, false, HOUR);
    assertThat(oplog.left(oplog.now)).isEqualTo(-1);
  }

  @Test
  void theShorterOplogOfAnotherMemberIsNoCut() {
    OplogForecast forecast = new OplogForecast(new OplogState("a", 0, 100, 0, 0, 0));
    assertThat(forecast.continuesWith(new OplogState("a", 50, 110, 0, 0, 0))).isTrue();
    assertThat(forecast.continuesWith(new OplogState("b", 50, 110, 0, 0, 0))).isFalse();
  }
}
