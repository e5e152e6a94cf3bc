package dev.millrace.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.internal.memory.MemoryDemand.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;
  private static final Limit USUAL = new Limit(32 * MIB, false);
  private static final MemoryDemand DEFAULTS = new MemoryDemand(USUAL, USUAL);

  private final AtomicLong nanos = new AtomicLong();

  /** What the serial collector leaves of -Xmx256m. */
  private final MemoryBudget budget = new MemoryBudget(247 * MIB, nanos::get);

  private List<MemoryShare> join(int pipelines) {
    return Stream.generate(() -> budget.join(DEFAULTS)).limit(pipelines).toList();
  }

  /** Takes a step with buffers as full as the share allows. */
  private static void work(MemoryShare share) {
    share.reportUsage(share.of(32 * MIB), share.of(32 * MIB));
  }

  /** Returns when the work waits on its own thread. */
  private static <T> FutureTask<T> waiting(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = Thread.ofPlatform().daemon().start(task);
    await().until(() -> task.isDone() || thread.getState().name().endsWith("WAITING"));
    assertThat(task).isNotDone();
    return task;
  }

  private static FutureTask<MemoryShare> waitingForTurn(MemoryShare share) {
    return waiting(() -> {
      share.awaitTurn();
      return share;
    });
  }

  @Test
  void onePipelineHasItsFullLimitsInTheSmallestDefaultHeap() {
    MemoryShare alone = budget.join(DEFAULTS);
    work(alone);

    assertThat(alone.isReduced()).isFalse();
  }

  @Test
  void aSmallHeapQueuesOnlyOneFullReplyUnlessTheUserSetsALimit() {
    Limit fixed = new Limit(32 * MIB, true);
    MemoryShare small = budget.join(DEFAULTS);
    MemoryShare configured = budget.join(new MemoryDemand(fixed, fixed));
    MemoryShare large = new MemoryBudget(495 * MIB, nanos::get).join(DEFAULTS);

    assertThat(small.hasRoomForReply(MIB)).isTrue();
    assertThat(small.hasRoomForReply(15 * MIB)).isFalse();
    assertThat(configured.hasRoomForReply(15 * MIB)).isTrue();
    assertThat(large.hasRoomForReply(15 * MIB)).isTrue();
  }

  @Test
  void aBusyPipelineBorrowsWhatIdleOnesLeaveAndReturnsIt() {
    MemoryShare busy = join(10).getFirst();
    double guaranteed = busy.fraction();

    work(busy);
    assertThat(busy.fraction()).isGreaterThan(10 * guaranteed);
    busy.reportUsage(64, 0);
    assertThat(busy.fraction()).isEqualTo(guaranteed);
  }

  @Test
  void busyPipelinesGetEqualSharesWhicheverCameFirst() {
    List<MemoryShare> all = join(4);
    for (int round = 0; round < 4; round++) {
      all.forEach(MemoryBudgetTest::work);
    }

    assertThat(all).allSatisfy(it -> assertThat(it.fraction()).isBetween(0.24, 0.25));
  }

  @Test
  void whatAStalledPipelineHoldsIsNotLentTwiceAndTheOthersKeepTheirGuarantee() {
    List<MemoryShare> all = join(4);
    MemoryShare stalled = all.getFirst();
    MemoryShare other = all.getLast();
    double guaranteed = other.fraction();
    work(stalled);

    work(other);
    assertThat(other.fraction()).isBetween(guaranteed, guaranteed * 1.001);
    stalled.release();
    work(other);
    assertThat(other.fraction()).isGreaterThan(4 * guaranteed);
  }

  @Test
  void theSharesNeverExceedTheBudgetInAnyOrderOfSteps() {
    Random random = new Random(52);
    List<MemoryShare> all = join(12);
    double available = (247 - 48 - 2 * 12) * 2.0 / 3;
    for (int step = 0; step < 20_000; step++) {
      MemoryShare one = all.get(random.nextInt(all.size()));
      switch (random.nextInt(4)) {
        case 0 -> one.release();
        case 1 -> one.reportUsage(random.nextLong(32 * MIB), 0);
        default -> work(one);
      }
      double sum = all.stream().mapToDouble(it -> Math.max(it.fraction, it.occupied) * 128).sum();
      assertThat(sum).as("step %d", step).isLessThan(available + 0.001);
    }
  }

  @Test
  void aLimitThatTheUserSetIsKeptAndLeavesLessForTheOthers() {
    List<MemoryShare> others = join(3);
    MemoryShare usual = budget.join(DEFAULTS);
    double before = others.getFirst().fraction();
    usual.close();

    MemoryShare own = budget.join(new MemoryDemand(new Limit(64 * MIB, true), USUAL));

    assertThat(own.ofReadAhead(64 * MIB)).isEqualTo(64 * MIB);
    assertThat(own.ofPrefetch(32 * MIB)).isLessThan(4 * MIB);
    assertThat(others.getFirst().fraction()).isLessThan(before);
  }

  @Test
  void addedPipelinesLowerTheSharesUntilTheyAreRemoved() {
    MemoryShare first = budget.join(DEFAULTS);
    List<MemoryShare> added = join(2);
    assertThat(first.isReduced()).isTrue();

    added.forEach(MemoryShare::close);
    assertThat(first.isReduced()).isFalse();
  }

  @Test
  void aReservationLowersTheSharesAndASecondOneWaitsForIt() throws Exception {
    MemoryShare pipeline = budget.join(DEFAULTS);
    MemoryBudget.Reservation first = budget.reserve(64 * MIB);
    assertThat(pipeline.isReduced()).isTrue();

    FutureTask<MemoryBudget.Reservation> second = waiting(() -> budget.reserve(64 * MIB));
    first.close();
    second.get().close();
    assertThat(pipeline.isReduced()).isFalse();
  }

  @Test
  void theBatchOfALookedUpDocumentUsesTheTurnOfItsLookup() throws Exception {
    List<MemoryShare> all = join(2);
    all.getFirst().awaitTurn();
    FutureTask<MemoryShare> other = waitingForTurn(all.getLast());

    all.getFirst().awaitTurn();
    assertThat(other).isNotDone();
    all.getFirst().endTurn();
    assertThat(other.get()).isSameAs(all.getLast());
  }

  @Test
  void turnsAreGivenInOrderOfArrival() throws Exception {
    List<MemoryShare> all = join(3);
    all.get(0).awaitTurn();
    FutureTask<MemoryShare> second = waitingForTurn(all.get(1));
    FutureTask<MemoryShare> third = waitingForTurn(all.get(2));

    all.get(0).endTurn();
    second.get();
    assertThat(third).isNotDone();
    all.get(1).release();
    assertThat(third.get()).isSameAs(all.get(2));
  }

  @Test
  void theTurnOfAPipelineWhoseTargetIsAwayExpires() throws Exception {
    List<MemoryShare> all = join(2);
    all.getFirst().awaitTurn();
    FutureTask<MemoryShare> next = waitingForTurn(all.getLast());

    nanos.addAndGet(Turns.EXPIRES_AFTER.toNanos());
    assertThat(next.get()).isSameAs(all.getLast());
  }

  @Test
  void severalOverdraftsPauseTheOthersForALimitedTimeButOneNeverDoes() {
    List<MemoryShare> all = new ArrayList<>(join(10));
    all.forEach(MemoryBudgetTest::work);
    MemoryShare other = all.removeLast();

    all.get(1).reportUsage(100 * MIB, 0);
    assertThat(other.pausesReading()).isFalse();
    all.get(2).reportUsage(0, 16 * MIB);
    assertThat(other.pausesReading()).isTrue();
    assertThat(all.get(2).pausesReading()).isFalse();

    nanos.addAndGet(Turns.EXPIRES_AFTER.toNanos());
    all.get(2).reportUsage(0, 16 * MIB);
    assertThat(other.pausesReading()).isFalse();
  }
}
