package dev.millrace.targets.crate.client;

import dev.millrace.settings.DatabaseLogin;
import dev.millrace.table.TableOptions;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * The settings of {@code CrateTarget} for its subpackages. They cannot use that record, because it
 * depends on them.
 *
 * @param indexesFields whether new tables get an indexed column for each field of the documents
 * @param renamesForeignTables whether an existing table without the required key is renamed instead
 *     of refused
 * @param keepsMisfitsAsText whether a row stores the part of a rejected document that fits
 * @param nativeSetting whether new tables are native; empty for the format that the pipeline has
 *     stored
 * @param shards of each new table; empty for the server's default
 */
public record CrateSettings(
    List<URI> nodes,
    Optional<DatabaseLogin> login,
    String schema,
    TableOptions tables,
    boolean indexesFields,
    boolean renamesForeignTables,
    boolean keepsMisfitsAsText,
    Optional<Boolean> nativeSetting,
    Optional<Integer> shards) {
  /** Only a user's own request lets Millrace convert tables, because that changes their queries. */
  public boolean asksForNative() {
    return nativeSetting.orElse(false);
  }
}
