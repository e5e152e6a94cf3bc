package dev.millrace.views.plan;

import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;

/** Tells why a view that looks like a total or a top list cannot be kept by differences. */
final class ObstaclesToDifferences {
  private ObstaclesToDifferences() {}

  /**
   * Returns a clause that follows "because", with what to write instead. It is empty if no small
   * change of these stages would help.
   */
  static Optional<String> in(List<BsonDocument> stages) {
    int first = DividedStages.firstOfSeveral(stages);
    if (first == stages.size()) {
      return Optional.empty();
    }
    BsonDocument stage = stages.get(first);
    return switch (stage.getFirstKey()) {
      case "$group" -> ofAccumulators("$group", stage.getDocument("$group"));
      case "$bucket" ->
          ofAccumulators(
              "$bucket", stage.getDocument("$bucket").getDocument("output", new BsonDocument()));
      case "$limit", "$skip" -> ofTopList(stages.subList(0, first), stages);
      default -> Optional.empty();
    };
  }

  private static Optional<String> ofAccumulators(String stage, BsonDocument fields) {
    return fields.entrySet().stream()
        .filter(it -> !it.getKey().equals("_id"))
        .map(it -> Bson.operator(it.getValue()))
        .filter(it -> !it.equals("$count") && !DividedStages.Grouping.REVERSIBLE.contains(it))
        .findFirst()
        .map(it -> "its %s uses %s (%s)".formatted(stage, it, replacementOf(it)));
  }

  private static String replacementOf(String accumulator) {
    return switch (accumulator) {
      case "$first", "$last" ->
          "write $max instead, if the documents of a group have the same value";
      case "$push" -> "write $addToSet instead, if the order and repeated values do not matter";
      default -> "differences need $sum, $count, $avg, $min, $max or $addToSet";
    };
  }

  private static Optional<String> ofTopList(List<BsonDocument> before, List<BsonDocument> all) {
    Optional<BsonDocument> sort =
        before.reversed().stream().filter(it -> it.containsKey("$sort")).findFirst();
    if (sort.isEmpty() || all.stream().noneMatch(it -> it.containsKey("$limit"))) {
      return Optional.empty();
    }
    if (before.stream().anyMatch(it -> it.containsKey("$unwind"))) {
      return Optional.of(
          "it has a $unwind before its $limit (move the $unwind after it, if each document gives one row)");
    }
    if (!sort.get().getDocument("$sort").containsKey("_id")) {
      return Optional.of(
          "its $sort lacks _id (end the $sort with _id, so that the $limit has no ties to choose among)");
    }
    if (before.subList(before.lastIndexOf(sort.get()), before.size()).stream()
        .anyMatch(it -> it.containsKey("$match"))) {
      return Optional.of(
          "a $match stands between its $sort and its $limit (move the $sort after it)");
    }
    return DividedStages.TopList.of(all).isEmpty()
        ? Optional.of(
            "it has no $limit of up to 1,000 documents right after its $sort, including those that it skips")
        : Optional.empty();
  }
}
