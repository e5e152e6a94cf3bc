package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.views.query.ThrottledQueue;
import dev.millrace.views.query.ViewRules;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Views that always have changes, on a simulated clock. */
class ViewBudgetTest {
  private static final long MILLISECOND = 1_000_000;
  private static final int RUN_MILLIS = 120_000;

  private long millis;
  private final ViewBudget budget = new ViewBudget(() -> millis * MILLISECOND);

  private final class BusyView {
    final ViewBudget.Account account = budget.open();
    final int costMillis;
    long endsAt = -1;
    long worked;
    long longestWait;

    BusyView(int costMillis) {
      this.costMillis = costMillis;
    }

    void tick() {
      if (millis == endsAt) {
        account.charge(costMillis * MILLISECOND);
        worked += costMillis;
      } else if (millis > endsAt && account.allowsRound(false)) {
        account.beginRound();
        longestWait = Math.max(longestWait, millis - endsAt);
        endsAt = millis + costMillis;
      }
    }
  }

  private List<BusyView> run(IntStream costs) {
    List<BusyView> views = costs.mapToObj(BusyView::new).toList();
    for (; millis < RUN_MILLIS; millis += 5) {
      views.forEach(BusyView::tick);
    }
    return views;
  }

  @Test
  void twentyViewsShareAFifthOfTheTime() {
    List<BusyView> views = run(IntStream.range(0, 20).map(i -> i < 2 ? 150 : i < 10 ? 30 : 5));

    assertThat(views.stream().mapToDouble(it -> it.worked).sum() / RUN_MILLIS)
        .isBetween(0.19, 0.22);
    assertThat(views).allSatisfy(it -> assertThat(it.worked).isBetween(1_100L, 1_500L));
  }

  @Test
  void aCheapViewKeepsItsShareAmongManyCostlyOnes() {
    assertThat(run(IntStream.range(0, 17).map(i -> i == 0 ? 15 : 400)).getFirst().longestWait)
        .isLessThan(1_500);
  }

  @Test
  void theTimeOfIdleViewsGoesToABusyOne() {
    IntStream.range(0, 19).forEach(i -> budget.open());
    assertThat((double) run(IntStream.of(100)).getFirst().worked / RUN_MILLIS)
        .isBetween(0.16, 0.21);
  }

  @Test
  void aBacklogLeavesOnlyTheDebtOfItsLastRound() {
    ViewBudget.Account account = new BusyView(0).account;
    for (int round = 0; round < 10; round++) {
      account.beginRound();
      account.charge(500 * MILLISECOND);
    }
    millis += 3_000;
    assertThat(account.allowsRound(false)).isTrue();
  }

  /** The server has one core, so queries that overlap take longer, and are charged for that. */
  @Test
  void viewsThatBeginTogetherDoNotKeepSlowingEachOther() {
    List<BusyView> views = IntStream.range(0, 10).mapToObj(i -> new BusyView(100)).toList();
    Map<BusyView, Long> beganAt = new HashMap<>();
    Deque<BusyView> running = new ArrayDeque<>();
    for (; millis < RUN_MILLIS; millis++) {
      BusyView served = running.poll();
      if (served != null && ++served.worked % served.costMillis != 0) {
        running.add(served);
      } else if (served != null) {
        served.account.charge((millis - beganAt.remove(served)) * MILLISECOND);
      }
      for (BusyView each : views) {
        if (!beganAt.containsKey(each) && each.account.allowsRound(false)) {
          each.account.beginRound();
          beganAt.put(each, millis);
          running.add(each);
        }
      }
    }

    // A fifth of the time pays for 24 rounds of each view.
    assertThat(views).allSatisfy(it -> assertThat(it.worked / it.costMillis).isBetween(20L, 26L));
  }

  @Test
  void aViewThatPaysPerChangeWaitsAtMostTwoSecondsAmongCostlyOnes() {
    run(IntStream.range(0, 20).map(i -> 250));
    ViewBudget.Account account = budget.open();
    account.beginRound();
    account.charge(100 * MILLISECOND);

    millis += 1_000;
    assertThat(account.allowsRound(true)).isFalse();
    millis += 1_000;
    assertThat(account.allowsRound(true)).isTrue();
  }

  @Test
  void aCheapViewDoesNotWaitForACostlyOne() {
    List<BusyView> views = run(IntStream.of(5, 5_000));

    assertThat(views.getFirst().longestWait).isLessThan(300);
    assertThat(views.getLast().longestWait).isGreaterThan(40_000);
  }

  @Test
  void onlyASecondSlowAnswerSetsALongPause() {
    ViewBudget.Account account = new BusyView(0).account;
    for (boolean isFirst : List.of(true, false)) {
      account.beginRound();
      account.charge(12_000 * MILLISECOND);
      millis += 1_000;
      assertThat(account.allowsRound(false)).isEqualTo(isFirst);
    }
  }

  @Test
  void onlyASecondSlowAnswerPausesARowForLong() {
    ThrottledQueue<String> queue =
        new ThrottledQueue<>(
            new ViewRules() {
              @Override
              public long nanoTime() {
                return millis * MILLISECOND;
              }
            });
    for (int due : List.of(1, 0)) {
      queue.done(List.of("row"), 12_000 * MILLISECOND);
      queue.offer("row", 1);
      millis += 2_000;
      assertThat(queue.due(1)).hasSize(due);
    }
  }
}
