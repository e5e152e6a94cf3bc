package dev.millrace.targets.iceberg.writer;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import dev.millrace.targets.iceberg.table.DeclaredRetention;
import dev.millrace.targets.iceberg.table.Retention;
import dev.millrace.targets.iceberg.table.TableLabel;
import org.apache.iceberg.Table;

/** Decides between the pipeline's settings and a table's own retention. */
final class RetentionChoice {
  private static final String CODE = "MR-ICEBERG-RETENTION";

  private final LakeOptions options;
  private final WarnOnce warnings;

  RetentionChoice(LakeOptions options, WarnOnce warnings) {
    this.options = options;
    this.warnings = warnings;
  }

  /** Returns the retention that applies, and warns if the table asks for another one in vain. */
  Retention of(Table table) {
    Retention configured = Retention.ofAge(options.keepSnapshots());
    DeclaredRetention declared = new DeclaredRetention(table);
    Retention wanted = declared.retention();
    Retention longer = configured.atLeast(wanted);
    if (!options.hasKeepSnapshots() && options.eraseWithin().isEmpty()) {
      declared.unreadable().forEach(property -> warnOfUnreadable(table, property));
      return longer;
    }
    if (!longer.equals(configured)) {
      warnOfEarlierExpiry(table, declared);
    } else if (options.hasKeepSnapshots()
        && wanted.age().isPositive()
        && !wanted.equals(configured)) {
      warnOfLaterExpiry(table, declared);
    }
    return configured;
  }

  private void warnOfUnreadable(Table table, String property) {
    warnings.warn(
        Warning.of(
                CODE,
                "table {table} keeps old Iceberg snapshots without a limit, because its property `{}` is not a whole number of 0 or more",
                TableLabel.NAME.of(table),
                property)
            .advice("Correct or remove the property. An age is in milliseconds")
            .about(TableLabel.collectionOf(table)));
  }

  private void warnOfEarlierExpiry(Table table, DeclaredRetention declared) {
    boolean erases = options.eraseWithin().isPresent();
    warnings.warn(
        Warning.of(
                CODE,
                "Millrace DELETES old Iceberg snapshots of table {table} earlier than the table asks, because `{}` overrules {}",
                TableLabel.NAME.of(table),
                erases ? "sink.erase_within" : "sink.keep_snapshots",
                declared.origin())
            .advice(
                "To keep them longer, {}. To end this warning, remove the table's retention",
                erases
                    ? "set `sink.keep_snapshots` to a longer time that is still below `erase_within`"
                    : "raise or remove `sink.keep_snapshots`")
            .about(TableLabel.collectionOf(table)));
  }

  private void warnOfLaterExpiry(Table table, DeclaredRetention declared) {
    warnings.warn(
        Warning.of(
                CODE,
                "table {table} keeps old Iceberg snapshots longer than it asks, because `sink.keep_snapshots` overrules {}",
                TableLabel.NAME.of(table),
                declared.origin())
            .advice("Lower `sink.keep_snapshots`, or remove the table's retention")
            .about(TableLabel.collectionOf(table)));
  }
}
