package dev.millrace.targets.postgres.types;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the texts that the server could misread, for a type whose text Millrace passes on
 * unchanged. Such a text does not fit, because the document does not say what it means. A text fits
 * if other settings could only make a server reject it.
 */
sealed interface StyledText {
  /** All servers read the type's texts alike. */
  StyledText NONE = new Composite(List.of());

  boolean mayBeMisread(String text);

  /** Checks each field by its own type, so that a phone number does not count as a date. */
  record Composite(List<StyledText> fields) implements StyledText {
    /** Matches the parenthesis or comma before a field, and the field. */
    private static final Pattern FIELD =
        Pattern.compile("(?s)[(,]((?:\"(?:[^\"\\\\]++|\\\\.)*+\"|\\\\.|[^,)\"\\\\]++)*+)");

    private static final Pattern QUOTING = Pattern.compile("(?s)\\\\(.)|\"(\")?");

    @Override
    public boolean mayBeMisread(String text) {
      Matcher next = FIELD.matcher(text);
      for (StyledText field : fields) {
        if (next.find() && field.mayBeMisread(QUOTING.matcher(next.group(1)).replaceAll("$1$2"))) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * Any other type.
   *
   * @param types the names of the type, and of all types that its values consist of
   */
  record Whole(Set<String> types, ServerStyle server) implements StyledText {
    private static final Set<String> TIME_TYPES =
        Set.of("date", "timestamp", "timestamptz", "timetz");

    /** {@code DateStyle} decides the order of these parts: 01/02/2026. */
    private static final Pattern DATE_OF_NUMBERS =
        Pattern.compile("(?<![\\w:./-])(\\d\\d?)[-/. ]+(\\d\\d?)[-/. ]+(\\d{1,4})(?![\\d:])");

    /** It also decides which of these numbers is the year: 01-Feb-03, Feb 01 03. */
    private static final Pattern DATE_WITH_NAME =
        Pattern.compile(
            """
            (?xi) (?<! [\\w:./-]) (?: (\\d\\d?) [-/.\\ ]* %1$s [-/.,\\ ]* | %1$s [-/.\\ ]* (\\d\\d?) [-/.,\\ ]+ )
            (\\d\\d?) (?! [\\d:])
            """
                .formatted("(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*"));

    /** By default, the server takes IST for the time of Israel, although most users mean India. */
    private static final Pattern OPEN_ZONE = Pattern.compile("(?i)(?<![a-z])IST\\b");

    /** PostgreSQL's other sets of abbreviations redefine these. */
    private static final Pattern REDEFINED_ZONE =
        Pattern.compile("(?i)\\d *(?:[AP]M *)?(?:CST|EA?ST|SAS?T|WST)\\b");

    /** The server skips its separator of thousands anywhere, so 12.5 or "12,5" can become 125. */
    private static final Pattern DECIMAL_POINT = Pattern.compile("\\.\\d");

    private static final Pattern DECIMAL_COMMA =
        Pattern.compile("(?:^|\")[^\\d\",{\\[(]*+[\\d. ]++,\\d\\d?[^\\d\",]*+(?:\"|$)");

    @Override
    public boolean mayBeMisread(String text) {
      return (!Collections.disjoint(types, TIME_TYPES) && hasOpenTime(text))
          || (types.contains("money")
              && (server.hasDecimalComma() ? DECIMAL_POINT : DECIMAL_COMMA).matcher(text).find());
    }

    private boolean hasOpenTime(String text) {
      return DATE_OF_NUMBERS.matcher(text).results().anyMatch(Whole::hasSeveralOrders)
          || DATE_WITH_NAME.matcher(text).results().anyMatch(Whole::hasOpenYear)
          || OPEN_ZONE.matcher(text).find()
          || (!server.hasDefaultZones() && REDEFINED_ZONE.matcher(text).find());
    }

    private static boolean hasSeveralOrders(MatchResult date) {
      int a = Integer.parseInt(date.group(1));
      int b = Integer.parseInt(date.group(2));
      int c = Integer.parseInt(date.group(3));
      // These are the year, month and day in the orders MDY, DMY and YMD.
      return Stream.of(List.of(c, a, b), List.of(c, b, a), List.of(a, b, c))
              .filter(it -> it.get(1) >= 1 && it.get(1) <= 12 && isDay(it.get(2)))
              .distinct()
              .count()
          > 1;
    }

    private static boolean hasOpenYear(MatchResult date) {
      int first = Integer.parseInt(date.group(date.group(1) == null ? 2 : 1));
      int last = Integer.parseInt(date.group(3));
      return first != last && isDay(first) && isDay(last);
    }

    private static boolean isDay(int number) {
      return number >= 1 && number <= 31;
    }
  }
}
