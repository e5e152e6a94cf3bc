package dev.millrace.targets.crate;

import dev.millrace.source.CopyPlan.Snapshot;
import java.util.List;
import java.util.stream.Stream;

/**
 * The options of {@code cdc-relay} that do not come from environment variables.
 *
 * @param snapshot whether the pipeline takes a snapshot, and whether it exits afterwards
 * @param replacesTable whether an existing table that Millrace cannot use, such as the Python
 *     relay's, is renamed so that a new table can take its name
 */
public record CdcRelay(Snapshot snapshot, boolean replacesTable) {
  /** The command's name. Its pipeline is named {@code cdc-relay.DATABASE.COLLECTION}. */
  public static final String NAME = "cdc-relay";

  public static final String SQLALCHEMY_URL = "CRATEDB_SQLALCHEMY_URL";
  public static final String TABLE = "CRATEDB_TABLE";
  static final String NATIVE = "CRATEDB_NATIVE";

  /** The variables of cratedb-toolkit for the URL: today's, and an earlier one. */
  static final List<String> TOOLKIT_URLS = List.of("CRATEDB_CLUSTER_URL", "CRATEDB_HTTP_URL");

  /** The variables for CrateDB's URL. The first one that is set is used. */
  static final List<String> CRATE_URLS =
      Stream.concat(Stream.of(SQLALCHEMY_URL, "CRATEDB_URL"), TOOLKIT_URLS.stream()).toList();

  static final String DEFAULT_TABLE = "cdc-testdrive";

  static final CdcRelay USUAL = new CdcRelay(Snapshot.INITIAL, false);
}
