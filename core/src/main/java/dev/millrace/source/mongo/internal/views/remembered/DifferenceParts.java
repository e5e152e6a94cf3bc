package dev.millrace.source.mongo.internal.views.remembered;

import dev.millrace.source.mongo.internal.views.query.KeyChanges;
import dev.millrace.source.mongo.internal.views.query.Parts;
import dev.millrace.source.mongo.internal.views.query.Parts.Answer;
import dev.millrace.source.mongo.internal.views.query.ServerTime;
import dev.millrace.source.mongo.internal.views.query.UsualTime;
import dev.millrace.source.mongo.internal.views.query.ViewRules;

/**
 * Paces a view that is kept by {@link Differences}. A round replaces the remembered rows itself,
 * and answers with no parts.
 */
public final class DifferenceParts implements Parts {
  /**
   * The estimated time for reading one changed document. It does not count towards the pause,
   * because a pause would only postpone that read.
   */
  private static final long NANOS_PER_DOCUMENT = 50_000;

  private final RememberedView rows;
  private final ViewRules rules;
  private final UsualTime rounds = new UsualTime();
  private KeyChanges open = new KeyChanges();
  private long pausedUntil;

  public DifferenceParts(RememberedView rows, ViewRules rules) {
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
    rows.applyDifferences(open);
    long work = ServerTime.nanosOfThisThread() - before - NANOS_PER_DOCUMENT * open.keys.size();
    pausedUntil = rules.nanoTime() + rules.pauseNanos(rounds.count(Math.max(0, work)));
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
