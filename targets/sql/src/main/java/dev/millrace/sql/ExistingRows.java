package dev.millrace.sql;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.FilledTables;
import dev.millrace.sql.catalog.TableInventory;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.NamingChoice;
import dev.millrace.sql.state.TableNames;
import dev.millrace.table.TableName;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Finds the tables that have rows. No transaction may be open. */
record ExistingRows(Database database, TableName template, String pipeline)
    implements FilledTables {

  @Override
  public Map<Namespace, FilledTable> filledTables(
      Set<Namespace> collections, boolean includesRecorded) {
    Dialect dialect = database.dialect();
    try {
      return database.read(
          "looking for existing rows in",
          connection -> {
            TableName chosen =
                new NamingChoice(database, connection, template, pipeline).read(collections);
            return new TableInventory(
                    dialect, connection, new TableNames(dialect, connection, chosen))
                .filledTables(collections, includesRecorded);
          });
    } catch (MillraceException e) {
      if (!(e.getCause() instanceof SQLException cause)
          || !dialect.errors().classify(cause).mayAffectOnlyOneTable()) {
        throw e;
      }
      Map<Namespace, FilledTable> found = new HashMap<>();
      for (Namespace each : collections) {
        found.putAll(
            collections.size() > 1
                ? filledTables(Set.of(each), includesRecorded)
                : Map.of(each, unreadable(e)));
      }
      return found;
    }
  }

  private static FilledTable unreadable(MillraceException e) {
    Failure error = e.failure();
    return new FilledTable.Unreadable(new Failure.Transient(error.code(), error.message()));
  }
}
