package dev.millrace.sql.retype;

import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.database.ColumnValues;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.table.DocumentRewrite;
import dev.millrace.writer.columns.FieldValues;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Brings the rest of some rows in line with a column after its retype has ended, in the open
 * transaction. Doing that together with the change of the column would lock the table for long.
 */
record RowTidying(Catalog tables, StoredColumn stored) {
  void tidy(List<String> ids) throws SQLException {
    unlistHeldValues(ids);
    if (stored.hasRest()
        && stored.dialect().metadata().hasColumn(stored.connection(), stored.table(), "version")) {
      DocumentRewrite.toRest(stored.dialect(), stored.connection(), stored.table()).rows(ids);
    }
    if (!stored.owner().isChildTable()) {
      tables.refreshHistory(stored.collection(), stored.table(), ids);
    }
  }

  private void unlistHeldValues(List<String> ids) throws SQLException {
    ColumnValues values = stored.dialect().columnValues();
    String table = stored.dialect().quoted(stored.table());
    String isHeld = stored.hasValueSql(stored.column().name());
    Set<String> lists = new HashSet<>();
    ManyIds.select(
        stored.connection(),
        "SELECT DISTINCT %s FROM %s WHERE _mismatches IS NOT NULL AND %s AND %s IN"
            .formatted(values.selectedMismatches(), table, isHeld, stored.idColumn()),
        ids,
        "",
        row -> lists.add(row.getString(1)));
    for (String list : lists) {
      List<String> fields = new ArrayList<>(FieldValues.fieldNamesIfValid(list));
      if (fields.removeIf(stored.column().field()::equals)) {
        ManyIds.update(
            stored.connection(),
            "UPDATE %s SET _mismatches = %s WHERE %s = ? AND %s AND %s IN"
                .formatted(
                    table,
                    fields.isEmpty() ? "NULL" : values.mismatchesParameter(),
                    values.selectedMismatches(),
                    isHeld,
                    stored.idColumn()),
            ids,
            fields.isEmpty()
                ? new Object[] {list}
                : new Object[] {FieldValues.array(fields), list});
      }
    }
  }
}
