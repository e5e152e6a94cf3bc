package dev.millrace.source.mongo.stream;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplySizesTest {
  private static final double FOR_ONE_MIB = 1.0 / 8;

  private final ReplySizes sizes = new ReplySizes();

  @Test
  void growsStepByStepToWhatFitsAndBeginsAgainAfterAQuietPoll() {
    int events = 0;
    for (int expected : new int[] {4, 16, 64, 256, 1024, 1024}) {
      events = sizes.next(FOR_ONE_MIB);
      assertThat(events).isEqualTo(expected);
      sizes.wasRead(events, events * 1024L);
    }
    sizes.wasRead(0, 200);
    assertThat(sizes.next(FOR_ONE_MIB)).isEqualTo(4);
  }

  @Test
  void asksForOneEventEvenIfNoneFits() {
    sizes.wasRead(1, 16 << 20);

    assertThat(sizes.next(FOR_ONE_MIB)).isOne();
  }
}
