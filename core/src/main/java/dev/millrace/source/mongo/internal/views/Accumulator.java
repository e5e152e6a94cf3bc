package dev.millrace.source.mongo.internal.views;

import java.util.Optional;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * An accumulator of a {@code $group}, taken apart so that MongoDB can compute it for each range,
 * and merge the results.
 *
 * @param ofDocuments makes a partial result from documents
 * @param ofPartials makes one partial result from several
 * @param value the expression that turns a partial result into the accumulator's value
 */
record Accumulator(Phase ofDocuments, Phase ofPartials, BsonValue value) {
  /** An accumulator, and the expression that turns its value into a partial result. */
  record Phase(BsonDocument collect, BsonValue reduce) {}

  /** MongoDB's error quotes this text if {@link #CERTAIN} fails. */
  static final String CANCELS_OUT = "millrace-cancels-out";

  /**
   * A partial sum. Unless it is an int, it also has its largest term, the widest type among its
   * terms, and what its rounding has lost. MongoDB carries each rounding error over to the next
   * term, so a final zero reveals it.
   */
  private static final String SUM =
      """
      {$let: {vars: {terms: %1$s}, in: {$let: {vars: {sum: {$sum: '$$terms'}}, in: {$cond: [
        {$eq: [{$type: '$$sum'}, 'int']},
        {sum: '$$sum', count: %2$s},
        {sum: '$$sum', count: %2$s, width: {$max: [0, {$max: %3$s}]},
         peak: {$max: [{$max: '$$terms'}, {$multiply: [{$min: '$$terms'}, -1]}, {$max: %4$s}]},
         lost: {$cond: [
           {$and: [{$eq: [{$type: '$$sum'}, 'double']}, {$eq: [{$subtract: ['$$sum', '$$sum']}, 0]}]},
           {$sum: {$concatArrays: ['$$terms', [{$multiply: ['$$sum', -1]}, 0.0]]}},
           0]}}]}}}}}
      """;

  private static final String NUMBERS = "{$filter: {input: '@', cond: {$isNumber: '$$this'}}}";
  private static final String TERMS_OF_PARTIALS = "{$concatArrays: ['@.sum', '@.lost']}";
  private static final String WIDTHS =
      "{$map: {input: '$$terms', in: {$indexOfArray: [['int', 'long', 'double', 'decimal'], {$type: '$$this'}]}}}";

  /**
   * The sum, or an error if doubles nearly cancel out. The view's own result then depends on their
   * order in more digits than {@code verify} allows. The error's text is no constant, which MongoDB
   * would evaluate in advance.
   */
  private static final String CERTAIN =
      """
      {$cond: [
        {$and: [{$eq: ['@.width', 2]}, {$gt: [{$divide: ['@.peak', 500]}, {$abs: {$multiply: ['@.sum', 1.0]}}]}]},
        {$toInt: {$concat: ['%s', {$type: '@'}]}},
        '@.sum']}
      """
          .formatted(CANCELS_OUT);

  /** A partial sum can overflow into a wider type although the total does not. */
  private static final String TOTAL =
      """
      {$switch: {default: %s, branches: [
        {case: {$eq: ['@.width', 0]}, then: {$convert: {input: '@.sum', to: 'int', onError: '@.sum'}}},
        {case: {$eq: ['@.width', 1]}, then: {$sum: [
          {$convert: {input: '@.sum', to: 'long', onError: '@.sum'}}, {$toLong: '@.lost'}]}}]}}
      """
          .formatted(CERTAIN);

  private static final String AVERAGE =
      "{$cond: ['@.count', {$divide: [%s, '@.count']}, null]}".formatted(CERTAIN);
  private static final String UNION =
      "{$reduce: {input: '@', initialValue: [], in: {$setUnion: ['$$value', '$$this']}}}";

  /**
   * Returns empty for an accumulator that cannot be merged, such as one that depends on the order.
   *
   * @param field the name for its partial result, for which the expressions here have an at sign
   */
  static Optional<Accumulator> of(BsonValue written, String field) {
    String operator = Bson.operator(written);
    if (operator.isEmpty()) {
      return Optional.empty();
    }
    BsonValue operand = Bson.body(written.asDocument());
    BsonValue partial = Bson.reference(field);
    Phase asWritten = new Phase(written.asDocument(), partial);
    Function<String, Accumulator> mergedBy =
        it -> new Accumulator(asWritten, new Phase(Bson.of(it, partial), partial), partial);
    return Optional.ofNullable(
        switch (operator) {
          case "$min", "$max" -> mergedBy.apply(operator);
          case "$count" -> mergedBy.apply("$sum");
          case "$sum" ->
              operand.isNumber() && operand.asNumber().doubleValue() == 1
                  ? mergedBy.apply("$sum")
                  : summing(operand, field, "'$$REMOVE'", "'$$REMOVE'", TOTAL);
          case "$avg" ->
              summing(operand, field, "{$size: '$$terms'}", "{$sum: '@.count'}", AVERAGE);
          case "$addToSet" ->
              new Accumulator(
                  asWritten, new Phase(Bson.of("$push", partial), parse(UNION, field)), partial);
          default -> null;
        });
  }

  /** Each of {@code ofTerms} and {@code ofPartials} is the expression for the count of terms. */
  private static Accumulator summing(
      BsonValue operand, String field, String ofTerms, String ofPartials, String value) {
    return new Accumulator(
        new Phase(
            Bson.of("$push", operand), parse(SUM.formatted(NUMBERS, ofTerms, WIDTHS, "0"), field)),
        new Phase(
            Bson.of("$push", Bson.reference(field)),
            parse(SUM.formatted(TERMS_OF_PARTIALS, ofPartials, "'@.width'", "'@.peak'"), field)),
        parse(value, field));
  }

  private static BsonDocument parse(String expression, String field) {
    return BsonDocument.parse(expression.replace("@", "$" + field));
  }
}
