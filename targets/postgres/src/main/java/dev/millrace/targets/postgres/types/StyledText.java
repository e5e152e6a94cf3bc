package dev.millrace.targets.postgres.types;

import java.util.Collections;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the texts that servers read differently, for a type whose text Millrace passes on
 * unchanged. Such a text does not fit, because the document does not say what it means.
 */
enum StyledText {
  /** All servers read the type's texts alike. */
  NONE,
  /** The type contains dates or times, as {@code daterange} does. */
  TIMES,
  /** The type is a range or a composite type that contains {@code money}. */
  MONEY;

  private static final Set<String> TIME_TYPES =
      Set.of("date", "timestamp", "timestamptz", "timetz");

  /** {@code DateStyle} decides the order of these parts: 01/02/2026, 01-Feb-03, Feb 01 03. */
  private static final Pattern DATE_IN_ANY_ORDER =
      Pattern.compile(
          """
          (?xi) (?<! [\\w:./-]) (?:
              \\d{1,2} [-/.\\ ]+ \\d{1,2} [-/.\\ ]+ \\d{1,4}
            | \\d{1,2} [-/.\\ ]* %1$s [-/.,\\ ]* \\d{1,2}
            | %1$s [-/.\\ ]* \\d{1,2} [-/.,\\ ]+ \\d{1,2}
          ) (?! [\\d:])
          """
              .formatted("(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*"));

  /** {@code timezone_abbreviations} decides whether IST is the time of Israel or of India. */
  private static final Pattern ABBREVIATED_ZONE =
      Pattern.compile(
          "(?i)\\d:\\d\\d[\\d:.]*+ *+(?:[AP]M *)?+(?!(?:UTC|GMT|BC|AD)\\b)[A-Z]{2,6}(?![\\w/])");

  /**
   * @param types the names of a type, and of all types that its values consist of
   */
  static StyledText of(Set<String> types) {
    if (types.contains("money")) {
      return MONEY;
    }
    return Collections.disjoint(types, TIME_TYPES) ? NONE : TIMES;
  }

  boolean dependsOnServer(String text) {
    return switch (this) {
      case NONE -> false;
      case TIMES -> DATE_IN_ANY_ORDER.matcher(text).find() || ABBREVIATED_ZONE.matcher(text).find();
      case MONEY -> true;
    };
  }
}
