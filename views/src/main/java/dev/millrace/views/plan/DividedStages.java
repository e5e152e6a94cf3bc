package dev.millrace.views.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/** The stages of a view, divided at the first one that needs all documents. */
public sealed interface DividedStages {
  /**
   * A {@code $group}, or a stage that stands for one.
   *
   * @param accumulators by the name of their field
   */
  record Grouping(
      List<BsonDocument> before, BsonValue key, BsonDocument accumulators, List<BsonDocument> after)
      implements DividedStages {
    private static final BsonDocument COUNTING = Bson.of("$sum", Bson.ONE);
    static final Set<String> REVERSIBLE = Bson.operators("sum avg min max addToSet");

    /** Returns empty unless each field has an {@code Accumulator}. */
    static Optional<Grouping> of(List<BsonDocument> stages) {
      int at = firstOfSeveral(stages);
      if (at == stages.size()) {
        return Optional.empty();
      }
      BsonValue body = Bson.body(stages.get(at));
      List<BsonDocument> after = new ArrayList<>(stages.subList(at + 1, stages.size()));
      BsonDocument fields = new BsonDocument();
      switch (stages.get(at).getFirstKey()) {
        case "$group" -> fields.putAll(body.asDocument());
        case "$count" -> {
          fields.append("_id", BsonNull.VALUE).append(body.asString().getValue(), COUNTING);
          after.addFirst(BsonDocument.parse("{$unset: '_id'}"));
        }
        // Where the order of its results matters, StableOrder has added a $sort.
        case "$sortByCount" -> fields.append("_id", body).append("count", COUNTING);
        case "$bucket" -> {
          fields.putAll(body.asDocument().getDocument("output", Bson.of("count", COUNTING)));
          fields.put("_id", keyOfBucket(body.asDocument()));
          after.addFirst(BsonDocument.parse("{$sort: {_id: 1}}"));
        }
        default -> {}
      }
      Optional<BsonValue> key = Optional.ofNullable(fields.remove("_id"));
      fields.replaceAll((name, it) -> Bson.operator(it).equals("$count") ? COUNTING : it);
      return key.filter(
              any -> fields.values().stream().map(Bson::operator).allMatch(REVERSIBLE::contains))
          .map(it -> new Grouping(stages.subList(0, at), it, fields, after));
    }

    private static BsonDocument keyOfBucket(BsonDocument bucket) {
      BsonValue value = bucket.get("groupBy", BsonNull.VALUE);
      List<BsonValue> bounds = bucket.get("boundaries") instanceof BsonArray it ? it : List.of();
      BsonArray branches = new BsonArray();
      for (int i = 1; i < bounds.size(); i++) {
        BsonDocument from = Bson.of("$gte", Bson.array(value, bounds.get(i - 1)));
        BsonDocument to = Bson.of("$lt", Bson.array(value, bounds.get(i)));
        branches.add(
            Bson.of("case", Bson.of("$and", Bson.array(from, to)))
                .append("then", bounds.get(i - 1)));
      }
      BsonDocument choice = Bson.of("branches", branches);
      Optional.ofNullable(bucket.get("default")).ifPresent(it -> choice.put("default", it));
      return Bson.of("$switch", choice);
    }
  }

  /**
   * A {@code $sort} that includes {@code _id}, and a {@code $limit}. Without {@code _id}, a sort of
   * some documents could resolve ties differently than a sort of all.
   *
   * @param before ends with the {@code $sort}
   * @param length how many documents it needs, including those that it skips
   */
  record TopList(List<BsonDocument> before, int length) implements DividedStages {
    private static final int LONGEST = 1_000;
    private static final Set<String> ONE_TO_ONE =
        Bson.operators("set addFields project unset lookup replaceRoot replaceWith");

    static Optional<TopList> of(List<BsonDocument> stages) {
      int first = firstOfSeveral(stages);
      int sort = first - 1;
      while (sort >= 0 && ONE_TO_ONE.contains(stages.get(sort).getFirstKey())) {
        sort--;
      }
      boolean hasOrder =
          sort >= 0
              && stages.get(sort).get("$sort") instanceof BsonDocument it
              && it.containsKey("_id");
      double length = 0;
      for (BsonDocument stage : stages.subList(first, stages.size())) {
        if (!hasOrder || !(stage.get("$limit", stage.get("$skip")) instanceof BsonNumber count)) {
          break;
        }
        length += count.doubleValue();
        if (stage.containsKey("$limit") && length <= LONGEST) {
          return Optional.of(new TopList(stages.subList(0, sort + 1), (int) length));
        }
      }
      return Optional.empty();
    }
  }

  /** The stages that treat each document by itself. */
  List<BsonDocument> before();

  static int firstOfSeveral(List<BsonDocument> stages) {
    return (int)
        stages.stream().takeWhile(it -> Stages.PER_DOCUMENT.contains(it.getFirstKey())).count();
  }
}
