package dev.millrace.views.remembered;

import com.mongodb.MongoExecutionTimeoutException;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.ServerTime;
import dev.millrace.views.query.ViewRules;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;

/**
 * Lets MongoDB run the stages after a grouping on the results of groups. A join among them can cost
 * far more than in the view: after {@code $documents}, MongoDB 8.0 uses no hash join, and so scans
 * a collection without an index for each group. Not thread-safe.
 */
final class LaterStages {
  static final String SLOW_JOIN =
      "MongoDB joins its groups more slowly than it runs the view. Create the indexes that `millrace check` names";

  /** One slow answer can come from a busy server. */
  private static final int TIMEOUTS_OF_SLOW_JOIN = 2;

  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final List<BsonDocument> stages;
  private final boolean hasJoin;
  private final long wholeNanos;

  /** MongoDB's time for the last run on all groups. */
  private long allGroupsNanos;

  private int timeoutsOfAllGroups;

  // A slow join gets another try after a while, or with other indexes.
  private long timedOutAt;
  private List<BsonDocument> indexesAtTimeout = List.of();

  /**
   * @param wholeNanos how long a read of the whole view takes
   */
  LaterStages(List<BsonDocument> stages, long wholeNanos) {
    this.stages = stages;
    this.hasJoin = Bson.mentions(new BsonArray(stages), Set.of("$lookup"));
    this.wholeNanos = wholeNanos;
  }

  /**
   * Passes the query for the rows of these groups to {@code use}. Returns false if a join is too
   * slow for that.
   */
  boolean onSome(TotalQueries queries, Stream<RawBsonDocument> groups, Consumer<Totals.Query> use) {
    Aggregations limited =
        queries.aggregations().limitedTo(queries.rules().limitOfGroupQuery(wholeNanos));
    try {
      use.accept(
          each -> (hasJoin ? queries.through(limited) : queries).onResults(groups, stages, each));
      return true;
    } catch (MongoExecutionTimeoutException e) {
      if (!hasJoin) {
        throw e;
      }
      return false;
    }
  }

  /** As {@link #onSome}, for all groups that can give a row. */
  boolean onAll(TotalQueries queries, Stream<RawBsonDocument> groups, Consumer<Totals.Query> use) {
    if (timeoutsOfAllGroups >= TIMEOUTS_OF_SLOW_JOIN
        && queries.rules().nanoTime() - timedOutAt < RETRY_NANOS
        && indexesAtTimeout.equals(indexes(queries))) {
      return false;
    }
    long before = ServerTime.nanosOfThisThread();
    boolean hasEnded = onSome(queries, groups, use);
    allGroupsNanos = ServerTime.nanosOfThisThread() - before;
    timeoutsOfAllGroups = hasEnded ? 0 : timeoutsOfAllGroups + 1;
    if (!hasEnded) {
      timedOutAt = queries.rules().nanoTime();
      indexesAtTimeout = indexes(queries);
    }
    return hasEnded;
  }

  private static List<BsonDocument> indexes(TotalQueries queries) {
    return queries.view().inputs().stream()
        .filter(it -> !it.collection.isEmpty())
        .map(queries.view()::collectionOf)
        .distinct()
        .flatMap(it -> queries.aggregations().indexesOf(it).stream())
        .toList();
  }

  /**
   * Whether to search for the groups to which changed documents are joined.
   *
   * @param searched how many root documents that search reads
   */
  boolean searchesGroups(ViewRules rules, long groups, long searched) {
    return rules.followsLaterJoins(groups, Bursts.NANOS_PER_SCANNED * searched, allGroupsNanos);
  }
}
