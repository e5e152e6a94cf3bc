package dev.millrace.views;

import java.util.Random;

/** Draws totals and top lists over the collections of a {@link RandomShop}. */
final class TotalStages {
  private final Random random;

  TotalStages(Random random) {
    this.random = random;
  }

  /** The kinds take turns, so that each seed has them all. */
  String draw(int turn) {
    return oneOf("", "", "{$match: {v: {$gt: 0}}}, ")
        + switch (turn % 6) {
          case 0 -> group("null") + oneOf("", ", {$unset: '_id'}");
          case 1 ->
              group(oneOf("'$w'", "'$k'", "{w: '$w'}", "['$w']", "{w: '$w', j: '$j'}"))
                  + afterGroup();
          case 2 -> "{$unwind: '$k'}, " + group("'$k'") + afterGroup();
          case 3 ->
              join(oneOf("v", "k"), oneOf("_id", "w", "j"))
                  + ", {$unwind: '$m'}, "
                  + oneOf("", "", join("m.v", "w") + ", {$unwind: '$m'}, ")
                  + group("'$m.v'");
          case 4 ->
              oneOf(
                  "{$count: 'n'}",
                  "{$sortByCount: '$w'}",
                  "{$bucket: {groupBy: '$w', boundaries: [0, 2, 3], default: 'other'}}",
                  "{$bucket: {groupBy: '$v', boundaries: [0, 2, 9], output: {w: {$avg: '$w'}}}}");
          default ->
              "{$sort: {%s: -1, _id: 1}}, %s{$limit: 2}"
                  .formatted(
                      oneOf("v", "k"), oneOf("", "{$skip: 1}, ", "{$project: {_id: 0, w: 1}}, "));
        };
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String join(String local, String foreign) {
    return "{$lookup: {from: '%s', localField: '%s', foreignField: '%s', as: 'm'}}"
        .formatted(oneOf("a", "b", "c"), local, foreign);
  }

  private String group(String key) {
    return "{$group: {_id: %s, n: %s, v: {$sum: %s}, mean: {$avg: %s}, %s}}"
        .formatted(
            key,
            oneOf("{$sum: 1}", "{$count: {}}"),
            term(),
            term(),
            oneOf("set: {$addToSet: '$w'}", "low: {$min: '$j'}", "high: {$max: '$t'}"));
  }

  /** Quarters add up without rounding, so the test can compare all digits. */
  private String term() {
    return oneOf("'$v'", "'$k'", "{$divide: ['$w', 4]}", "{$toDecimal: '$w'}");
  }

  private String afterGroup() {
    String top = ", {$sort: {n: -1, _id: 1}}, {$limit: 3}";
    return oneOf(
        "",
        ", " + join("_id", "_id") + ", {$set: {m: {$sum: '$m.v'}}}",
        ", {$match: {n: {$gt: 1}}}, {$project: {_id: 0, v: 1}}",
        top,
        top + ", " + join("n", "_id"),
        ", {$group: {_id: '$n', v: {$max: '$v'}}}");
  }
}
