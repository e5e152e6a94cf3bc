package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.tables.CrateTable;

/** Keeps the existing columns of one native table fit for the values that arrive. */
record NativeColumns(UntypedColumns untyped, IntegerColumns integers, WithheldValues withheld) {
  static NativeColumns of(
      CrateClient client, CrateTable table, CrateSettings config, Runnable requireTerm) {
    ColumnReplacer replacer = new ColumnReplacer(client, table, config, requireTerm);
    return new NativeColumns(
        new UntypedColumns(client, table, replacer),
        new IntegerColumns(table, replacer),
        new WithheldValues(table, new MisfitRows(client, table, config.tables().json())));
  }
}
