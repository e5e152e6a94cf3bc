package dev.millrace.writer.columns;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the numbers, dates and booleans that are stored in text columns. Queries compare such
 * values as text, which can give wrong answers: {@code "10"} sorts before {@code "9"}.
 */
public final class ValuesAsText {
  private ValuesAsText() {}

  /**
   * Whether a value is a number, date or boolean that this column stores as text. Returns false if
   * text is intended: the user has configured the column's type, or the column exists to hold the
   * {@code _id} as text.
   *
   * @param valueType the value's type in the document
   * @param path the field's path from the document's root
   */
  public static boolean misleads(
      FieldColumn column, ColumnType valueType, FieldRules rules, String path) {
    return isNumberDateOrBoolean(valueType)
        && column.type() == ColumnType.TEXT
        && !column.isUsers()
        && !column.field().equals(FieldRules.ID_AS_TEXT)
        && !rules.types().containsKey(path);
  }

  private static boolean isNumberDateOrBoolean(ColumnType type) {
    return type == ColumnType.NUMBER || type == ColumnType.TIMESTAMP || type == ColumnType.BOOLEAN;
  }

  /**
   * Returns the paths of the fields of one row for which {@code misleads} is true.
   *
   * @param values the table's converter, used here to look up the column of each field
   * @param row the row's values, one cell for each field
   * @param prefix if the table holds the elements of an array, the array's path and a dot, such as
   *     {@code "items."}; otherwise empty
   */
  public static List<String> paths(
      FieldValues values, List<Cell> row, FieldRules rules, String prefix) {
    List<String> paths = new ArrayList<>(0);
    for (Cell cell : row) {
      FieldColumn column = isNumberDateOrBoolean(cell.type()) ? values.column(cell.field()) : null;
      if (column != null
          && column.type() == ColumnType.TEXT
          && cell.value() != null
          && misleads(column, cell.type(), rules, prefix + cell.field())) {
        paths.add(prefix + cell.field());
      }
    }
    return paths;
  }
}
