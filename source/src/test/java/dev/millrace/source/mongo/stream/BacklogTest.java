package dev.millrace.source.mongo.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.source.mongo.stream.Backlog.Share;
import org.junit.jupiter.api.Test;

class BacklogTest {
  private static final long TWO_SHARES = 24 << 20;
  private static final long SECOND =
      2_200_000_000L; // after 2038, so the times are negative numbers
  private static final long MUCH_LATER = time(3_600, 1);

  private final Backlog backlog = new Backlog();

  private static long time(long second, long count) {
    return (SECOND + second) << 32 | count;
  }

  private void reach(long... times) {
    for (long time : times) {
      backlog.reached(time);
    }
  }

  @Test
  void theSecondCursorBeginsOneShareAhead() {
    reach(time(0, 1), time(99, 100), time(100, 1));
    assertThat(backlog.share(time(0, 1), 10_000, TWO_SHARES, MUCH_LATER))
        .isEqualTo(new Share(time(150, 1), 5_000));
  }

  @Test
  void itBeginsWithinASecondThatHasMoreThanAReply() {
    reach(time(0, 40_000), time(1, 1), time(1, 10_001));
    assertThat(backlog.share(time(1, 1), 10_000, TWO_SHARES, MUCH_LATER))
        .isEqualTo(new Share(time(1, 15_001), 5_000));
  }

  @Test
  void aBusySecondMayHaveMoreWritesThanTheOneBefore() {
    reach(time(0, 12_000), time(1, 1), time(1, 10_001));
    assertThat(backlog.share(time(1, 1), 10_000, TWO_SHARES, MUCH_LATER))
        .isEqualTo(new Share(time(1, 15_001), 5_000));
  }

  @Test
  void aThousandEventsAreEnoughToPlanWith() {
    reach(time(0, 1), time(0, 1_001));
    assertThat(backlog.share(time(0, 1), 1_000, 1 << 20, MUCH_LATER))
        .isEqualTo(new Share(time(0, 13_001), 12_000));
  }

  @Test
  void aBurstIsForgotten() {
    reach(time(-50, 90_000), time(0, 1), time(99, 100), time(100, 51));
    assertThat(backlog.share(time(0, 51), 10_000, TWO_SHARES, MUCH_LATER))
        .isEqualTo(new Share(time(150, 51), 5_000));
  }

  @Test
  void oneCursorIsEnoughNearTheEndOfTheOplog() {
    reach(time(0, 1), time(99, 100), time(100, 1));
    assertThat(backlog.share(time(0, 1), 10_000, TWO_SHARES, time(199, 1))).isNull();
    assertThat(backlog.share(time(0, 1), 10_000, TWO_SHARES, time(200, 1))).isNotNull();
  }

  @Test
  void itBeginsInTheSecondThatIsStillWrittenIn() {
    reach(time(0, 1), time(0, 10_001));
    assertThat(backlog.share(time(0, 1), 10_000, TWO_SHARES, time(0, 40_000)))
        .isEqualTo(new Share(time(0, 15_001), 5_000));
  }

  @Test
  void itDoesNotBeginInTheFuture() {
    reach(time(0, 1), time(10_000, 1));
    assertThat(backlog.share(time(0, 1), 10_000, TWO_SHARES, time(10_010, 50_000))).isNull();
  }

  @Test
  void fragmentsWithoutATimeChangeNothing() {
    reach(time(0, 1), time(99, 100), 0, time(100, 1), 0);
    assertThat(backlog.share(time(0, 1), 10_000, TWO_SHARES, MUCH_LATER))
        .isEqualTo(new Share(time(150, 1), 5_000));
  }

  @Test
  void oneCursorIsEnoughForSmallRepliesAndForLargeEvents() {
    reach(time(0, 1), time(100, 1));
    assertThat(backlog.share(time(0, 1), 100, 100 << 10, MUCH_LATER)).isNull();
    assertThat(backlog.share(time(0, 1), 100, TWO_SHARES, MUCH_LATER)).isNull();
  }

  @Test
  void aTransactionSaysNothingOfTheRateOfWrites() {
    reach(time(0, 7), time(0, 7));
    assertThat(backlog.share(time(0, 7), 10_000, TWO_SHARES, MUCH_LATER)).isNull();
  }
}
