package dev.millrace.source.mongo.internal.views;

import dev.millrace.source.mongo.internal.views.Parts.Answer;

/**
 * Paces a view that is read by ranges. Any row can depend on any range, so a round replaces all
 * remembered rows itself, and answers with no parts.
 */
final class RangeParts implements Parts {
  private final RememberedView rows;
  private final ViewRules rules;
  private final UsualTime rounds = new UsualTime();
  private KeyChanges open = new KeyChanges();
  private long pausedUntil;

  RangeParts(RememberedView rows, ViewRules rules) {
    this.rows = rows;
    this.rules = rules;
    this.pausedUntil = rules.nanoTime();
  }

  @Override
  public boolean takesKeys() {
    return !isDue() && rules.nanoTime() - pausedUntil >= 0;
  }

  @Override
  public boolean needsEveryChange() {
    return true;
  }

  @Override
  public void add(KeyChanges changes) {
    open = changes;
  }

  @Override
  public boolean isDue() {
    return !open.isEmpty();
  }

  @Override
  public Answer step(long after) {
    long before = ServerTime.nanosOfThisThread();
    rows.updateRanges(open);
    pausedUntil =
        rules.nanoTime() + rules.pauseNanos(rounds.count(ServerTime.nanosOfThisThread() - before));
    clear();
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
