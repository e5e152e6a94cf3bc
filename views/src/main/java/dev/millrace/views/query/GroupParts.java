package dev.millrace.views.query;

import dev.millrace.json.CanonicalKey;
import dev.millrace.views.query.Parts.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Computes the groups that changed documents belong to, have left, or are joined to. The whole view
 * pauses after each round, because without an index every group costs as much as all of them.
 */
public final class GroupParts implements Parts {
  /** MongoDB plans each branch of an $or by itself. */
  public static final int GROUPS_PER_QUERY = 200;

  /** Below this, the noise of a measurement hides whether groups or the whole view cost more. */
  private static final long NOISE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** After groups have cost far more than the whole view, that is read for this many pauses. */
  private static final int PAUSES_WITHOUT_GROUPS = 4;

  private final GroupQueries queries;
  private final KeyReads reads;
  private final ViewRules rules;
  private final LongSupplier wholeNanos;
  private final List<BsonDocument> documents = new ArrayList<>();
  private final List<KeyChanges.Key> joined = new ArrayList<>();
  private @Nullable AffectedRows walk;
  private final Map<String, GroupQueries.Group> groups = new LinkedHashMap<>();
  private final UsualTime rounds = new UsualTime();
  private long openSince = KeyChanges.NONE_OPEN;
  private long roundNanos;
  private long pausedUntil;
  private long readsWholeUntil;

  /**
   * @param wholeNanos how long a read of the whole view takes
   */
  public GroupParts(
      GroupQueries queries, KeyReads reads, ViewRules rules, LongSupplier wholeNanos) {
    this.queries = queries;
    this.reads = reads;
    this.rules = rules;
    this.wholeNanos = wholeNanos;
    this.pausedUntil = rules.nanoTime();
    this.readsWholeUntil = pausedUntil;
  }

  @Override
  public boolean takesKeys() {
    return !isDue() && rules.nanoTime() - pausedUntil >= 0;
  }

  @Override
  public void add(KeyChanges changes) {
    for (KeyChanges.Key key : changes.keys()) {
      if (key.input().link == null) {
        documents.add(key.fields());
      } else {
        joined.add(key);
      }
    }
    openSince = changes.since;
  }

  @Override
  public boolean isDue() {
    return openSince != KeyChanges.NONE_OPEN;
  }

  @Override
  public Answer step(long after) {
    if (roundNanos > wholeNanos.getAsLong() || rules.nanoTime() - readsWholeUntil < 0) {
      // One read of all groups is cheaper.
      throw new AffectedRowsUnknownException("");
    }
    Answer answer;
    long before = ServerTime.nanosOfThisThread();
    try {
      findGroups(after);
      answer = walk != null || groups.isEmpty() ? Answer.NONE : computeSome(after);
    } finally {
      roundNanos += ServerTime.nanosOfThisThread() - before;
    }
    if (walk == null && groups.isEmpty()) {
      clear();
    }
    return answer;
  }

  /** Adds the groups of the changed root documents, and of the next ones that joins lead to. */
  private void findGroups(long after) {
    if (!joined.isEmpty()) {
      walk = new AffectedRows(joined, reads, after, rules);
      joined.clear();
    }
    if (walk != null) {
      documents.addAll(walk.nextDocuments(ViewQueries.MAX_IDS));
      walk = walk.isDone() ? null : walk;
    }
    queries.groupsOf(documents).forEach(it -> groups.put(CanonicalKey.of(it.id()), it));
    documents.clear();
  }

  private Answer computeSome(long after) {
    List<GroupQueries.Group> some = groups.values().stream().limit(GROUPS_PER_QUERY).toList();
    some.forEach(it -> groups.remove(CanonicalKey.of(it.id())));
    return queries.rows(some, after, rules.limitOfGroupQuery(wholeNanos.getAsLong()));
  }

  @Override
  public long openSince() {
    return openSince;
  }

  @Override
  public void clear() {
    documents.clear();
    groups.clear();
    joined.clear();
    walk = null;
    openSince = KeyChanges.NONE_OPEN;
    if (roundNanos > 0) {
      pauseAfter(rounds.count(roundNanos));
    }
    roundNanos = 0;
  }

  private void pauseAfter(long workNanos) {
    long pause = rules.pauseNanos(workNanos);
    if ((workNanos - NOISE_NANOS) / 2 > wholeNanos.getAsLong() && rules.hasBudget()) {
      readsWholeUntil = rules.nanoTime() + PAUSES_WITHOUT_GROUPS * pause;
    } else {
      pausedUntil = rules.nanoTime() + pause;
    }
  }
}
