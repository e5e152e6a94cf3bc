package dev.millrace.writer.columns;

import dev.millrace.table.Cell;
import dev.millrace.table.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Extracts the values of fields from rows. */
public final class RowCells {
  private RowCells() {}

  /**
   * Returns the field values (cells) of each row that contains a document: an upsert ({@code Put}),
   * or a soft delete that carries the document's last state ({@code Marked}). Skips all other
   * deletes ({@code Gone}), and rejected documents ({@code Misfit}).
   */
  public static List<List<Cell>> of(Collection<Row> rows) {
    List<List<Cell>> cells = new ArrayList<>(rows.size());
    for (Row row : rows) {
      switch (row) {
        case Row.Put put -> cells.add(put.fields().cells());
        case Row.Marked softDeleted -> cells.add(softDeleted.fields().cells());
        case Row.Gone gone -> {}
        case Row.Misfit rejected -> {}
      }
    }
    return cells;
  }
}
