package dev.millrace.source.mongo.internal.views;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Shares a fifth of MongoDB's time among the views of a pipeline. Each query adds to the debt of
 * its view, which takes no further changes until that is repaid. All debts are repaid side by side,
 * so no view waits for the debt of another. Not thread-safe.
 */
final class ViewBudget {
  private static final double SHARE_OF_TIME = 0.2;

  /** A view may owe this much, so that a few changes after a quiet time do not wait. */
  private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * Between these two costs of a round, a view's share is in proportion to its cost. That gives the
   * tables the same age, which makes the oldest as young as it can be. Cheaper views come round
   * more often, and costlier ones cannot take the time of the others.
   */
  private static final long CHEAP_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private static final long COSTLY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** By row, a longer wait saves little, because each changed row must be computed anyway. */
  private static final long MAX_DEBT_BY_ROW_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  private static final long LONGEST_WAIT_BY_ROW_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Views take turns. If one is slow, the next begins its round after this time anyway. */
  private static final long LONGEST_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final LongSupplier clock;
  private final List<Account> accounts = new ArrayList<>();
  private long repaidAt;

  ViewBudget(LongSupplier clock) {
    this.clock = clock;
    this.repaidAt = clock.getAsLong();
  }

  Account open(Way way) {
    accounts.add(new Account(way instanceof Way.ByRow));
    return accounts.getLast();
  }

  /** Divides the time since the last call. What one view does not need is left for the others. */
  private void repay() {
    long now = clock.getAsLong();
    double income = (now - repaidAt) * SHARE_OF_TIME;
    repaidAt = now;
    accounts.sort(Comparator.comparingDouble(it -> it.debtNanos / it.weight()));
    long weights = accounts.stream().mapToLong(Account::weight).sum();
    for (Account each : accounts) {
      double paid = Math.min(each.debtNanos, income * each.weight() / weights);
      each.debtNanos -= paid;
      income -= paid;
      weights -= each.weight();
    }
  }

  /** The debt of one view. A round lasts from one handover of its changes to the next. */
  final class Account {
    private final boolean isByRow;
    private final UsualTime rounds = new UsualTime();
    private double debtNanos;
    private long roundNanos;
    private long roundBeganAt = clock.getAsLong();
    private boolean isInFirstStep;

    private Account(boolean isByRow) {
      this.isByRow = isByRow;
    }

    boolean allowsRound() {
      if (isByRow && nanosSinceRoundBegan() >= LONGEST_WAIT_BY_ROW_NANOS) {
        return true;
      }
      long credit = creditNanos();
      if (debtNanos > credit) {
        repay();
      }
      return debtNanos <= credit;
    }

    /**
     * Tables of the same age become due together. Their queries would slow each other, and each
     * view would owe the time of all. So during the turn of another, a view has credit only if that
     * covers its round.
     */
    private long creditNanos() {
      boolean yields = roundNanos > CREDIT_NANOS && accounts.stream().anyMatch(Account::hasTurn);
      return yields ? 0 : CREDIT_NANOS;
    }

    private boolean hasTurn() {
      return isInFirstStep && nanosSinceRoundBegan() < LONGEST_TURN_NANOS;
    }

    private long nanosSinceRoundBegan() {
      return clock.getAsLong() - roundBeganAt;
    }

    void beginRound() {
      rounds.count(roundNanos);
      roundNanos = 0;
      roundBeganAt = clock.getAsLong();
      isInFirstStep = true;
    }

    void charge(long workNanos) {
      repay();
      debtNanos += Math.min(workNanos, rounds.limitNanos());
      if (isByRow) {
        debtNanos = Math.min(debtNanos, (double) MAX_DEBT_BY_ROW_NANOS);
      }
      roundNanos += workNanos;
      isInFirstStep = false;
    }

    private long weight() {
      return Math.clamp(roundNanos, CHEAP_NANOS, COSTLY_NANOS);
    }
  }
}
