package dev.millrace.views.remembered;

import dev.millrace.views.query.AffectedRowsUnknownException;
import dev.millrace.views.query.KeyChanges;
import dev.millrace.views.query.Parts;
import dev.millrace.views.query.Parts.Answer;
import dev.millrace.views.query.ServerTime;
import dev.millrace.views.query.UsualTime;
import dev.millrace.views.query.ViewRules;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Paces a view that is kept by {@link Differences}. A round replaces the remembered rows itself,
 * and answers with no parts.
 */
public final class DifferenceParts implements Parts {
  /** How often a load asks for its turn, or for the end of a burst. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** If the events go on for longer after a burst, they are the view's usual changes. */
  private static final long REST_OF_BURST_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** After so long without an event, a load probably delays no change. */
  private static final Duration QUIET_BEFORE_LOAD = Duration.ofSeconds(5);

  private final RememberedView rows;
  private final Differences differences;
  private final ViewRules rules;
  private final UsualTime rounds = new UsualTime();
  private KeyChanges open = new KeyChanges();
  private long openedAt;
  private long pausedUntil;
  private long retryAt;

  public DifferenceParts(RememberedView rows, ViewRules rules) {
    this.rows = rows;
    this.rules = rules;
    this.differences = rows.differences().orElseThrow();
    this.pausedUntil = rules.nanoTime();
    this.retryAt = pausedUntil;
  }

  @Override
  public boolean takesKeys() {
    return open.isEmpty() && rules.nanoTime() - pausedUntil >= 0;
  }

  @Override
  public boolean needsEveryChange() {
    return true;
  }

  @Override
  public void add(KeyChanges changes) {
    open = changes;
    openedAt = rules.nanoTime();
  }

  @Override
  public boolean isDue() {
    return rules.nanoTime() - retryAt >= 0
        && (!open.isEmpty()
            || (differences.wantsLoadInAdvance()
                && rows.wasReadLongerAgoThan(QUIET_BEFORE_LOAD)
                && differences.bursts().isQuietFor(QUIET_BEFORE_LOAD)));
  }

  @Override
  public Answer step(long after) {
    if (open.isEmpty()) {
      rows.loadInAdvance();
      return differences.awaitsTurn() ? retryingLater() : Answer.NONE;
    }
    if (differences.isLoadDueAfterBurst()) {
      if (mayReadWhole()) {
        throw new AffectedRowsUnknownException("");
      }
      if (rules.nanoTime() - openedAt < REST_OF_BURST_NANOS) {
        return retryingLater();
      }
    }
    long before = ServerTime.nanosOfThisThread();
    try {
      rows.applyDifferences(open);
    } catch (AffectedRowsUnknownException e) {
      // The changes take what comes first: the turn of their load, or the next whole read.
      if (differences.awaitsTurn() && !mayReadWhole()) {
        return retryingLater();
      }
      throw e;
    }
    // The reads of changed documents do not count, because a pause would only postpone them.
    long work =
        ServerTime.nanosOfThisThread() - before - Bursts.NANOS_PER_CHANGE * open.keys().size();
    pausedUntil = rules.nanoTime() + rules.pauseNanos(rounds.count(Math.max(0, work)));
    clear();
    return Answer.NONE;
  }

  private boolean mayReadWhole() {
    return rows.hasPausedFor(rules.shortestPause()) || endsPause();
  }

  @Override
  public boolean endsPause() {
    return differences.bursts().hasJustEnded();
  }

  private Answer retryingLater() {
    retryAt = rules.nanoTime() + RETRY_NANOS;
    return Answer.NONE;
  }

  @Override
  public long openSince() {
    return open.since;
  }

  @Override
  public void clear() {
    open = new KeyChanges();
  }
}
