package dev.millrace.source.mongo.internal.views;

import dev.millrace.source.mongo.internal.views.Parts.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.bson.BsonDocument;

/**
 * Computes the groups that changed documents belong to, or have left. The whole view pauses after
 * each round, because without an index every group costs as much as all of them.
 */
final class GroupParts implements Parts {
  /** MongoDB plans each branch of an $or by itself. */
  private static final int GROUPS_PER_QUERY = 200;

  private final GroupQueries queries;
  private final ViewRules rules;
  private final LongSupplier wholeNanos;
  private final List<BsonDocument> documents = new ArrayList<>();
  private final List<GroupQueries.Group> groups = new ArrayList<>();
  private long openSince = KeyChanges.NONE_OPEN;
  private long roundNanos;
  private long pausedUntil;

  /**
   * @param wholeNanos how long a read of the whole view takes
   */
  GroupParts(GroupQueries queries, ViewRules rules, LongSupplier wholeNanos) {
    this.queries = queries;
    this.rules = rules;
    this.wholeNanos = wholeNanos;
    this.pausedUntil = rules.nanoTime();
  }

  @Override
  public boolean takesKeys() {
    return !isDue() && rules.nanoTime() - pausedUntil >= 0;
  }

  @Override
  public void add(KeyChanges changes) {
    changes.keys.forEach(it -> documents.add(it.fields()));
    openSince = changes.since;
  }

  @Override
  public boolean isDue() {
    return openSince != KeyChanges.NONE_OPEN;
  }

  @Override
  public Answer step(long after) {
    if (roundNanos > wholeNanos.getAsLong()) {
      // So many groups have changed that one read of all is cheaper.
      throw new AffectedRowsUnknownException("");
    }
    Answer answer;
    long began = rules.nanoTime();
    try {
      groups.addAll(queries.groupsOf(documents));
      documents.clear();
      List<GroupQueries.Group> some = groups.subList(0, Math.min(groups.size(), GROUPS_PER_QUERY));
      answer = some.isEmpty() ? Answer.NONE : queries.rows(some, after);
      some.clear();
    } finally {
      roundNanos += queries.workNanos(rules.nanoTime() - began);
    }
    if (groups.isEmpty()) {
      clear();
    }
    return answer;
  }

  @Override
  public long openSince() {
    return openSince;
  }

  @Override
  public void clear() {
    documents.clear();
    groups.clear();
    openSince = KeyChanges.NONE_OPEN;
    pausedUntil = rules.nanoTime() + rules.pauseNanos(roundNanos);
    roundNanos = 0;
  }
}
