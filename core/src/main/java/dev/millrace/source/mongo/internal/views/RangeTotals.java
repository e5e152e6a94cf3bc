package dev.millrace.source.mongo.internal.views;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonMaximumSizeExceededException;
import org.bson.BsonNull;
import org.bson.BsonValue;

/**
 * Computes a view from the partial results of its {@link Ranges}, as long as that is possible and
 * cheaper than one run of the view. Not thread-safe.
 */
final class RangeTotals {
  /** Partial results may grow to twice this size, and still fit into a command of 16 MB. */
  private static final long MOST_BYTES = 4 << 20;

  private static final long LEAST_BYTES = 256 << 10;

  /** With larger partial results, merging them costs about as much as reading the documents. */
  private static final long BYTES_PER_DOCUMENT = 8;

  private static final int COARSENING = 4;
  private static final int SPARE_RANGES = 256;
  private static final int MOST_SKIPPED_LOADS = 255;

  /** MongoDB reads no document this fast, so an index has answered a view that takes less. */
  private static final long INDEXED_NANOS_PER_DOCUMENT = 20;

  private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final View view;
  private final Way.ByRanges way;
  private final Aggregations aggregations;
  private final RangeQueries queries;
  private final ViewRules rules;
  private State state = new Absent("");

  /** After repeated failures, ever more whole reads leave out the costly load of the ranges. */
  private int loadsToSkip;

  private int skipsAfterNextFailure;

  private sealed interface State {}

  private record Absent(String reason) implements State {}

  /**
   * Beyond {@code maxRanges} or {@code maxBytes}, the collection is divided from scratch. That also
   * removes the ranges that have become empty.
   *
   * @param at the cluster time of the load
   * @param rangeNanos what it costs to compute one range
   * @param shareNanos what the documents of one range add to a run of the view
   */
  private record Loaded(
      Ranges ranges, long at, long rangeNanos, long shareNanos, int maxRanges, long maxBytes)
      implements State {}

  RangeTotals(View view, Way.ByRanges way, Aggregations aggregations, ViewRules rules) {
    this.view = view;
    this.way = way;
    this.aggregations = aggregations;
    this.rules = rules;
    this.queries = new RangeQueries(view, way.stages(), aggregations, rules);
  }

  /**
   * Computes all ranges, unless they do not suit the view.
   *
   * @param at the exact cluster time of a whole read; 0 if it had none
   * @param wholeNanos how long that read took
   */
  void load(long at, long wholeNanos, LongSupplier countDocuments) {
    // The events that the whole read covers will not arrive here, so older ranges must not stay.
    state = state instanceof Absent ? state : new Absent("");
    if (loadsToSkip > 0) {
      loadsToSkip--;
    } else if (at == ClusterTime.NONE) {
      state = new Absent("MongoDB cannot read all its documents at one time");
    } else {
      attempt(() -> {
        long documents = countDocuments.getAsLong();
        boolean isIndexed =
            way.stages().listsByIdAlone()
                || wholeNanos < Math.min(QUICK_NANOS, documents * INDEXED_NANOS_PER_DOCUMENT);
        state = isIndexed ? new Absent("") : loaded(at, wholeNanos, documents);
      });
    }
  }

  /** Larger ranges repeat fewer groups, so it enlarges them until their partial results fit. */
  private Loaded loaded(long at, long wholeNanos, long documents) {
    long maxBytes = Math.clamp(documents * BYTES_PER_DOCUMENT, LEAST_BYTES, MOST_BYTES);
    long size = rules.documentsPerRange(documents);
    List<BsonValue> bounds = queries.bounds(new BsonDocument(), size, at);
    do {
      long began = System.nanoTime();
      Ranges ranges = new Ranges(bounds, size, queries, rules);
      if (ranges.compute(Integer.MAX_VALUE, at, maxBytes)) {
        // The first change then finds the merges done.
        ranges.merged();
        long rangeNanos = (System.nanoTime() - began) / ranges.count();
        // All ranges usually cost over two runs. A slow first run must not make them look cheaper.
        long shareNanos = Math.min(wholeNanos / ranges.count(), rangeNanos / 2);
        return new Loaded(
            ranges, at, rangeNanos, shareNanos, 2 * ranges.count() + SPARE_RANGES, 2 * maxBytes);
      }
      size *= COARSENING;
      bounds =
          IntStream.range(0, bounds.size())
              .filter(i -> (i + 1) % COARSENING == 0)
              .mapToObj(bounds::get)
              .toList();
    } while (bounds.size() >= COARSENING);
    // Finding this out has cost several runs of the view, and groups seldom become fewer.
    skipsAfterNextFailure = MOST_SKIPPED_LOADS;
    throw new AffectedRowsUnknownException(
        "it has too many groups, or too large rows, to be read by ranges");
  }

  /**
   * Computes the view's results as of the last of these changes.
   *
   * @param changes all since the last call or load, with no part of a transaction missing
   * @throws AffectedRowsUnknownException if the view must be read whole
   */
  void results(KeyChanges changes, Consumer<RawValue> each) {
    if (state instanceof Loaded loaded) {
      attempt(() -> update(loaded, changes, each));
    }
    if (state instanceof Absent(String reason)) {
      throw new AffectedRowsUnknownException(reason);
    }
  }

  private void update(Loaded loaded, KeyChanges changes, Consumer<RawValue> each) {
    Ranges ranges = loaded.ranges();
    int changed = markOutdated(loaded, changes);
    int affordable =
        rules.affordableRanges(loaded.shareNanos() * ranges.count(), loaded.rangeNanos());
    // While writes hit more ranges than are affordable, computing some of them would gain nothing.
    boolean catchesUp = ranges.outdatedCount() <= affordable || changed <= affordable / 2;
    if (ranges.count() > loaded.maxRanges()
        || (catchesUp && !ranges.compute(affordable, changes.until, loaded.maxBytes()))) {
      throw new AffectedRowsUnknownException("");
    }
    if (rules.mayMerge(ranges.outdatedCount())) {
      queries.finish(ranges.merged(), changes.until, each);
    } else {
      queries.whole(changes.until, each);
    }
    skipsAfterNextFailure = Math.max(0, skipsAfterNextFailure - 1);
  }

  /** Returns how many ranges the changes affect. */
  private int markOutdated(Loaded loaded, KeyChanges changes) {
    Set<BsonValue> affected = new HashSet<>();
    ChangedRoots roots =
        new ChangedRoots(
            view,
            aggregations,
            rules,
            changes.until,
            id -> affected.add(loaded.ranges().noteChange(id)));
    long before = ClusterTime.later(loaded.at(), ClusterTime.before(changes.since));
    for (Input input : way.inputs()) {
      List<BsonValue> ids =
          changes.keys.stream()
              .filter(it -> it.input() == input)
              .map(it -> it.fields().get("_id", BsonNull.VALUE))
              .toList();
      roots.follow(input, ids, before);
    }
    return affected.size();
  }

  /**
   * Gives up the ranges if the work fails. Only a whole read shows whether the view itself fails.
   */
  private void attempt(Runnable work) {
    try {
      work.run();
    } catch (AffectedRowsUnknownException e) {
      giveUp(e.reason());
    } catch (BsonMaximumSizeExceededException e) {
      giveUp("a query for its ranges exceeds 16 MB");
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      boolean isTooOld = e instanceof MongoCommandException it && MongoFailures.isNotAtThatTime(it);
      if (!isTooOld && e.getCode() != Aggregations.PLAN_KILLED) {
        MongoFailures.throwIfWorthRetrying(e);
      }
      giveUp(
          String.valueOf(e.getMessage()).contains(Accumulator.CANCELS_OUT)
              ? "the doubles in one of its sums nearly cancel out, so that their order matters. Decimals avoid that"
              : "MongoDB cannot compute it by ranges (code %d)".formatted(e.getCode()));
    }
  }

  private void giveUp(String reason) {
    state = new Absent(reason);
    loadsToSkip = skipsAfterNextFailure;
    skipsAfterNextFailure = Math.min(2 * skipsAfterNextFailure + 1, MOST_SKIPPED_LOADS);
  }
}
