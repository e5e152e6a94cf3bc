package dev.millrace.source.mongo;

import dev.millrace.source.mongo.protocol.QueryExpression;
import dev.millrace.source.mongo.protocol.UnsupportedQueryException;
import java.util.function.BiConsumer;
import org.bson.BsonDocument;

/** Checks a filter without a server. */
public final class FilterSyntax {
  private FilterSyntax() {}

  /**
   * Reports the first part of a query that is invalid, or that a change stream cannot evaluate.
   *
   * @param problem receives what was found and what was expected
   */
  public static void check(BsonDocument filter, BiConsumer<String, String> problem) {
    try {
      var _ = new QueryExpression(false, false).of(filter);
    } catch (UnsupportedQueryException e) {
      problem.accept(e.found(), e.expected());
    }
  }
}
