package dev.millrace.migrations;

import com.mongodb.client.MongoCollection;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Questions about one field, and the answers that MongoDB has computed. Each document and each
 * element of an array has a unique {@code seq}.
 *
 * @param answers by query, in which {@code %1$s} is the column and {@code %2$s} the table
 */
record Questions(Map<String, List<String>> answers) {
  private static final String COLUMN = "%1$s";

  /**
   * @param kind of all values; empty if they are mixed, so that only their presence has a meaning
   */
  static Questions about(
      Migration.Field field,
      Optional<Kind> kind,
      MongoCollection<BsonDocument> collection,
      Database.Product product) {
    Values values = new Values(field, collection);
    Map<String, List<String>> answers = new LinkedHashMap<>();
    answers.put("SELECT count(%1$s) FROM %2$s", values.numbers("n", "{$count: 'n'}"));
    boolean hasOrder = kind.filter(it -> it != Kind.OBJECT).isPresent();
    answers.put(
        "SELECT seq FROM %2$s WHERE %1$s IS NOT NULL ORDER BY " + (hasOrder ? "%1$s, seq" : "seq"),
        values.numbers("seq", hasOrder ? "{$sort: {v: 1, seq: 1}}" : "{$sort: {seq: 1}}"));
    if (kind.isPresent()) {
      BsonValue wanted = values.after("{$limit: 1}").getFirst().get("v");
      BsonDocument match = new BsonDocument("$match", new BsonDocument("v", wanted));
      answers.put(
          "SELECT seq FROM %2$s WHERE "
              + kind.get().equalsSql(COLUMN, wanted, product)
              + " ORDER BY seq",
          values.numbers("seq", match.toJson(), "{$sort: {seq: 1}}"));
    }
    if (kind.equals(Optional.of(Kind.NUMBER))) {
      answers.put(
          "SELECT sum(%1$s) FROM %2$s", values.numbers("n", "{$group: {_id: 0, n: {$sum: '$v'}}}"));
    }
    return new Questions(answers);
  }

  /** Describes the first question that the target answers differently, or not at all. */
  Optional<String> firstWrong(Database target, String table, String column) {
    for (Map.Entry<String, List<String>> each : answers.entrySet()) {
      String sql = each.getKey().formatted(column, table);
      try {
        List<String> found = target.query(sql).stream().map(Questions::plain).toList();
        if (!found.equals(each.getValue())) {
          return Optional.of("%s gives %.60s, not %.60s".formatted(sql, found, each.getValue()));
        }
      } catch (SQLException e) {
        return Optional.of("%s fails: %s".formatted(sql, e.getMessage()));
      }
    }
    return Optional.empty();
  }

  private static String plain(String number) {
    return number == null ? "NULL" : new BigDecimal(number).stripTrailingZeros().toPlainString();
  }

  /** The field's values as documents with {@code seq} and {@code v}. */
  private record Values(Migration.Field field, MongoCollection<BsonDocument> collection) {
    List<BsonDocument> after(String... stages) {
      List<String> all = new ArrayList<>();
      if (field.place().isChild()) {
        all.addAll(List.of("{$unwind: '$items'}", "{$replaceWith: '$items'}"));
      }
      all.add("{$project: {seq: 1, v: '$%s'}}".formatted(field.name()));
      all.add("{$match: {v: {$ne: null}}}");
      all.addAll(List.of(stages));
      return collection
          .aggregate(all.stream().map(BsonDocument::parse).toList())
          .into(new ArrayList<>());
    }

    List<String> numbers(String name, String... stages) {
      return after(stages).stream()
          .map(it -> plain(Double.toString(it.getNumber(name).doubleValue())))
          .toList();
    }
  }
}
