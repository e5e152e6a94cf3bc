package dev.millrace.views.remembered;

import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.Fields;
import dev.millrace.views.plan.References;
import dev.millrace.views.query.AffectedRowsUnknownException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Makes MongoDB fail on purpose if a term depends on the order of a join's matches. {@link Setback}
 * recognizes that error, and the view is read whole.
 *
 * <p>That order can change without an event. A term that depends on it, as with {@code $first},
 * would then be taken back with another value than it was added with.
 */
final class JoinOrder {
  /** MongoDB's error quotes this text if the stage of {@link #guarded} fails. */
  static final String IS_OPEN = "millrace-open-order";

  static final String REASON =
      "it chooses among the matches of a $lookup by their position. Give that $lookup a pipeline with a $sort";

  private static final Set<String> BY_POSITION =
      Bson.operators("first last firstN lastN arrayElemAt slice indexOfArray limit skip");

  /** Their result does not depend on the order of an array. */
  private static final Set<String> WITHOUT_ORDER = Bson.operators("size sum avg min max");

  private static final Set<String> BINDING = Bson.operators("let map filter reduce");

  private static final Set<String> RESHAPING = Bson.operators("set addFields project unset");

  /** Its text is no constant, which MongoDB would evaluate in advance. */
  private static final BsonDocument FAILS_FOR_SEVERAL =
      BsonDocument.parse(
          "{$cond: [{$gt: [{$size: '$$all'}, 1]}, {$toInt: {$concat: ['%s', {$type: '$$all'}]}}, true]}"
              .formatted(IS_OPEN));

  private JoinOrder() {}

  /**
   * Returns stages that fail if such a join has several matches. Usually it has one.
   *
   * @throws AffectedRowsUnknownException if the join's own pipeline makes a choice that no stage
   *     can test
   */
  static List<BsonDocument> guarded(List<BsonDocument> stages) {
    List<BsonDocument> guarded = new ArrayList<>(stages);
    for (int i = stages.size() - 2; i >= 0; i--) {
      if (stages.get(i).get("$lookup") instanceof BsonDocument join
          && !Bson.mentions(join, Set.of("$sort"))) {
        String as = join.getString("as").getValue();
        List<BsonDocument> own = Bson.stages(join.get("pipeline"));
        boolean choosesItself = chooses(own);
        if (choosesItself) {
          guarded.set(
              i, Bson.of("$lookup", Bson.copy(join).append("pipeline", showingSecondMatch(own))));
        }
        if (choosesItself || isReadByPosition(as, stages.subList(i + 1, stages.size()))) {
          BsonDocument test =
              Bson.of("vars", Bson.of("all", Bson.reference(as))).append("in", FAILS_FOR_SEVERAL);
          guarded.add(i + 1, Bson.of("$match", Bson.of("$expr", Bson.of("$let", test))));
        }
      }
    }
    return guarded;
  }

  /** A position in an array that a joined document has stored is no choice among matches. */
  private static boolean chooses(List<BsonDocument> ofJoin) {
    boolean makesArrays = Bson.mentions(new BsonArray(ofJoin), Set.of("$lookup", "$group"));
    return ofJoin.stream()
        .anyMatch(
            it -> BY_POSITION.contains(it.getFirstKey()) || (makesArrays && isPositional(it)));
  }

  private static boolean isPositional(BsonValue value) {
    return Bson.mentions(value, BY_POSITION) || Bson.mentions(value, Set.of("includeArrayIndex"));
  }

  /** With at most one match, as in a join by a unique field, a {@code $limit} chooses nothing. */
  private static BsonArray showingSecondMatch(List<BsonDocument> ofJoin) {
    int limit = (int) ofJoin.stream().takeWhile(it -> !it.containsKey("$limit")).count();
    List<BsonDocument> others = new ArrayList<>(ofJoin);
    if (limit < ofJoin.size()) {
      others.remove(limit);
    }
    if (chooses(others)
        || !others.stream().skip(limit).allMatch(it -> RESHAPING.contains(it.getFirstKey()))) {
      throw new AffectedRowsUnknownException(REASON);
    }
    BsonArray shown = new BsonArray(ofJoin);
    shown.set(limit, Bson.of("$limit", new BsonInt32(2)));
    return shown;
  }

  /**
   * Whether a later stage chooses by position among a join's matches. This follows their array, and
   * each field that is computed from it, through the stages.
   */
  private static boolean isReadByPosition(String as, List<BsonDocument> later) {
    Fields ordered = Fields.NONE.with(FieldPath.of(as), Fields.ALL);
    for (BsonDocument stage : later) {
      BsonValue body = Bson.body(stage);
      switch (stage.getFirstKey()) {
        case "$unwind" -> {
          BsonValue path = body instanceof BsonDocument it ? it.getString("path") : body;
          if (References.ofExpression(path).overlaps(ordered) && isPositional(body)) {
            return true;
          }
          ordered =
              path.equals(Bson.reference(as)) && stage.equals(later.getFirst())
                  ? Fields.NONE
                  : ordered;
        }
        case "$lookup" -> {
          BsonDocument join = body.asDocument();
          BsonValue local =
              Bson.reference(join.getString("localField", new BsonString("_id")).getValue());
          if (dependsOnOrder(Bson.array(local, join.get("let", BsonNull.VALUE)), ordered)) {
            if (isPositional(join)) {
              return true;
            }
            ordered = ordered.with(FieldPath.of(join.getString("as").getValue()), Fields.ALL);
          }
        }
        default -> {
          if (choosesFrom(body, ordered)) {
            return true;
          }
          ordered = withCopies(stage, ordered);
        }
      }
    }
    return false;
  }

  private static Fields withCopies(BsonDocument stage, Fields ordered) {
    BsonValue body = Bson.body(stage);
    if (stage.containsKey("$match") || !dependsOnOrder(body, ordered)) {
      return ordered;
    }
    if (!RESHAPING.contains(stage.getFirstKey())) {
      return Fields.ALL;
    }
    Fields copies = ordered;
    for (Map.Entry<String, BsonValue> field : body.asDocument().entrySet()) {
      if (dependsOnOrder(field.getValue(), ordered)) {
        copies = copies.with(FieldPath.of(field.getKey()), Fields.ALL);
      }
    }
    return copies;
  }

  private static boolean dependsOnOrder(BsonValue expression, Fields ordered) {
    boolean isReduced =
        WITHOUT_ORDER.contains(Bson.operator(expression)) && Bson.arguments(expression).size() == 1;
    return !isReduced && References.ofExpression(expression).overlaps(ordered);
  }

  private static boolean choosesFrom(BsonValue expression, Fields ordered) {
    if (!References.ofExpression(expression).overlaps(ordered)) {
      return false;
    }
    if (expression instanceof BsonArray array) {
      return array.stream().anyMatch(it -> choosesFrom(it, ordered));
    }
    return expression instanceof BsonDocument document
        && (BY_POSITION.contains(Bson.operator(document))
            // Inside these, a variable can stand for the array.
            || (BINDING.contains(Bson.operator(document)) && isPositional(document))
            || document.values().stream().anyMatch(it -> choosesFrom(it, ordered)));
  }
}
