package dev.millrace.table;

import dev.millrace.internal.MissingField;
import dev.millrace.internal.MissingField.Cause;
import dev.millrace.internal.Unlisted;
import dev.millrace.model.Namespace;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Counts values that are in a document but not in its column, because the column cannot hold them,
 * by collection and field. The result is safe to print or export: it has a limited number of
 * fields, and none whose name looks like data. Thread-safe.
 */
@Unlisted
public final class MissingValues {
  /** Replaces a field name that looks like data, and stands for all fields beyond the limit. */
  public static final String UNNAMED = "*";

  private static final int MAX_FIELDS_OF_COLLECTION = 20;
  private static final int MAX_FIELDS = 500;
  private static final int LONGEST_NAME = 100;
  private static final int MAX_ROWS = 50_000;

  /**
   * Matches field names that look like data: a number, a date, a phone number, an ObjectId, a UUID,
   * an e-mail address, or text with control characters.
   */
  private static final Pattern DATA =
      Pattern.compile("(?s)\\+?\\d[-\\d:./TZ ]*|[-\\p{XDigit}]{24,}|[^@]+@.+|.*\\p{Cc}.*");

  private final Map<Namespace, Map<String, Long>> counts = new TreeMap<>();
  private int fields;

  /** The names under which the values of each row are counted, for {@link #replace}. */
  private final Map<Namespace, Map<String, List<String>>> rows = new HashMap<>();

  private int rowCount;

  /**
   * @param field its path, as in {@link FieldRules}
   * @return whether these are the first values under this name, so that a target warns once
   */
  public synchronized boolean add(Namespace namespace, String field, long count) {
    if (count <= 0) {
      return false;
    }
    Map<String, Long> its = counts.computeIfAbsent(namespace, any -> new TreeMap<>());
    boolean isFirst = its.merge(nameIn(its, field), count, Long::sum) == count;
    if (isFirst) {
      fields++;
    }
    return isFirst;
  }

  private String nameIn(Map<String, Long> its, String field) {
    String name = its.containsKey(field) ? field : causeOf(field).keyOf(shown(field));
    return its.containsKey(name) || (its.size() < MAX_FIELDS_OF_COLLECTION && fields < MAX_FIELDS)
        ? name
        : (isOfIndex(field) ? ofIndex(UNNAMED) : UNNAMED);
  }

  /**
   * Counts the values that a written row lacks, in place of those of its last write. Beyond 50,000
   * such rows, each write of a further row counts.
   *
   * @param paths empty for a row that was deleted or lacks nothing
   */
  public synchronized void replace(Namespace namespace, String row, List<String> paths) {
    if (paths.isEmpty() && !hasRow(namespace, row)) {
      return;
    }
    Map<String, Long> its = counts.computeIfAbsent(namespace, any -> new TreeMap<>());
    Map<String, List<String>> itsRows = rows.computeIfAbsent(namespace, any -> new HashMap<>());
    List<String> before = itsRows.remove(row);
    if (before != null) {
      rowCount--;
      for (String name : before) {
        fields -= its.merge(name, -1L, (a, b) -> a + b == 0 ? null : a + b) == null ? 1 : 0;
      }
    }
    paths.forEach(path -> add(namespace, path, 1));
    if (!paths.isEmpty() && rowCount < MAX_ROWS) {
      rowCount++;
      itsRows.put(row, paths.stream().map(path -> nameIn(its, path).intern()).toList());
    }
    counts.remove(namespace, Map.of());
  }

  /** Whether {@link #replace} has counted values of this row. */
  public synchronized boolean hasRow(Namespace namespace, String row) {
    return rows.getOrDefault(namespace, Map.of()).containsKey(row);
  }

  public synchronized void rename(Namespace from, Namespace to) {
    forget(to);
    Optional.ofNullable(counts.remove(from)).ifPresent(it -> counts.put(to, it));
    Optional.ofNullable(rows.remove(from)).ifPresent(it -> rows.put(to, it));
  }

  /**
   * Marks the path of a missing value that has its column's type, such as NaN. These count
   * separately, because a new type for the column does not help.
   */
  public static String ofRightType(String path) {
    return Cause.RIGHT_TYPE.keyOf(path);
  }

  /** Marks the path of values that were only counted, unless it has a mark. */
  public static String ofUnknownType(String path) {
    return causeOf(path) == Cause.OTHER_TYPE ? Cause.UNKNOWN_TYPE.keyOf(path) : path;
  }

  /** Marks the path of a value that a search index lacks, because that has another remedy. */
  public static String ofIndex(String path) {
    return Cause.MAPPING.keyOf(path);
  }

  /** As {@link #ofIndex}, for a field whose definition a rebuild does not change by itself. */
  public static String ofKeptIndexField(String path) {
    return Cause.KEPT_MAPPING.keyOf(unmarked(path));
  }

  /** As {@link #ofIndex}, for a field that the index cannot map at all. */
  public static String ofUnmappedIndexField(String path) {
    return Cause.UNMAPPED.keyOf(unmarked(path));
  }

  public static boolean isOfIndex(String path) {
    return causeOf(path).isOfIndex();
  }

  public static boolean isOfUnmappedIndexField(String path) {
    return causeOf(path) == Cause.UNMAPPED;
  }

  private static Cause causeOf(String path) {
    return MissingField.decode(path).cause();
  }

  private static String unmarked(String path) {
    return MissingField.decode(path).path();
  }

  /**
   * Returns one sum for each field, without the marks of {@link #ofRightType} and {@link #ofIndex}.
   */
  public static Map<String, Long> byField(Map<String, Long> counts) {
    Map<String, Long> sums = new TreeMap<>();
    counts.forEach((path, count) -> sums.merge(unmarked(path), count, Long::sum));
    return sums;
  }

  public synchronized void addAll(Namespace namespace, Map<String, Long> byField) {
    byField.forEach((field, count) -> add(namespace, field, count));
  }

  /**
   * Raises the count of each field to what another count has found. Both can include the same
   * values, so their sum would be too high.
   */
  public synchronized void raiseTo(Namespace namespace, Map<String, Long> other) {
    Map<String, Long> own = of(namespace);
    Map<String, Long> covered = byField(own);
    other.forEach((field, count) -> {
      String name = shown(field);
      long known = Math.min(count, covered.getOrDefault(name, 0L));
      covered.merge(name, -known, Long::sum);
      // The own count knows why the values are missing.
      add(
          namespace,
          own.keySet().stream().filter(it -> unmarked(it).equals(name)).findFirst().orElse(field),
          count - known);
    });
  }

  /** Call it when all rows of a collection are removed or written again. */
  public synchronized void forget(Namespace namespace) {
    fields -= counts.getOrDefault(namespace, Map.of()).size();
    counts.remove(namespace);
    rowCount -= rows.getOrDefault(namespace, Map.of()).size();
    rows.remove(namespace);
  }

  /** Returns a sorted copy, without the collections that lack nothing. */
  public synchronized Map<Namespace, Map<String, Long>> counts() {
    Map<Namespace, Map<String, Long>> copy = new TreeMap<>();
    counts.keySet().forEach(namespace -> copy.put(namespace, of(namespace)));
    return Collections.unmodifiableMap(copy);
  }

  /** Returns a sorted copy of one collection's counts. */
  public synchronized Map<String, Long> of(Namespace namespace) {
    return Collections.unmodifiableMap(new TreeMap<>(counts.getOrDefault(namespace, Map.of())));
  }

  /**
   * Returns a field's path for display, with names that look like data replaced. In an object that
   * is used as a map, the field names can be private data.
   */
  public static String shown(String field) {
    if (field.equals(FieldRules.ID_AS_TEXT)) {
      return FieldRules.ID;
    }
    return FieldRules.steps(unmarked(field)).stream()
        .map(it ->
            it.length() > LONGEST_NAME || DATA.matcher(it).matches()
                ? UNNAMED
                : FieldRules.escaped(it))
        .collect(Collectors.joining("."));
  }

  /**
   * As {@link #shown}, but quotes a name whose end a reader could not find, such as one with a
   * space.
   */
  public static String inSentence(String field) {
    String shown = shown(field);
    return shown.isBlank() || shown.chars().anyMatch(it -> " '(),;:".indexOf(it) >= 0)
        ? '"' + shown + '"'
        : shown;
  }
}
