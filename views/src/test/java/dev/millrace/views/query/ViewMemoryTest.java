package dev.millrace.views.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.views.query.ViewMemory.Claim;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ViewMemoryTest {
  private static final long MEGABYTE = 1 << 20;

  /** Each use has 8 MB. */
  private final ViewMemory memory = new ViewMemory(32 * MEGABYTE);

  @Test
  void aBufferMayTakeHalfOfWhatTheOthersLeave() {
    Claim first = memory.claim(ViewMemory.Use.BUFFERS);
    Claim second = memory.claim(ViewMemory.Use.BUFFERS);
    assertThat(first.hold(4 * MEGABYTE)).isTrue();
    assertThat(second.hold(3 * MEGABYTE)).isFalse();
    assertThat(memory.room(ViewMemory.Use.CHANGES)).isEqualTo(4 * MEGABYTE);

    first.close();
    assertThat(second.hold(3 * MEGABYTE)).isTrue();
  }

  @Test
  void aClosedClaimCountsNothing() {
    Claim claim = memory.claim(ViewMemory.Use.BUFFERS);
    claim.hold(MEGABYTE);
    claim.close();
    claim.hold(2 * MEGABYTE);
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void aLargeRoundWaitsUntilTheOneThatExceedsTheBudgetHasEnded() throws InterruptedException {
    Claim outer = memory.claim(ViewMemory.Use.ROUNDS);
    try (Claim inner = memory.claim(ViewMemory.Use.ROUNDS)) {
      inner.await(9 * MEGABYTE);
      outer.await(9 * MEGABYTE);
    }
    Thread other =
        Thread.ofPlatform()
            .daemon()
            .start(() -> memory.claim(ViewMemory.Use.ROUNDS).await(5 * MEGABYTE));
    while (other.isAlive() && other.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    assertThat(memory.heldBytes()).isEqualTo(9 * MEGABYTE);

    outer.close();
    other.join();
    assertThat(memory.heldBytes()).isEqualTo(5 * MEGABYTE);
  }

  @Test
  void aRoundThatFitsDoesNotWaitForTheOneThatExceedsTheBudget() throws InterruptedException {
    memory.claim(ViewMemory.Use.ROUNDS).await(50 * MEGABYTE);
    Thread.ofPlatform()
        .daemon()
        .start(() -> memory.claim(ViewMemory.Use.ROUNDS).await(3 * MEGABYTE))
        .join();
    assertThat(memory.heldBytes()).isEqualTo(53 * MEGABYTE);
  }

  @Test
  void roundsThatEachNeedMoreThanTheBudgetAllEnd() throws InterruptedException {
    AtomicLong most = new AtomicLong();
    Runnable round =
        () -> {
          try (Claim claim = memory.claim(ViewMemory.Use.ROUNDS)) {
            for (long megabytes = 1; megabytes <= 20; megabytes++) {
              claim.await(megabytes * MEGABYTE);
              most.accumulateAndGet(memory.heldBytes(), Math::max);
            }
          }
        };
    for (Thread each :
        Stream.generate(() -> Thread.ofPlatform().daemon().start(round)).limit(16).toList()) {
      each.join();
    }
    assertThat(most).hasValueBetween(20 * MEGABYTE, 28 * MEGABYTE);
    assertThat(memory.heldBytes()).isZero();
  }
}
