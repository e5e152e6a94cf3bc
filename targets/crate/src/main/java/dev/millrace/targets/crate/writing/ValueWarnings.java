package dev.millrace.targets.crate.writing;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.values.TableForm;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Warns once for each table about values that are accepted, but that {@code data} does not show
 * exactly.
 */
final class ValueWarnings {
  private static final int MAX_FIELDS = 1_000;

  private final CrateTable table;
  private final Set<List<String>> withheld = new HashSet<>();
  private final WarnOnce warnings = new WarnOnce(ValueWarnings.class);

  ValueWarnings(CrateTable table) {
    this.table = table;
  }

  void written(TableForm.Fitted row) {
    if (row.isRounded()) {
      warnings.warn(
          table.name(),
          () ->
              Warning.of(
                      "MR-CRATE-ROUNDED",
                      "table {table} has rounded decimals in `data`, because their columns hold fewer digits",
                      table.name())
                  .advice("`data_misfit` has the exact documents"));
    }
    withheld(row.withheld());
  }

  /** Notes columns whose empty arrays or objects are missing in some rows. */
  void withheld(List<List<String>> paths) {
    if (withheld.size() < MAX_FIELDS) {
      withheld.addAll(paths);
    }
  }

  void columnsAdded() {
    if (withheld.removeIf(it -> table.data().at(it).isPresent())) {
      Warning.of(
              "MR-CRATE-MISMATCH",
              "older rows of table {table} have NULL instead of an empty array or object, because its column is newer",
              table.name())
          .advice("To fill them, stop the pipeline and run `millrace tables upgrade`")
          .risk(Warning.Risk.MISSES_VALUES)
          .log(ValueWarnings.class);
    }
  }
}
