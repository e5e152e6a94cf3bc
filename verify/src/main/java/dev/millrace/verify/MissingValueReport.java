package dev.millrace.verify;

import dev.millrace.internal.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.MissingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Presents the values that columns lack, in the same way for every command and for the API.
 *
 * @param counts as {@link dev.millrace.table.MissingValues#counts} returns them
 */
public record MissingValueReport(Map<Namespace, Map<String, Long>> counts) {
  /** One field, as the API and {@code verify --json} show it. */
  public record Entry(String collection, String field, long count, String message) {}

  /** One line for each field. */
  public List<String> lines() {
    return entries().stream().map(Entry::message).toList();
  }

  public List<Entry> entries() {
    List<Entry> all = new ArrayList<>();
    counts.forEach((name, fields) ->
        MissingValues.byField(fields)
            .forEach((field, count) -> {
              String key =
                  Stream.of(MissingField.Cause.values())
                      .map(it -> it.keyOf(field))
                      .filter(fields::containsKey)
                      .findFirst()
                      .orElseThrow();
              all.add(new Entry(name.toString(), field, count, line(name, key, count)));
            }));
    return all;
  }

  private static String line(Namespace name, String field, long count) {
    return String.format(
        Locale.ROOT,
        MissingValues.isOfIndex(field)
            ? "%s: searches in field %s miss %,d %s that the mapping cannot hold exactly. %s"
            : "%s: the column of field %s lacks %,d %s, stored there as NULL or as text. %s",
        name,
        MissingValues.inSentence(field),
        count,
        count == 1 ? "value" : "values",
        ColumnAdvice.retyping(name, field));
  }
}
