package dev.millrace.source.mongo.internal.views.remembered;

import dev.millrace.source.mongo.internal.views.plan.Bson;
import dev.millrace.source.mongo.internal.views.query.AffectedRowsUnknownException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/**
 * The order of a join's matches can change without an event. A term that depends on it, as with
 * {@code $first}, would then be taken back with another value than it was added with.
 */
final class JoinOrder {
  /** MongoDB's error quotes this text if the stage of {@link #guarded} fails. */
  static final String IS_OPEN = "millrace-open-order";

  static final String REASON =
      "it chooses among the matches of a $lookup by their position. Give that $lookup a pipeline with a $sort";

  private static final Set<String> BY_POSITION =
      Set.of(
          "$first",
          "$last",
          "$firstN",
          "$lastN",
          "$arrayElemAt",
          "$slice",
          "$indexOfArray",
          "$limit",
          "$skip",
          "includeArrayIndex");

  /** Its text is no constant, which MongoDB would evaluate in advance. */
  private static final BsonDocument FAILS_FOR_SEVERAL =
      BsonDocument.parse(
          "{$cond: [{$gt: [{$size: '$$all'}, 1]}, {$toInt: {$concat: ['%s', {$type: '$$all'}]}}, true]}"
              .formatted(IS_OPEN));

  private JoinOrder() {}

  /**
   * Returns stages that fail if such a join has several matches. Usually it has one.
   *
   * @throws AffectedRowsUnknownException if the join's own pipeline makes the choice
   */
  static List<BsonDocument> guarded(List<BsonDocument> stages) {
    List<BsonDocument> guarded = new ArrayList<>(stages);
    for (int i = stages.size() - 2; i >= 0; i--) {
      if (stages.get(i).get("$lookup") instanceof BsonDocument join
          && !Bson.mentions(join, Set.of("$sort"))) {
        if (Bson.mentions(join.get("pipeline", BsonNull.VALUE), BY_POSITION)) {
          throw new AffectedRowsUnknownException(REASON);
        }
        BsonValue all = Bson.reference(join.getString("as").getValue());
        if (!unwinds(stages.get(i + 1), all)
            && Bson.mentions(new BsonArray(stages.subList(i + 1, stages.size())), BY_POSITION)) {
          BsonDocument test = Bson.of("vars", Bson.of("all", all)).append("in", FAILS_FOR_SEVERAL);
          guarded.add(i + 1, Bson.of("$match", Bson.of("$expr", Bson.of("$let", test))));
        }
      }
    }
    return guarded;
  }

  private static boolean unwinds(BsonDocument stage, BsonValue array) {
    return stage.get("$unwind") instanceof BsonDocument options
        ? array.equals(options.get("path")) && !options.containsKey("includeArrayIndex")
        : array.equals(stage.get("$unwind"));
  }
}
