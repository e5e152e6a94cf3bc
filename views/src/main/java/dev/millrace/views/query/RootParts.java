package dev.millrace.views.query;

import dev.millrace.views.plan.View;
import dev.millrace.views.query.Parts.Answer;
import java.util.List;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Computes the rows of a view again after documents have changed. This class follows the keys of
 * those documents back to the affected root documents, and queries their parts.
 *
 * <p>Two {@link ThrottledQueue}s, queues that enforce a pause before an item is repeated, limit the
 * load on MongoDB. {@code keys} delays a key whose documents change often, because it can affect
 * thousands of rows. {@code roots} delays a root document, because many different keys can affect
 * the same costly row.
 */
public final class RootParts implements Parts {
  private final View view;
  private final ViewQueries queries;
  private final KeyReads reads;
  private final ViewRules rules;
  private final ThrottledQueue<KeyChanges.Key> keys;
  private final ThrottledQueue<BsonValue> roots;
  private @Nullable Round round;

  /** How long MongoDB has worked for the current round. It decides how long its keys pause. */
  private long roundNanos;

  /**
   * The work for one set of keys, which can take several calls of {@code step}.
   *
   * @param keys the keys that were waiting and not paused when the round began
   * @param since the cluster time of their oldest change event
   * @param walk finds the root documents that they affect
   */
  private record Round(List<KeyChanges.Key> keys, long since, AffectedRows walk) {}

  public RootParts(View view, ViewQueries queries, KeyReads reads, ViewRules rules) {
    this.view = view;
    this.queries = queries;
    this.reads = reads;
    this.rules = rules;
    this.keys = new ThrottledQueue<>(rules);
    this.roots = new ThrottledQueue<>(rules);
  }

  /**
   * Whether {@code add} may be called. A round takes no further keys, so that it ends even under
   * constant writes.
   */
  @Override
  public boolean takesKeys() {
    return round == null;
  }

  @Override
  public void add(KeyChanges changes) {
    changes.keys().forEach(it -> keys.offer(it, changes.since));
  }

  /** Whether {@code step} has work: an unfinished round, or a key or root whose pause is over. */
  @Override
  public boolean isDue() {
    return round != null || !keys.due(1).isEmpty() || !roots.due(1).isEmpty();
  }

  /**
   * Finds the next batch of affected root documents, and returns the rows of those that are not
   * paused.
   *
   * @param after the cluster time at or after which to read
   */
  @Override
  public Answer step(long after) {
    Round it = round != null ? round : begin(after);
    round = it;
    long began = rules.nanoTime();
    int room = ViewQueries.MAX_IDS - roots.due(ViewQueries.MAX_IDS).size();
    it.walk().next(room).forEach(id -> roots.offer(id, it.since()));
    roundNanos += queries.workNanos(rules.nanoTime() - began);
    Answer answer = computeDueRoots(after);
    if (it.walk().isDone() && roots.due(1).isEmpty()) {
      keys.done(it.keys(), roundNanos);
      round = null;
    }
    return answer;
  }

  private Round begin(long after) {
    List<KeyChanges.Key> due = keys.due(Integer.MAX_VALUE);
    roundNanos = 0;
    return new Round(due, keys.since(due), new AffectedRows(due, reads, after, rules));
  }

  private Answer computeDueRoots(long after) {
    List<BsonValue> ids = roots.due(ViewQueries.MAX_IDS);
    if (ids.isEmpty()) {
      return Answer.NONE;
    }
    long began = rules.nanoTime();
    Answer answer = queries.rows(view, ids, after, false);
    long work = queries.workNanos(rules.nanoTime() - began);
    // The answer may cover only the first ids. The remaining ids stay in the queue.
    roots.done(ids.subList(0, answer.parts().size()), work);
    roundNanos += work;
    return answer;
  }

  /** The time of the oldest event whose affected rows are not all computed. */
  @Override
  public long openSince() {
    return KeyChanges.earlier(keys.openSince(), roots.openSince());
  }

  @Override
  public void clear() {
    keys.clear();
    roots.clear();
    round = null;
  }
}
