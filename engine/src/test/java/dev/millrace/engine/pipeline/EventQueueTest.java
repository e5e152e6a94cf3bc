package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EventQueueTest {
  private final EventQueue queue = new EventQueue(() -> 1);

  /** During a stop, a collection that is catching up can still hold back the queued events. */
  @Test
  void closingWakesTheConsumerOnlyOnce() {
    queue.close();

    assertThat(awaitWakeBlocks()).isFalse();
    assertThat(awaitWakeBlocks()).isTrue();
  }

  /** Only a call that blocks notices a pending interrupt. */
  private boolean awaitWakeBlocks() {
    Thread.currentThread().interrupt();
    try {
      queue.awaitWake(60_000);
      return false;
    } catch (InterruptedException e) {
      return true;
    } finally {
      Thread.interrupted();
    }
  }
}
