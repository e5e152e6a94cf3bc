package dev.millrace.cli.tables;

import dev.millrace.sink.internal.KeptRows;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableUpgrade.Part;
import java.util.ArrayList;
import java.util.List;

/**
 * What an upgrade would do now, as the user sees it before the question.
 *
 * @param statements those of all parts, for printing
 * @param losingRows describes the rows that can lose values for good
 */
record UpgradePlan(
    List<Part> parts,
    List<String> statements,
    List<String> skippedTables,
    List<String> losingRows,
    List<String> documentReaders) {
  static UpgradePlan of(TableUpgrade upgrade, KeptRows kept) {
    List<Part> parts = upgrade.left();
    List<String> skipped = upgrade.skippedTables();
    if (parts.isEmpty()) {
      return new UpgradePlan(parts, List.of(), skipped, List.of(), List.of());
    }
    List<String> losing = new ArrayList<>(upgrade.unfilledRows());
    if (kept.any() && upgrade.needsSnapshot()) {
      losing.add("rows that the settings keep (%s)".formatted(kept.settings()));
    }
    List<String> statements =
        parts.stream().flatMap(it -> it.statements().stream()).map(upgrade::printed).toList();
    return new UpgradePlan(parts, statements, skipped, losing, upgrade.documentReaders());
  }

  /** Ignores sizes and statements, which can come from estimates and samples. */
  boolean hasEffectsOf(UpgradePlan other) {
    return tables().equals(other.tables())
        && losingRows.equals(other.losingRows)
        && documentReaders.equals(other.documentReaders);
  }

  private List<String> tables() {
    return parts.stream().map(Part::table).sorted().toList();
  }
}
