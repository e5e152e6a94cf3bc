package dev.millrace.sql.table;

import dev.millrace.table.TableStep;
import java.sql.SQLException;

/**
 * Writes rows that a table has rejected as a group. A row that also fails alone becomes a dead
 * letter, or stops the pipeline if the configuration asks for that.
 */
@FunctionalInterface
public interface RowsOneByOne {
  void write(TableStep.Rows rows) throws SQLException;
}
