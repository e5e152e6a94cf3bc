package dev.millrace.views;

import dev.millrace.views.query.UsualTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Divides a fifth of MongoDB's time equally among the views of a pipeline. A view owes the time of
 * its queries, and takes no further changes until its share has repaid that. What one view does not
 * need goes to the others. Not thread-safe.
 *
 * <p>For example, each of twenty busy views earns 10 ms a second. One that needs 15 ms comes round
 * every 1.5 s, however slow the others are.
 */
final class ViewBudget {
  private static final double SHARE_OF_TIME = 0.2;

  /** A view may owe this much, so that a few changes after a quiet time do not wait. */
  private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongSupplier clock;
  private final List<Account> accounts = new ArrayList<>();
  private long repaidAt;

  ViewBudget(LongSupplier clock) {
    this.clock = clock;
    this.repaidAt = clock.getAsLong();
  }

  Account open() {
    accounts.add(new Account());
    return accounts.getLast();
  }

  /** Divides the time since the last call. The smallest debts come first, and leave the rest. */
  private void repay() {
    long now = clock.getAsLong();
    double income = (now - repaidAt) * SHARE_OF_TIME;
    repaidAt = now;
    accounts.sort(Comparator.comparingDouble(it -> it.debtNanos));
    int left = accounts.size();
    for (Account each : accounts) {
      double paid = Math.min(each.debtNanos, income / left--);
      each.debtNanos -= paid;
      income -= paid;
    }
  }

  /** The debt of one view. A round lasts from one handover of its changes to the next. */
  final class Account {

    private final UsualTime rounds = new UsualTime();
    private double debtNanos;
    private long roundNanos;
    private long roundBeganAt = clock.getAsLong();

    private boolean isQuerying;

    /**
     * While another view queries, a costly one has no credit. Otherwise equal views would always
     * begin together, slow each other, and each owe the time of all.
     *
     * @param paysPerChange whether MongoDB reads only what has changed. A long wait then saves
     *     little.
     */
    boolean allowsRound(boolean paysPerChange) {
      if (debtNanos > 0) {
        repay();
      }
      boolean yields = roundNanos > CREDIT_NANOS && accounts.stream().anyMatch(it -> it.isQuerying);
      return debtNanos <= (yields ? 0 : CREDIT_NANOS)
          || (paysPerChange && clock.getAsLong() - roundBeganAt >= LONGEST_WAIT_NANOS);
    }

    /** A view that could not wait is forgiven its debt, so that no long pause follows a burst. */
    void beginRound() {
      rounds.count(roundNanos);
      roundNanos = 0;
      roundBeganAt = clock.getAsLong();
      debtNanos = Math.min(debtNanos, (double) CREDIT_NANOS);

      isQuerying = true;
    }

    void charge(long workNanos) {
      repay();
      debtNanos += Math.min(workNanos, rounds.limitNanos());
      roundNanos += workNanos;
      isQuerying = false;
    }
  }
}
