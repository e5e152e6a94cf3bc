package dev.millrace.tap.singer;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Chooses table or column names that stay distinct in Singer targets. Common targets replace
 * characters and ignore case, so that {@code a-b}, {@code a.b} and {@code A_b} would collide. This
 * class knows the rules of {@code target-sqlite}, {@code pipelinewise-target-postgres} and targets
 * made with Meltano's SDK.
 */
public final class DistinctNames {
  private static final Pattern CAMEL_CASE_BOUNDARY = Pattern.compile("([a-z\\d])([A-Z])");
  private static final Pattern SPECIAL = Pattern.compile("[^0-9a-zA-Z_]+");
  private static final Pattern DROPPED = Pattern.compile("[^a-zA-Z0-9_\\-. ]");
  private static final Pattern REPLACED = Pattern.compile("[-. ]");

  private final Set<String> taken = new HashSet<>();

  /**
   * Reserves and returns the name, with a number appended if it would collide with an earlier one.
   */
  public String of(String name) {
    String distinct = name;
    for (int number = 2; distinct.isEmpty() || isTaken(distinct); number++) {
      distinct = name + "_" + number;
    }
    keep(distinct);
    return distinct;
  }

  /** Reserves a name that the target already uses. */
  public void keep(String name) {
    taken.addAll(normalizedForms(name));
  }

  private boolean isTaken(String name) {
    return normalizedForms(name).stream().anyMatch(taken::contains);
  }

  /**
   * Returns the name as each kind of target normalizes it, with a prefix that identifies the kind.
   */
  private static List<String> normalizedForms(String name) {
    String replaced = REPLACED.matcher(name).replaceAll("_").toLowerCase(Locale.ROOT);
    String words =
        SPECIAL.matcher(CAMEL_CASE_BOUNDARY.matcher(name).replaceAll("$1_$2")).replaceAll("_");
    String plain = DROPPED.matcher(name).replaceAll("").strip();
    String kept = REPLACED.matcher(plain).replaceAll("_").toLowerCase(Locale.ROOT);
    // Two of the rules remove or replace all non-ASCII characters. Ignore both if the name has no
    // ASCII letter or digit.
    boolean isKept = kept.chars().anyMatch(Character::isLetterOrDigit);
    return isKept
        ? List.of("r" + replaced, "w" + words.toLowerCase(Locale.ROOT), "k" + kept)
        : List.of("r" + replaced);
  }
}
