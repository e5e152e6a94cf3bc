package dev.millrace.table;

import dev.millrace.model.Namespace;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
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

  /**
   * Matches field names that look like data: a number, a date, a phone number, an ObjectId, a UUID,
   * an e-mail address, or text with control characters.
   */
  private static final Pattern DATA =
      Pattern.compile("(?s)\\+?\\d[-\\d:./TZ ]*|[-\\p{XDigit}]{24,}|[^@]+@.+|.*\\p{Cc}.*");

  private final Map<Namespace, Map<String, Long>> counts = new TreeMap<>();
  private int fields;

  /**
   * @param field its path, as in {@link FieldRules}
   * @return whether these are the first values under this name, so that a target warns once
   */
  public synchronized boolean add(Namespace namespace, String field, long count) {
    if (count <= 0) {
      return false;
    }
    Map<String, Long> its = counts.computeIfAbsent(namespace, any -> new TreeMap<>());
    String name = its.containsKey(field) ? field : shown(field);
    if (!its.containsKey(name)
        && (its.size() >= MAX_FIELDS_OF_COLLECTION || fields >= MAX_FIELDS)) {
      name = UNNAMED;
    }
    boolean isFirst = its.merge(name, count, Long::sum) == count;
    if (isFirst) {
      fields++;
    }
    return isFirst;
  }

  public synchronized void addAll(Namespace namespace, Map<String, Long> byField) {
    byField.forEach((field, count) -> add(namespace, field, count));
  }

  /** Replaces the counts of a collection, for a target that has counted its rows. */
  public synchronized void set(Namespace namespace, Map<String, Long> byField) {
    forget(namespace);
    addAll(namespace, byField);
  }

  /** Call it when all rows of a collection are removed or written again. */
  public synchronized void forget(Namespace namespace) {
    fields -= counts.getOrDefault(namespace, Map.of()).size();
    counts.remove(namespace);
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
    return FieldRules.steps(field).stream()
        .map(it ->
            it.length() > LONGEST_NAME || DATA.matcher(it).matches()
                ? UNNAMED
                : FieldRules.escaped(it))
        .collect(Collectors.joining("."));
  }

  /**
   * As {@link #shown}, but quotes a name that would be invisible in a message, such as an empty
   * one.
   */
  public static String inSentence(String field) {
    String shown = shown(field);
    return shown.isBlank() ? '"' + shown + '"' : shown;
  }
}
