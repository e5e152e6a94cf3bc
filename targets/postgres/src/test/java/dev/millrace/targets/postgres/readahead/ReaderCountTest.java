package dev.millrace.targets.postgres.readahead;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReaderCountTest {
  private static final int ROWS = 3_000;
  private static final long WAIT_NANOS = 600_000;
  private static final long WORK_NANOS = 20_000;

  private final Random random = new Random(1);
  private long nanos;
  private final ReaderCount count = new ReaderCount(() -> nanos);

  /**
   * Writes batches for some seconds, and returns the number of readers of each.
   *
   * @param capacity how many reads the storage serves at once
   */
  private List<Integer> backlog(int seconds, int capacity, long waitNanos) {
    List<Integer> counts = new ArrayList<>();
    for (long end = nanos + Duration.ofSeconds(seconds).toNanos(); nanos < end; ) {
      int readers = count.wanted();
      counts.add(readers);
      long reading = ROWS * waitNanos / Math.min(readers, capacity);
      long took = (long) (Math.max(reading, ROWS * WORK_NANOS) * random.nextDouble(0.95, 1.05));
      nanos += took;
      count.written(ROWS, took, readers * reading);
    }
    return counts;
  }

  private static double share(List<Integer> counts, int readers) {
    return counts.stream().filter(it -> it == readers).count() / (double) counts.size();
  }

  @Test
  void growsWithEachBatchWhileThatGains() {
    assertThat(backlog(5, 100, WAIT_NANOS)).startsWith(3, 8, 16, 16).containsOnly(3, 8, 16);
  }

  @ParameterizedTest
  @CsvSource({"1,3", "3,3", "6,8", "8,8", "16,16", "100,16"})
  void staysAtTheFewestReadersThatUseTheWholeStorage(int capacity, int readers) {
    assertThat(share(backlog(3_600, capacity, WAIT_NANOS), readers)).isGreaterThan(0.97);
  }

  @Test
  void triesNoMoreReadersWhileThoseThatItHasAreMostlyIdle() {
    assertThat(backlog(600, 100, WORK_NANOS)).containsOnly(3);
  }

  @Test
  void givesReadersBackWhenOtherClientsUseUpTheStorage() {
    backlog(20, 100, WAIT_NANOS);

    assertThat(backlog(60, 2, WAIT_NANOS)).startsWith(16).contains(3);
    assertThat(share(backlog(3_600, 2, WAIT_NANOS), 3)).isGreaterThan(0.97);
  }

  @Test
  void growsAgainWhenTheStorageHasMoreCapacity() {
    backlog(60, 2, WAIT_NANOS);

    assertThat(backlog(120, 100, WAIT_NANOS)).endsWith(16);
  }

  @Test
  void beginsWithFewAgain() {
    backlog(5, 100, WAIT_NANOS);

    count.restart();

    assertThat(backlog(5, 100, WAIT_NANOS)).startsWith(3, 8, 16);
  }
}
