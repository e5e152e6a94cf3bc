package dev.millrace.table.internal.rules;

import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the fields that a target's settings name for its columns. */
public final class ColumnFields {
  private ColumnFields() {}

  public static List<NamedField> of(ColumnOptions columns) {
    return in(
        "sink.collections",
        columns.rules().named(),
        rules ->
            Map.of(
                "include", inDocument(rules.include(), rules),
                "exclude", inDocument(rules.exclude(), rules),
                "rename", inDocument(rules.names().keySet(), rules),
                "types", inDocument(rules.types().keySet(), rules),
                "key", rules.keyPaths(),
                "child_tables", rules.childTables()));
  }

  /**
   * Returns the fields in a section whose keys are names or patterns of collections.
   *
   * @param paths returns the paths in one entry, by the key of their setting
   */
  public static <T> List<NamedField> in(
      String section, Map<String, T> entries, Function<T, Map<String, Collection<String>>> paths) {
    Map<String, String> patterns =
        entries.keySet().stream().collect(Collectors.toMap(it -> it, it -> it));
    List<NamedField> fields = new ArrayList<>();
    entries.forEach((pattern, entry) -> {
      for (Map.Entry<String, Collection<String>> setting : paths.apply(entry).entrySet()) {
        for (String path : setting.getValue()) {
          fields.add(
              new NamedField(
                  String.join(".", section, pattern, setting.getKey()),
                  FieldRules.steps(path),
                  NamedField.Use.COLUMN,
                  it -> ColumnRules.longestMatch(patterns, it).equals(Optional.of(pattern))));
        }
      }
    });
    return fields;
  }

  /**
   * Returns the paths that a document can have. A child table stores plain elements in the column
   * {@code value}, so a setting may name {@code tags.value} although no such field exists.
   */
  private static List<String> inDocument(Collection<String> paths, FieldRules rules) {
    List<String> ofElements =
        rules.childTables().stream().map(it -> it + "." + Item.VALUE).toList();
    return paths.stream().filter(it -> !ofElements.contains(it)).toList();
  }
}
