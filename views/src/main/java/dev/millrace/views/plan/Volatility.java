package dev.millrace.views.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Finds what lets the result of a stage change although no document does, such as {@code $$NOW}. No
 * event reports such a change. Each stage and operator that is not listed here counts as volatile.
 */
final class Volatility {
  private static final Set<String> STAGES =
      Bson.operators(
          """
          addFields bucket bucketAuto count densify documents facet fill geoNear graphLookup group
          limit lookup match project redact replaceRoot replaceWith set setWindowFields skip sort
          sortByCount unionWith unset unwind
          """);

  private static final Set<String> OPERATORS =
      Bson.operators(
          """
          abs acos acosh add allElementsTrue and anyElementTrue arrayElemAt arrayToObject
          asin asinh atan atan2 atanh avg binarySize bitAnd bitNot bitOr bitXor bottom bottomN
          bsonSize ceil cmp concat concatArrays cond convert cos cosh count dateAdd dateDiff
          dateFromParts dateFromString dateSubtract dateToParts dateToString dateTrunc dayOfMonth
          dayOfWeek dayOfYear degreesToRadians divide eq exp filter first firstN floor getField gt
          gte hour ifNull in indexOfArray indexOfBytes indexOfCP isArray isNumber isoDayOfWeek
          isoWeek isoWeekYear last lastN let ln log log10 lt lte ltrim map max maxN median
          mergeObjects millisecond min minN minute mod month multiply ne not objectToArray or
          percentile pow push radiansToDegrees range reduce regexFind regexFindAll regexMatch
          replaceAll replaceOne reverseArray round rtrim second setDifference setEquals setField
          setIntersection setIsSubset setUnion sin sinh size slice sortArray split sqrt stdDevPop
          stdDevSamp strLenBytes strLenCP strcasecmp substr substrBytes substrCP subtract sum switch
          tan tanh toBool toDate toDecimal toDouble toHashedIndexKey toInt toLong toLower
          toObjectId toString toUUID toUpper top topN trim trunc tsIncrement tsSecond type
          unsetField week year zip
          addToSet covariancePop covarianceSamp denseRank derivative documentNumber expMovingAvg
          integral linearFill locf rank shift
          """);

  private static final Set<String> VARIABLES =
      Set.of("$$ROOT", "$$CURRENT", "$$REMOVE", "$$DESCEND", "$$PRUNE", "$$KEEP");

  private Volatility() {}

  /** Returns the first volatile name. It does not look at the stages inside this one. */
  static Optional<String> in(BsonDocument stage) {
    if (!STAGES.contains(stage.getFirstKey())) {
      return Optional.of(stage.getFirstKey());
    }
    List<String> found = new ArrayList<>();
    Stream.of("$where", "$sampleRate", "$text")
        .filter(it -> Bson.mentions(stage, Set.of(it)))
        .forEach(found::add);
    References.inExpressions(
        stage,
        expression -> {
          collect(expression, found);
          return expression;
        });
    return found.stream().findFirst();
  }

  private static void collect(BsonValue expression, List<String> found) {
    if (expression instanceof BsonString text) {
      // The names of the server's variables begin with a capital letter.
      String name = FieldPath.of(text.getValue()).first();
      if (name.matches("\\$\\$[A-Z].*") && !VARIABLES.contains(name)) {
        found.add(name);
      }
    } else if (expression instanceof BsonArray array) {
      array.forEach(it -> collect(it, found));
    } else if (expression instanceof BsonDocument document
        && !References.CONSTANT.contains(Bson.operator(document))) {
      document.forEach((name, operand) -> {
        if (name.startsWith("$") && !OPERATORS.contains(name)) {
          found.add(name);
        }
        collect(operand, found);
      });
    }
  }
}
