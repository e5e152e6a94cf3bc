package dev.millrace.targets.crate.tables;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.targets.crate.client.CrateClient;
import java.util.List;

/**
 * Finds the tables in which {@code tables upgrade} has emptied columns, and not yet filled all rows
 * again.
 */
public final class UnfinishedUpgrades {
  /** A table has this column, without values, for that time. */
  public static final String MARK = "millrace_upgrading";

  private UnfinishedUpgrades() {}

  public static List<String> tablesIn(CrateClient client, String schema) {
    String sql =
        "SELECT table_name FROM information_schema.columns WHERE table_schema = ? AND column_name = ?";
    return client
        .run("reading the columns in", schema, sql, schema, MARK)
        .rows()
        .valueStream()
        .map(it -> it.get(0).asString())
        .toList();
  }

  public static Finding warning(String table) {
    return Warning.of(
            "MR-CRATE-UPGRADE",
            "queries of table {table} miss values, because its upgrade has not finished",
            table)
        .advice("Stop the pipeline, and run `millrace tables upgrade` again")
        .finding();
  }

  public static void log(String table) {
    Warning.from(warning(table)).log(UnfinishedUpgrades.class);
  }
}
