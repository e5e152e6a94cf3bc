package dev.millrace.targets.iceberg.settings;

import dev.millrace.settings.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of one table that only Iceberg has.
 *
 * @param numbers Iceberg's types for columns of numbers, by the paths of their fields
 */
public record TableLayout(List<Partition> partitionBy, Map<String, String> numbers) {
  static final TableLayout DEFAULT = new TableLayout(List.of(), Map.of());

  private static final Pattern PARTITION =
      Pattern.compile(
          "(?iU)(\\w+)|(year|month|day|hour)\\((\\w+)\\)|(bucket|truncate)\\(([1-9][0-9]{0,8}),(\\w+)\\)");
  private static final Pattern NUMBER =
      Pattern.compile("long|double|decimal\\(([1-9]|[12]\\d|3[0-8]),(\\d\\d?)\\)");

  /**
   * One field of a partition spec.
   *
   * @param transform as Iceberg's specification writes it, such as {@code bucket[16]}
   */
  public record Partition(String transform, String column) {}

  static Map<String, TableLayout> allIn(Settings section) {
    Map<String, TableLayout> layouts = new HashMap<>();
    section.keys().forEach(name -> layouts.put(name, in(section.section(name))));
    return layouts;
  }

  private static TableLayout in(Settings section) {
    List<Partition> partitions =
        section.list(
            "partition_by",
            false,
            TableLayout::partition,
            "a list such as [country, day(created), \"bucket(16, id)\"]; the other functions are year, month, hour and truncate");
    Map<String, String> numbers = new TreeMap<>();
    Settings types = section.section("numbers");
    for (String field : types.keys()) {
      types
          .value(
              field,
              TableLayout::numberType,
              "long, double or, in quotes, decimal(precision, scale) with up to 38 digits")
          .ifPresent(type -> numbers.put(field, type));
    }
    section.finish();
    return new TableLayout(partitions, numbers);
  }

  public static Optional<Partition> partition(String text) {
    Matcher match = PARTITION.matcher(text.strip().replaceAll(" *([(),]) *", "$1"));
    if (!match.matches()) {
      return Optional.empty();
    }
    if (match.group(1) != null) {
      return Optional.of(new Partition("identity", match.group(1)));
    }
    return Optional.of(
        match.group(2) != null
            ? new Partition(match.group(2).toLowerCase(Locale.ROOT), match.group(3))
            : new Partition(
                match.group(4).toLowerCase(Locale.ROOT) + "[" + match.group(5) + "]",
                match.group(6)));
  }

  public static Optional<String> numberType(String text) {
    Matcher match = NUMBER.matcher(text.replace(" ", "").toLowerCase(Locale.ROOT));
    return match.matches()
            && (match.group(1) == null
                || Integer.parseInt(match.group(2)) <= Integer.parseInt(match.group(1)))
        ? Optional.of(match.group())
        : Optional.empty();
  }
}
