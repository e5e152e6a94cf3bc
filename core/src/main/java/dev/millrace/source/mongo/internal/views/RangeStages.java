package dev.millrace.source.mongo.internal.views;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * The stages of a view, divided for {@link Way.ByRanges}. Merging the partial results of two sets
 * of documents gives the partial result of their union.
 *
 * @param partial turn root documents into a partial result
 * @param merge turn the rows of several partial results into one
 * @param finish turn the partial result of all documents into the view's rows
 */
record RangeStages(
    List<BsonDocument> partial, List<BsonDocument> merge, List<BsonDocument> finish) {
  private static final BsonString ID = Bson.reference("_id");
  private static final BsonDocument COUNTING = Bson.of("$sum", Bson.ONE);
  private static final Set<String> ONE_TO_ONE =
      Bson.operators("set addFields project unset lookup replaceRoot replaceWith");
  private static final int LONGEST_LIST = 1_000;

  /**
   * The index of the first stage that needs all documents: a grouping, or the {@code $sort} of a
   * top list. If there is none, it is the number of stages.
   */
  static int division(List<BsonDocument> stages) {
    int first = firstOfSeveral(stages);
    if (listLength(stages).isEmpty()) {
      return first;
    }
    int sort = first - 1;
    while (sort >= 0 && ONE_TO_ONE.contains(stages.get(sort).getFirstKey())) {
      sort--;
    }
    return sort >= 0 && stages.get(sort).containsKey("$sort") ? sort : first;
  }

  private static int firstOfSeveral(List<BsonDocument> stages) {
    return (int)
        stages.stream().takeWhile(it -> Stages.PER_DOCUMENT.contains(it.getFirstKey())).count();
  }

  /** How many sorted documents a top list needs, including those that it skips. */
  private static OptionalInt listLength(List<BsonDocument> stages) {
    double length = 0;
    for (BsonDocument stage : stages.subList(firstOfSeveral(stages), stages.size())) {
      if (!(stage.get("$limit", stage.get("$skip")) instanceof BsonNumber count)) {
        break;
      }
      length += count.doubleValue();
      if (stage.containsKey("$limit") && length <= LONGEST_LIST) {
        return OptionalInt.of((int) length);
      }
    }
    return OptionalInt.empty();
  }

  /**
   * Returns empty if the view's rows do not follow from partial results.
   *
   * @param hasUniqueIds whether each document has an id of its own at the {@link #division}
   */
  static Optional<RangeStages> of(List<BsonDocument> stages, boolean hasUniqueIds) {
    int at = division(stages);
    if (at == stages.size()) {
      return Optional.empty();
    }
    BsonDocument stage = stages.get(at);
    BsonValue body = Bson.body(stage);
    Optional<RangeStages> divided =
        switch (stage.getFirstKey()) {
          case "$group" -> group(body.asDocument());
          case "$count" ->
              group(Bson.of("_id", BsonNull.VALUE).append(body.asString().getValue(), COUNTING))
                  .map(it -> it.then("{$unset: '_id'}"));
          case "$sortByCount" ->
              group(Bson.of("_id", body).append("count", COUNTING))
                  .map(it -> it.then("{$sort: {count: -1}}"));
          case "$bucket" -> bucket(body.asDocument());
          // Among tied documents, the ranges could choose others than the view does.
          case "$sort" ->
              Optional.of(topList(stage, listLength(stages).orElseThrow()))
                  .filter(any -> hasUniqueIds && body.asDocument().containsKey("_id"));
          default -> Optional.empty();
        };
    List<BsonDocument> before =
        stages.stream().limit(at).filter(it -> !it.containsKey("$sort")).toList();
    return divided.map(it -> it.between(before, stages.subList(at + 1, stages.size())));
  }

  private static RangeStages topList(BsonDocument sort, int length) {
    List<BsonDocument> best = List.of(sort, Bson.of("$limit", new BsonInt32(length)));
    return new RangeStages(best, best, List.of());
  }

  private static Optional<RangeStages> group(BsonDocument body) {
    BsonDocument fields = Bson.copy(body);
    return Optional.ofNullable(fields.remove("_id"))
        .flatMap(key -> grouping(fields, it -> Bson.of("$group", it.append("_id", key))));
  }

  private static Optional<RangeStages> bucket(BsonDocument body) {
    return grouping(
            body.getDocument("output", Bson.of("count", COUNTING)),
            it -> Bson.of("$bucket", Bson.copy(body).append("output", it)))
        .map(it -> it.then("{$sort: {_id: 1}}"));
  }

  /**
   * @param stageWith returns the view's grouping stage with other accumulators
   */
  private static Optional<RangeStages> grouping(
      BsonDocument fields, UnaryOperator<BsonDocument> stageWith) {
    Map<String, Accumulator> all = new LinkedHashMap<>();
    BsonDocument row = Bson.of("_id", ID);
    for (Map.Entry<String, BsonValue> field : fields.entrySet()) {
      String name = "a" + all.size();
      Optional<Accumulator> accumulator = Accumulator.of(field.getValue(), name);
      if (accumulator.isEmpty()) {
        return Optional.empty();
      }
      all.put(name, accumulator.get());
      row.put(field.getKey(), accumulator.get().value());
    }
    return Optional.of(
        new RangeStages(
            stagesOf(all, Accumulator::ofDocuments, stageWith),
            stagesOf(all, Accumulator::ofPartials, it -> Bson.of("$group", it.append("_id", ID))),
            List.of(Bson.of("$replaceWith", row))));
  }

  private static List<BsonDocument> stagesOf(
      Map<String, Accumulator> all,
      Function<Accumulator, Accumulator.Phase> phase,
      UnaryOperator<BsonDocument> stageWith) {
    BsonDocument collected = new BsonDocument();
    BsonDocument reduced = Bson.of("_id", ID);
    all.forEach((name, it) -> {
      collected.put(name, phase.apply(it).collect());
      reduced.put(name, phase.apply(it).reduce());
    });
    return List.of(stageWith.apply(collected), Bson.of("$replaceWith", reduced));
  }

  /** Whether the view is a top list that MongoDB reads from one end of the index of ids. */
  boolean listsByIdAlone() {
    return partial.getFirst().get("$sort") instanceof BsonDocument order
        && order.keySet().equals(Set.of("_id"));
  }

  private RangeStages then(String stage) {
    return between(List.of(), List.of(BsonDocument.parse(stage)));
  }

  private RangeStages between(List<BsonDocument> before, List<BsonDocument> after) {
    return new RangeStages(
        Stream.concat(before.stream(), partial.stream()).toList(),
        merge,
        Stream.concat(finish.stream(), after.stream()).toList());
  }
}
