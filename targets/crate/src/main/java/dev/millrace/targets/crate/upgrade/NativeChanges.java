package dev.millrace.targets.crate.upgrade;

import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TypeSurvey;
import dev.millrace.targets.crate.writing.ColumnChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds the columns that must be replaced, so that a table is native and holds its values.
 *
 * @param isConversion whether the table is not native yet
 * @param choice returns the column for a field's values
 * @param retypes the columns that may change to any type
 */
record NativeChanges(
    boolean isConversion,
    Function<TypeSurvey, Optional<Column>> choice,
    Set<List<String>> retypes) {
  private static final Set<Column.Type> NUMBERS =
      Set.of(Column.Type.BIGINT, Column.Type.DOUBLE, Column.Type.NUMERIC);

  /** Each result has the old column as its type. */
  List<ColumnChange> in(List<String> parent, Column object, TypeSurvey survey) {
    List<ColumnChange> changes = new ArrayList<>();
    new TreeMap<>(object.children())
        .forEach((name, column) -> {
          List<String> path = Names.append(parent, name);
          TypeSurvey values = survey.children().getOrDefault(name, new TypeSurvey());
          boolean isObsolete =
              isConversion && (column.isWrapper() || name.endsWith(ColumnChange.SUCCESSOR));
          if (isObsolete
              || (object.type() == Column.Type.DYNAMIC
                  && choice
                      .apply(values)
                      .filter(it -> isBetter(it, column, values, retypes.contains(path)))
                      .isPresent())) {
            changes.add(new ColumnChange(path, column));
          } else {
            changes.addAll(in(path, column, values));
          }
        });
    return changes;
  }

  private boolean isBetter(Column next, Column old, TypeSurvey values, boolean isRequested) {
    if (old.type() == Column.Type.UNDEFINED) {
      return true;
    }
    if (next.sql().equals(old.sql()) || old.contains(Column::isSpecial)) {
      return false;
    }
    if (old.isObject() && next.isObject() && next.dimensions() == old.dimensions()) {
      return old.type() == Column.Type.DYNAMIC && (isRequested || !old.isDeclared());
    }
    if (isRequested) {
      return values.isUniform();
    }
    if (next.dimensions() != old.dimensions()) {
      return false;
    }
    if (NUMBERS.contains(old.type()) && NUMBERS.contains(next.type())) {
      return old.isDeclared()
          ? old.type() != Column.Type.NUMERIC && values.exceeds(old)
          : old.type() == Column.Type.DOUBLE || values.exceeds(old);
    }
    // Plain JSON has dates as text.
    return isConversion
        && !old.isDeclared()
        && old.type() == Column.Type.TEXT
        && next.type() == Column.Type.TIMESTAMP
        && values.isUniform();
  }
}
