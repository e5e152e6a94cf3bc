package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.TypeSurvey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Widens the {@code BIGINT} columns that Millrace has chosen for a native table, when fractions
 * arrive.
 */
final class IntegerColumns {
  private final CrateTable table;
  private final ColumnReplacer replacer;

  /**
   * A column that has kept its type is not tried again for each batch, because that reads all rows.
   */
  private final Set<List<String>> tried = new HashSet<>();

  IntegerColumns(CrateTable table, ColumnReplacer replacer) {
    this.table = table;
    this.replacer = replacer;
  }

  /**
   * @param survey of the arriving documents. If a column must change, it gets the stored rows too
   */
  void widenFor(TypeSurvey survey, boolean hasNumeric) {
    List<List<String>> narrow =
        table.data().pathsOf(Column::mayWiden).stream()
            .filter(it -> survey.at(it).hasFraction() && !tried.contains(it))
            .toList();
    List<List<String>> paths = replacer.replaceable(narrow);
    if (!paths.isEmpty()) {
      replacer.addRowsTo(survey);
    }
    List<ColumnChange> changes = new ArrayList<>();
    for (List<String> path : paths) {
      survey
          .at(path)
          .widerColumn(hasNumeric, table.data().at(path).orElseThrow().dimensions())
          .ifPresent(it -> changes.add(new ColumnChange(path, it)));
    }
    replacer.replace(changes);
    tried.addAll(narrow);
  }
}
