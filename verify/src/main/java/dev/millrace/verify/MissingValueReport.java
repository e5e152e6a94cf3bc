package dev.millrace.verify;

import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.MissingValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Presents the values that columns lack, in the same way for every command and for the API.
 *
 * @param counts as {@link dev.millrace.table.MissingValues#counts} returns them
 */
public record MissingValueReport(Map<Namespace, Map<String, Long>> counts) {
  /** One line for each field. */
  public List<String> lines() {
    return json().stream().map(it -> String.valueOf(it.get("message"))).toList();
  }

  /** One object for each field. */
  public List<Map<String, Object>> json() {
    List<Map<String, Object>> all = new ArrayList<>();
    counts.forEach((name, fields) ->
        MissingValues.byField(fields)
            .forEach((field, count) -> {
              Map<String, Object> one = new LinkedHashMap<>();
              one.put("collection", name.toString());
              one.put("field", field);
              one.put("count", count);
              one.put(
                  "message",
                  line(
                      name,
                      fields.containsKey(field) ? field : MissingValues.ofRightType(field),
                      count));
              all.add(one);
            }));
    return all;
  }

  private static String line(Namespace name, String field, long count) {
    return String.format(
        Locale.ROOT,
        "%s: the column of field %s lacks %,d %s that it cannot hold except as NULL or text. %s",
        name,
        MissingValues.inSentence(field),
        count,
        count == 1 ? "value" : "values",
        ColumnAdvice.retyping(name, field));
  }
}
