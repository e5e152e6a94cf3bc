package dev.millrace.source.mongo;

import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws documents and queries from so few names and values that they often meet. */
final class RandomQueries {
  private static final String[] ORDERED = {
    "null",
    "null",
    "0",
    "1",
    "1",
    "1.0",
    "-0.0",
    "2.5",
    "NaN",
    "-Infinity",
    "NumberLong(2)",
    "NumberLong('9007199254740993')",
    "9007199254740992.0",
    "NumberDecimal('2.50')",
    "NumberDecimal('NaN')",
    "''",
    "'a'",
    "'a'",
    "'Ab'",
    "'é\\nb'",
    "'$a'",
    "'1'",
    "true",
    "false",
    "{$date: -1}",
    "{$date: 1700000000000}",
    "Timestamp(1, 1)",
    "ObjectId('650000000000000000000001')",
    "ObjectId('f50000000000000000000001')",
    "BinData(0, 'AQ==')",
    "{$symbol: 'a'}",
    "{}",
    "{a: 1}"
  };
  private static final String[] REGEXES = {"/^a/", "/B$/i", "/^b/m", "/^.$/"};

  private final Random random;

  RandomQueries(long seed) {
    this.random = new Random(seed);
  }

  String document(int depth) {
    return Stream.of("a", "b", "0")
        .filter(name -> random.nextInt(5) < (name.equals("0") ? 1 : 4))
        .map(name -> "'%s': %s".formatted(name, stored(depth)))
        .collect(Collectors.joining(", ", "{", "}"));
  }

  private String stored(int depth) {
    return switch (random.nextInt(depth == 0 ? 1 : 3)) {
      case 0 ->
          random.nextInt(12) == 0 ? oneOf("undefined", "/^a/", "MinKey", "MaxKey") : oneOf(ORDERED);
      case 1 -> document(depth - 1);
      default -> list(0, () -> stored(depth - 1));
    };
  }

  String query(int depth) {
    if (depth > 0 && random.nextInt(5) == 0) {
      return "{%s: %s}".formatted(oneOf("$and", "$or", "$nor"), list(1, () -> query(depth - 1)));
    }
    String path =
        oneOf("a", "a", "b", "0", "a.b", "a.a", "b.a.b", "a.0", "a.1", "a.0.b", "b.a.0", "a.1.a.0");
    return "{'%s': %s}".formatted(path, random.nextInt(5) == 0 ? valueOrRegex() : operators(depth));
  }

  private String operators(int depth) {
    return "{" + operator(depth) + (random.nextInt(5) == 0 ? ", " + operator(depth) : "") + "}";
  }

  private String operator(int depth) {
    return switch (random.nextInt(depth == 0 ? 8 : 12)) {
      case 0 -> oneOf("$eq: ", "$ne: ") + value();
      case 1, 2 -> oneOf("$gt: ", "$gte: ", "$lt: ", "$lte: ") + oneOf(ORDERED);
      case 3 -> oneOf("$in: ", "$nin: ", "$all: ") + list(0, this::valueOrRegex);
      case 4 -> "$exists: " + oneOf("true", "false", "1", "0");
      case 5 ->
          "$type: " + oneOf("'number'", "'array'", "'null'", "2", "-1", "6", "['object', 'date']");
      case 6 -> "$size: " + random.nextInt(3);
      case 7 -> "$exists: true, $regex: " + oneOf("'^a'", "'^A', $options: 'i'");
      case 8 -> "$not: " + oneOf(operators(depth - 1), oneOf(REGEXES));
      case 9 -> "$all: " + list(1, () -> "{$elemMatch: %s}".formatted(query(depth - 1)));
      default -> "$elemMatch: " + oneOf(operators(depth - 1), query(depth - 1));
    };
  }

  private String valueOrRegex() {
    return random.nextInt(6) == 0 ? oneOf(REGEXES) : value();
  }

  private String value() {
    return random.nextInt(3) == 0
        ? oneOf("null", "null", "[]", "[1]", "[null]", "[[]]", "MinKey")
        : oneOf(ORDERED);
  }

  private String list(int least, Supplier<String> element) {
    return Stream.generate(element)
        .limit(random.nextInt(least, 4))
        .collect(Collectors.joining(", ", "[", "]"));
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
