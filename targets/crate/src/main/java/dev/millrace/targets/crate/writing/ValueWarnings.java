package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.values.TableForm;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once for each table about values that are accepted, but that {@code data} does not show
 * exactly.
 */
final class ValueWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(ValueWarnings.class);
  private static final int MAX_FIELDS = 1_000;

  private final CrateTable table;
  private final Set<List<String>> withheld = new HashSet<>();
  private boolean hasRounded;

  ValueWarnings(CrateTable table) {
    this.table = table;
  }

  void written(TableForm.Fitted row) {
    if (row.isRounded() && !hasRounded) {
      hasRounded = true;
      LOG.warn(
          "MR-CRATE-ROUNDED: table {} has rounded decimals in `data`, because their columns hold fewer digits. `data_misfit` has the exact documents",
          table.name());
    }
    if (withheld.size() < MAX_FIELDS) {
      withheld.addAll(row.withheld());
    }
  }

  void columnsAdded() {
    if (withheld.removeIf(it -> table.data().at(it).isPresent())) {
      LOG.warn(
          "MR-CRATE-MISMATCH: older rows of table {} have NULL instead of an empty array or object, because its column is newer. To fill them, stop the pipeline and run `millrace tables upgrade`",
          table.name());
    }
  }
}
