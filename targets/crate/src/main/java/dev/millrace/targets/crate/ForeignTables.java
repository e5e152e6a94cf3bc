package dev.millrace.targets.crate;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tables that are in the way: of the name that a collection's table is to have, and without the key
 * that rows are kept by. The relay in Python made them so.
 */
final class ForeignTables {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignTables.class);

  private final CrateClient client;
  private final CrateTarget config;

  ForeignTables(CrateClient client, CrateTarget config) {
    this.client = client;
    this.config = config;
  }

  /** Whether there is such a table by that name. */
  boolean isThere(String name) {
    return shape(name).filter(it -> !it.takesDocuments()).isPresent();
  }

  /**
   * Gives a table that is in the way another name, or says what to type.
   *
   * @throws MillraceException where it is not to be touched
   */
  void clear(String name) {
    if (config.onForeignTable() == OnForeignTable.REFUSE) {
      throw refused(name);
    }
    String aside = freeName(name);
    client.run("renaming", name, rename(name, aside));
    LOG.warn(
        "MR-CRATE-SET-ASIDE: Millrace renamed table {} to {}, because it does not have the primary key and the columns that Millrace requires, and creates a new table. The old rows are kept. When you no longer need them, run: DROP TABLE {};",
        quoted(name),
        quoted(aside),
        quoted(aside));
  }

  /** What to type. */
  MillraceException refused(String name) {
    return Blame.table(
        Failure.fatal(
            "MR-CRATE-TABLE",
            "table %s does not have the primary key `oid` and an OBJECT column `data`. Tables of the Python relay lack both: in such a table Millrace would store rows twice and lose changes. Run `millrace cdc-relay --replace-table` (in a file: `on_foreign_table: set_aside`), which renames the table. Or run %s; or DROP TABLE %s; and start again. Millrace then takes a snapshot into a new table"
                .formatted(quoted(name), rename(name, freeName(name)), quoted(name))));
  }

  private String rename(String from, String to) {
    return "ALTER TABLE %s RENAME TO %s".formatted(quoted(from), Names.quoted(to));
  }

  private String freeName(String name) {
    String free = TableNames.fitting(name + "_before_millrace");
    for (int i = 2; shape(free).isPresent(); i++) {
      free = TableNames.fitting(name + "_before_millrace_" + i);
    }
    return free;
  }

  private Optional<TableColumns> shape(String name) {
    return TableColumns.of(client, config.schema(), name);
  }

  private String quoted(String name) {
    return CrateTable.quoted(config.schema(), name);
  }
}
