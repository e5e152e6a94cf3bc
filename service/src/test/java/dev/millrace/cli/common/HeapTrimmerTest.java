package dev.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  private long live;
  private long garbage;
  private int collections;
  private final HeapTrimmer trimmer = new HeapTrimmer(() -> live + garbage, this::collect, 256);

  private void collect() {
    garbage = 0;
    collections++;
  }

  /** Returns the largest heap. */
  private long makeGarbage(int amount) {
    long peak = 0;
    for (int i = 0; i < amount; i++) {
      garbage++;
      peak = Math.max(peak, live + garbage);
      trimmer.step();
    }
    return peak;
  }

  @Test
  void garbageDoesNotEnlargeTheHeap() {
    live = 30;
    assertThat(makeGarbage(10_000)).isEqualTo(257);
  }

  @Test
  void muchLiveDataCausesFewCollectionsAndItsRoomIsGivenBack() {
    live = 1_000;
    makeGarbage(10_000);
    assertThat(collections).isEqualTo(5);

    live = 30;
    makeGarbage(3_000);
    assertThat(makeGarbage(1_000)).isEqualTo(257);
  }
}
