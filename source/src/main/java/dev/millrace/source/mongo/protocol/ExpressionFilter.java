package dev.millrace.source.mongo.protocol;

import dev.millrace.source.internal.NameExpressions;
import dev.millrace.source.mongo.connection.Atlas;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * The query by which the server leaves out the events of collections that {@link NameExpressions}
 * do not select. Like {@link NameFilter}, it may let more through.
 */
final class ExpressionFilter {
  /** Well below the length at which MongoDB refuses a regular expression. */
  private static final int MAX_CHARACTERS = 8_000;

  /**
   * The syntax that means the same in Java and in MongoDB's PCRE: plain characters, operators,
   * groups without options, escaped punctuation, {@code \d}, {@code \w} and simple classes.
   */
  private static final Pattern PORTABLE =
      Pattern.compile(
          "(?:[\\w\\-.*+?|)^$]|\\((?![?*])|\\{\\d{1,2}(?:,\\d{0,2})?}|\\\\[\\p{Punct}dw]|\\[\\^?(?:\\.|[\\w\\-][\\w.\\-]*)])*+");

  private ExpressionFilter() {}

  /** Returns the query for events of documents; empty if the server should send them all. */
  static BsonDocument of(NameExpressions names, String uri) {
    BsonValue database = new BsonString("$ns.db");
    BsonValue collection = BsonDocument.parse("{$concat: ['$ns.db', '.', '$ns.coll']}");
    // An expression is no documented filter for the database of a Free or Flex cluster (see
    // NameFilter). So on Atlas any prefix may precede the name, as in the filter that Debezium
    // sends.
    String start = Atlas.isNamedIn(uri) ? "" : "^";
    List<BsonDocument> conditions =
        Stream.of(
                matchesAny(database, start, names.databases()),
                matchesAny(collection, start, names.collections()),
                matchesAny(database, "^", names.excludedDatabases()).map(ExpressionFilter::not),
                matchesAny(collection, "^", names.excludedCollections()).map(ExpressionFilter::not))
            .flatMap(Optional::stream)
            .toList();
    return conditions.isEmpty()
        ? new BsonDocument()
        : new BsonDocument("$expr", new BsonDocument("$and", new BsonArray(conditions)));
  }

  private static Optional<BsonDocument> matchesAny(
      BsonValue name, String start, List<Pattern> expressions) {
    String any = expressions.stream().map(Pattern::pattern).collect(Collectors.joining("|"));
    if (any.isEmpty() || any.length() > MAX_CHARACTERS || !PORTABLE.matcher(any).matches()) {
      return Optional.empty();
    }
    BsonValue regex = new BsonRegularExpression(start + "(?:" + any + ")\\z", "i");
    return Optional.of(
        new BsonDocument("$regexMatch", new BsonDocument("input", name).append("regex", regex)));
  }

  private static BsonDocument not(BsonDocument condition) {
    return new BsonDocument("$not", condition);
  }
}
