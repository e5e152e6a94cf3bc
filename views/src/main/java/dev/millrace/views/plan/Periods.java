package dev.millrace.views.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Collects the parts of a group's key that come from one date in one time zone. If they name a
 * single period, such as a day of one year, all dates of a group lie close together.
 */
final class Periods {
  /** The specifier of {@code $dateToString} that corresponds to each operator. */
  private static final Map<String, String> SPECIFIERS =
      Map.of(
          "$year",
          "Y",
          "$month",
          "m",
          "$dayOfMonth",
          "d",
          "$dayOfYear",
          "j",
          "$hour",
          "H",
          "$week",
          "U",
          "$isoWeekYear",
          "G",
          "$isoWeek",
          "V");

  /** The combinations of specifiers that name one period. */
  private static final Map<String, String> UNITS =
      Map.of(
          "YmdH", "hour", "YjH", "hour", "Ymd", "day", "Yj", "day", "YU", "week", "GV", "week",
          "Ym", "month", "Y", "year", "G", "year");

  /** The longest period of each unit, in hours. An ISO year can have 53 weeks. */
  private static final Map<String, Integer> HOURS =
      Map.of(
          "millisecond",
          1,
          "second",
          1,
          "minute",
          1,
          "hour",
          1,
          "day",
          24,
          "week",
          7 * 24,
          "month",
          31 * 24,
          "quarter",
          92 * 24,
          "year",
          371 * 24);

  /** A period grows when the clocks of its time zone are set back. */
  private static final int CLOCK_CHANGE_HOURS = 3;

  private final StringBuilder specifiers = new StringBuilder();
  private final List<Long> truncatedHours = new ArrayList<>();

  /** The arguments of a date operator, by name; empty for any other expression. */
  static Optional<BsonDocument> argumentsOf(BsonValue expression) {
    String operator = Bson.operator(expression);
    if (!(SPECIFIERS.containsKey(operator)
            || Set.of("$dateToString", "$dateTrunc").contains(operator))
        || Bson.arguments(expression).size() != 1) {
      return Optional.empty();
    }
    BsonValue argument = Bson.arguments(expression).getFirst();
    BsonDocument named =
        Bson.isObject(argument) ? argument.asDocument() : Bson.of("date", argument);
    BsonDocument others = Bson.copy(named);
    // With onNull, documents without a date could join the group of a real one.
    return others.remove("date") == null
            || others.containsKey("onNull")
            || !References.ofExpression(others).isNone()
        ? Optional.empty()
        : Optional.of(named);
  }

  /**
   * @param arguments the result of {@link #argumentsOf}
   */
  void add(String operator, BsonDocument arguments) {
    specifiers.append(SPECIFIERS.getOrDefault(operator, ""));
    if (arguments.get("format") instanceof BsonString format) {
      Pattern.compile("%(.)")
          .matcher(format.getValue())
          .results()
          .forEach(it -> specifiers.append(it.group(1).replaceAll("[bB]", "m")));
    }
    if (arguments.get("unit") instanceof BsonString unit
        && HOURS.containsKey(unit.getValue())
        && arguments.get("binSize", Bson.ONE) instanceof BsonNumber size) {
      truncatedHours.add((long) HOURS.getOrDefault(unit.getValue(), 0) * size.intValue());
    }
  }

  /** How far apart two dates of one group can be; empty if any distance is possible. */
  Optional<Duration> longest() {
    Stream<Long> named =
        UNITS.entrySet().stream()
            .filter(it ->
                it.getKey().chars().allMatch(needed -> specifiers.toString().indexOf(needed) >= 0))
            .map(it -> Objects.requireNonNull(HOURS.get(it.getValue())).longValue());
    return Stream.concat(named, truncatedHours.stream())
        .min(Long::compare)
        .map(hours -> Duration.ofHours(hours + CLOCK_CHANGE_HOURS));
  }
}
