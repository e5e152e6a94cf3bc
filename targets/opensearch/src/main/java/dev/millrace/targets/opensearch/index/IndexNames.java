package dev.millrace.targets.opensearch.index;

import dev.millrace.writer.storage.TableEntry;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Names the indexes of tables.
 *
 * @param prefix begins each index's name, but is no part of its table's name
 * @param chosen the user's names, by the names that they replace
 */
public record IndexNames(String prefix, Map<String, String> chosen) {
  /** Leaves room for the prefix and for the endings of aliases, within the servers' 255 bytes. */
  private static final int MAX_BYTES = 160;

  public static final int MAX_PREFIX = 50;

  private static final Pattern FORBIDDEN = Pattern.compile("[\\\\/*?\"<>|,#:\\s\\p{Cc}]");

  public String index(String table) {
    return prefix + table;
  }

  /** The index that each pipeline reads first. */
  public String state() {
    return index("millrace_state");
  }

  public PrefixMark mark() {
    return new PrefixMark(prefix);
  }

  public String table(String wanted) {
    return chosen.getOrDefault(valid(wanted), valid(wanted));
  }

  /** Converts any text to a name that the servers accept, and do not hide. */
  public static String valid(String wanted) {
    String plain = FORBIDDEN.matcher(wanted.toLowerCase(Locale.ROOT)).replaceAll("_");
    return TableEntry.shortened(plain.replaceFirst("^(?=[-_+.]|$)", "c"), wanted, MAX_BYTES);
  }
}
