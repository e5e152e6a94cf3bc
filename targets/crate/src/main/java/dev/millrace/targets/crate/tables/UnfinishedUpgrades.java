package dev.millrace.targets.crate.tables;

import dev.millrace.model.Finding;
import dev.millrace.targets.crate.client.CrateClient;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the tables in which {@code tables upgrade} has emptied columns, and not yet filled all rows
 * again.
 */
public final class UnfinishedUpgrades {
  /** A table has this column, without values, for that time. */
  public static final String MARK = "millrace_upgrading";

  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedUpgrades.class);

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
    return Finding.warning(
        "MR-CRATE-UPGRADE",
        "queries of table %s miss values, because its upgrade has not finished. Stop the pipeline, and run `millrace tables upgrade` again"
            .formatted(table));
  }

  public static void log(String table) {
    Finding warning = warning(table);
    LOG.warn("{}: {}", warning.code(), warning.message());
  }
}
