package dev.millrace.views;

import java.util.Random;

/**
 * Draws views over the collections of a {@link RandomShop} that unwind, group, limit or replace its
 * documents. Each sorts wherever two right answers could otherwise differ.
 */
final class ReshapingStages {
  private static final String SORT = "{$sort: {_id: 1}}";

  private final Random random;

  ReshapingStages(Random random) {
    this.random = random;
  }

  /** The kinds take turns, so that each seed has them all. */
  String draw(int turn) {
    String filter = oneOf("", "", "{$match: {v: {$gt: 0}}}, ");
    return filter
        + switch (turn % 6) {
          case 0 -> convertingJoin() + afterJoin();
          case 3 -> oneOf(joinOfFirstMatch(), otherJoin()) + afterJoin();
          case 1 -> groupByDate() + afterGroup();
          case 4 -> groupByFields() + afterGroup();
          case 2 -> unwind() + reshape();
          default -> whole() + oneOf("", ", {$unset: '_id'}");
        };
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String lookup(String local, String foreign, String as) {
    return "{$lookup: {from: '%s', localField: '%s', foreignField: '%s', as: '%s', pipeline: [%s]}}"
        .formatted(oneOf("a", "b", "c"), local, foreign, as, SORT);
  }

  private String lookupBy(String variables, String condition) {
    return "{$lookup: {from: '%s', let: {%s}, as: 'm', pipeline: [{$match: {$expr: %s}}, %s]}}"
        .formatted(oneOf("a", "b", "c"), variables, condition, SORT);
  }

  private String convertingJoin() {
    return oneOf(
        "{$set: {x: {$toObjectId: '$s'}}}, " + lookup("x", "o", "m"),
        lookupBy("x: '$s'", "{$eq: ['$o', {$toObjectId: '$$x'}]}"),
        lookupBy("x: {$toString: '$_id'}", "{$eq: ['$d', '$$x']}"),
        lookupBy("x: '$o'", "{$eq: [{$toObjectId: '$s'}, '$$x']}"));
  }

  private String joinOfFirstMatch() {
    return lookup("k", "_id", "f")
        + ", {$set: {f: {$first: '$f'}}}, "
        + lookup("f.w", oneOf("w", "k"), "m");
  }

  private String otherJoin() {
    return oneOf(
        lookupBy("x: '$v', y: '$w'", "{$and: [{$eq: ['$v', '$$x']}, {$eq: ['$w', '$$y']}]}"),
        lookup("k", "j", "f") + ", " + lookup("f.0.w", oneOf("_id", "w"), "m"),
        lookup("k", "_id", "m"));
  }

  private String afterJoin() {
    return oneOf("", ", {$unwind: '$m'}") + reshape();
  }

  private String unwind() {
    return oneOf(
        "{$unwind: {path: '$k', preserveNullAndEmptyArrays: true, includeArrayIndex: 'i'}}",
        "{$unwind: '$k'}, " + lookup("k", oneOf("_id", "j"), "m"),
        "{$unwind: '$n'}, " + lookup("n.k", oneOf("_id", "j"), "m"),
        "{$unwind: '$k'}, "
            + lookup("k", "_id", "m")
            + ", {$group: {_id: '$_id', m: {$push: '$m.v'}}}",
        lookup("v", "w", "m") + ", {$unwind: '$m'}, {$replaceRoot: {newRoot: '$m'}}");
  }

  private String reshape() {
    return oneOf(
        "",
        ", {$project: {_id: 0, v: 1, of: '$m.v'}}",
        ", {$unset: '_id'}, {$set: {fields: {$size: {$objectToArray: '$$ROOT'}}}}",
        ", {$replaceWith: {_id: '$w', of: '$m.v'}}",
        ", {$replaceRoot: {newRoot: {$mergeObjects: [{w: 9}, '$$ROOT']}}}");
  }

  private String groupByDate() {
    return oneOf(
        group("{$dateToString: {date: '$t', format: '%Y-%m-%d', timezone: 'Europe/Oslo'}}"),
        group("{y: {$year: '$t'}, m: {$month: '$t'}, odd: {$mod: ['$v', 2]}}"),
        "{$project: {v: 1, w: 1, day: {$dateTrunc: {date: '$t', unit: 'day'}}}}, "
            + group("'$day'"));
  }

  private String groupByFields() {
    return oneOf(
        group(oneOf("'$w'", "'$k'", "'$n.k'")),
        group("{v: '$v', w: '$w'}"),
        // No document lacks these two, so no read of the whole view hides a mistake.
        group("{o: '$o', s: '$s'}"),
        oneOf(
            "{$unwind: '$n'}, " + group("'$n.v'"),
            "{$unwind: '$k'}, " + group("'$k'"),
            group("'$k'") + ", {$unwind: '$_id'}"),
        lookup("k", "_id", "m") + ", {$set: {v: {$sum: '$m.v'}}}, " + group("'$w'"));
  }

  private String group(String key) {
    return "{$group: {_id: %s, n: {$sum: 1}, v: {$sum: '$v'}, %s}}"
        .formatted(key, oneOf("set: {$addToSet: '$w'}", "all: {$push: '$_id'}", "w: {$max: '$w'}"));
  }

  private String afterGroup() {
    return oneOf(
        "",
        ", {$match: {n: {$gt: 1}}}, {$sort: {n: -1}}",
        ", {$project: {_id: 0, key: '$_id', v: 1}}",
        ", {$set: {_id: '$n'}}",
        ", " + lookup(oneOf("n", "_id"), "_id", "m") + ", {$unwind: '$m'}");
  }

  private String whole() {
    return oneOf(
        "{$sort: {v: -1, _id: 1}}, {$skip: 1}, {$limit: 3}",
        "{$unionWith: '%s'}, {$project: {v: 1}}".formatted(oneOf("a", "b")),
        "{$setWindowFields: {sortBy: {v: 1}, output: {rank: {$rank: {}}}}}, {$project: {rank: 1}}",
        "{$sortByCount: '$w'}, {$group: {_id: '$count', set: {$addToSet: '$_id'}}}",
        "{$facet: {all: [{$count: 'n'}], top: [%s, {$limit: 2}, {$project: {w: 1}}]}}"
            .formatted(SORT),
        "{$bucket: {groupBy: '$v', boundaries: [0, 2, 9]}}",
        "{$graphLookup: {from: 'b', startWith: '$v', connectFromField: 'w', connectToField: '_id', as: 'g'}}, {$project: {set: '$g._id'}}");
  }
}
