package dev.millrace.table;

import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Counts values that are in a document but not in its column, because the column cannot hold them,
 * by collection and field. The result is safe to print or export: it has a limited number of
 * fields, and none whose name looks like data. Thread-safe.
 */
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

  private final Map<Namespace, NavigableMap<MissingField, Long>> counts = new TreeMap<>();
  private int fields;

  /** The names under which the values of each row are counted, for {@link #replace}. */
  private final Map<Namespace, Map<String, List<MissingField>>> rows = new HashMap<>();

  private int rowCount;

  /**
   * @return whether these are the first values under this name, so that a target warns once
   */
  public synchronized boolean add(Namespace namespace, MissingField field, long count) {
    if (count <= 0) {
      return false;
    }
    NavigableMap<MissingField, Long> its =
        counts.computeIfAbsent(namespace, any -> new TreeMap<>());
    boolean isFirst = its.merge(nameIn(its, field), count, Long::sum) == count;
    if (isFirst) {
      fields++;
    }
    return isFirst;
  }

  private MissingField nameIn(Map<MissingField, Long> its, MissingField field) {
    MissingField name = its.containsKey(field) ? field : field.at(shown(field.path()));
    return its.containsKey(name) || (its.size() < MAX_FIELDS_OF_COLLECTION && fields < MAX_FIELDS)
        ? name
        : (field.cause().isOfIndex() ? Cause.MAPPING : Cause.OTHER_TYPE).in(UNNAMED);
  }

  /**
   * Counts the values that a written row lacks, in place of those of its last write. Beyond 50,000
   * such rows, each write of a further row counts.
   *
   * @param lacking empty for a row that was deleted or lacks nothing
   */
  public synchronized void replace(Namespace namespace, String row, List<MissingField> lacking) {
    if (lacking.isEmpty() && !hasRow(namespace, row)) {
      return;
    }
    NavigableMap<MissingField, Long> its =
        counts.computeIfAbsent(namespace, any -> new TreeMap<>());
    Map<String, List<MissingField>> itsRows =
        rows.computeIfAbsent(namespace, any -> new HashMap<>());
    List<MissingField> before = itsRows.remove(row);
    if (before != null) {
      rowCount--;
      for (MissingField name : before) {
        fields -= its.merge(name, -1L, (a, b) -> a + b == 0 ? null : a + b) == null ? 1 : 0;
      }
    }
    lacking.forEach(field -> add(namespace, field, 1));
    if (!lacking.isEmpty() && rowCount < MAX_ROWS) {
      rowCount++;
      // All rows share the keys of the counts, so that they need little memory.
      itsRows.put(
          row,
          lacking.stream()
              .map(field -> Objects.requireNonNull(its.ceilingKey(nameIn(its, field))))
              .toList());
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

  /** Adds up the counts of each path, because one field can lack values for several causes. */
  public static Map<String, Long> byField(Map<MissingField, Long> counts) {
    Map<String, Long> sums = new TreeMap<>();
    counts.forEach((field, count) -> sums.merge(field.path(), count, Long::sum));
    return sums;
  }

  public synchronized void addAll(Namespace namespace, Map<MissingField, Long> byField) {
    byField.forEach((field, count) -> add(namespace, field, count));
  }

  /**
   * Raises the count of each field to what another count has found. Both can include the same
   * values, so their sum would be too high.
   */
  public synchronized void raiseTo(Namespace namespace, Map<MissingField, Long> other) {
    Map<MissingField, Long> own = of(namespace);
    Map<String, Long> covered = byField(own);
    other.forEach((field, count) -> {
      String name = shown(field.path());
      long known = Math.min(count, covered.getOrDefault(name, 0L));
      covered.merge(name, -known, Long::sum);
      // The own count knows why the values are missing.
      add(
          namespace,
          own.keySet().stream().filter(it -> it.path().equals(name)).findFirst().orElse(field),
          count - known);
    });
  }

  /** Call it when all rows of a collection are removed or written again. */
  public synchronized void forget(Namespace namespace) {
    fields -= counts.getOrDefault(namespace, Collections.emptyNavigableMap()).size();
    counts.remove(namespace);
    rowCount -= rows.getOrDefault(namespace, Map.of()).size();
    rows.remove(namespace);
  }

  /** Call it when a field's column has got another type. */
  public synchronized void forget(Namespace namespace, String path) {
    Predicate<MissingField> isOfField = it -> it.path().equals(shown(path));
    NavigableMap<MissingField, Long> its = counts.get(namespace);
    if (its == null) {
      return;
    }
    fields -= its.size();
    its.keySet().removeIf(isOfField);
    fields += its.size();
    counts.remove(namespace, Map.of());
    rows.getOrDefault(namespace, new HashMap<>())
        .replaceAll((row, lacking) -> lacking.stream().filter(isOfField.negate()).toList());
  }

  /** Returns a sorted copy, without the collections that lack nothing. */
  public synchronized Map<Namespace, Map<MissingField, Long>> counts() {
    Map<Namespace, Map<MissingField, Long>> copy = new TreeMap<>();
    counts.keySet().forEach(namespace -> copy.put(namespace, of(namespace)));
    return Collections.unmodifiableMap(copy);
  }

  /** Returns a sorted copy of one collection's counts. */
  public synchronized Map<MissingField, Long> of(Namespace namespace) {
    return Collections.unmodifiableMap(
        new TreeMap<>(counts.getOrDefault(namespace, Collections.emptyNavigableMap())));
  }

  /**
   * Returns a field's path for display, with names that look like data replaced. In an object that
   * is used as a map, the field names can be private data.
   */
  public static String shown(String field) {
    if (field.equals(FieldRules.ID_AS_TEXT)) {
      return FieldRules.ID;
    }
    return FieldRules.steps(field).stream()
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
