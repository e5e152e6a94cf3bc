package dev.millrace.views.remembered;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoExecutionTimeoutException;
import dev.millrace.model.MillraceException;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.views.query.AbandonedTotals;
import dev.millrace.views.query.AffectedRowsUnknownException;
import dev.millrace.views.query.Aggregations;
import java.util.stream.Stream;
import org.bson.BsonMaximumSizeExceededException;
import org.h2.mvstore.MVStoreException;

/**
 * Why a load or a round has not ended, so that the view must be read whole.
 *
 * @param reason continues "…, because", and quotes no value
 */
record Setback(Kind kind, String reason) {
  static final Setback BURST =
      new Setback(Kind.POSTPONED, "its collections are replaced, or change in large bursts");
  static final Setback OTHER_LOADS =
      new Setback(Kind.POSTPONED, "other views are loading their totals");
  static final Setback LOST_HISTORY =
      failure(
          "MongoDB no longer has the former state of its documents. Its parameter minSnapshotHistoryWindowInSeconds sets how long it keeps that");
  static final Setback SLOW_LOADS =
      new Setback(
          Kind.FINAL,
          "loading its totals takes too long for MongoDB's history, or for the rate of its changes");
  static final Setback WRONG_TOTALS =
      new Setback(Kind.FINAL, "the totals that Millrace had computed differed from the view");

  enum Kind {
    /** Nothing is wrong with the view. */
    POSTPONED,
    /** A later attempt may succeed. */
    FAILED,
    /** The view takes another way from now on. */
    FINAL
  }

  /** Ends a load or a round. */
  static final class Signal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Setback setback;

    Signal(Setback setback) {
      super(setback.reason());
      this.setback = setback;
    }
  }

  static Setback failure(String reason) {
    return new Setback(Kind.FAILED, reason);
  }

  /** Throws the exception again if it concerns the whole pipeline, as a lost connection does. */
  static Setback of(RuntimeException e) {
    return switch (e) {
      case Signal it -> it.setback;
      case AffectedRowsUnknownException it -> failure(it.reason());
      case MVStoreException it ->
          failure(
              "Millrace cannot write its groups to %s. Free space there"
                  .formatted(ScratchFile.folder()));
      case BsonMaximumSizeExceededException it ->
          failure("a query for its differences exceeds 16 MB");
      case MongoCommandException it when MongoFailures.isNotAtThatTime(it) -> LOST_HISTORY;
      case MongoCommandException it -> ofRejection(it);
      case MongoExecutionTimeoutException it -> ofRejection(it);
      case MongoException it -> throw e;
      case MillraceException it -> throw e;
      case IllegalStateException it when isOfDriver(it) -> throw e;
      default -> new Setback(Kind.FINAL, AbandonedTotals.reasonOf(e));
    };
  }

  /**
   * MongoDB has rejected a query for the totals. The view itself may still work, so this only fails
   * the attempt. If it does not, the next whole read reports that.
   */
  private static Setback ofRejection(MongoException e) {
    if (e.getCode() != Aggregations.PLAN_KILLED) {
      MongoFailures.throwIfWorthRetrying(e);
    }
    return failure(
        String.valueOf(e.getMessage()).contains(JoinOrder.IS_OPEN)
            ? JoinOrder.REASON
            : "MongoDB cannot compute its differences (code %d)".formatted(e.getCode()));
  }

  /** The driver reports a closed client in this way. */
  private static boolean isOfDriver(IllegalStateException e) {
    return Stream.of(e.getStackTrace())
        .limit(1)
        .anyMatch(it -> it.getClassName().startsWith("com.mongodb."));
  }
}
