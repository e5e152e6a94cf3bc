package dev.millrace.targets.crate.writing;

import dev.millrace.internal.log.Warning;
import dev.millrace.targets.crate.tables.CrateTable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Gives older rows of a native table their empty arrays and objects when the field gets a column.
 * Such rows have the value only in {@code data_misfit}, because a server before 5.10 or a release
 * up to 1.3 stored none without a typed column.
 */
final class WithheldValues {
  private static final int MAX_FIELDS = 1_000;

  private final CrateTable table;
  private final MisfitRows rows;
  private final Set<List<String>> withoutColumn = new HashSet<>();

  WithheldValues(CrateTable table, MisfitRows rows) {
    this.table = table;
    this.rows = rows;
  }

  /** Notes fields that have empty values and no column. */
  void note(List<List<String>> paths) {
    if (withoutColumn.size() < MAX_FIELDS) {
      withoutColumn.addAll(paths);
    }
  }

  void fillNewColumns() {
    if (!withoutColumn.removeIf(it -> table.data().at(it).isPresent())) {
      return;
    }
    if (!table.isPartitioned()) {
      rows.refill();
    } else if (rows.canGain()) {
      // Rewriting a row there deletes it first, so a crash would lose the row.
      Warning.of(
              "MR-CRATE-MISMATCH",
              "older rows of table {table} have NULL instead of an empty array or object, because its column is newer",
              table.name())
          .advice("To fill them, run `millrace snapshot`")
          .risk(Warning.Risk.MISSES_VALUES)
          .log(WithheldValues.class);
    }
  }
}
