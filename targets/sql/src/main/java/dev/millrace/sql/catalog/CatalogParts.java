package dev.millrace.sql.catalog;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.ColumnWarnings;
import dev.millrace.sql.table.PrivateRows;
import dev.millrace.sql.table.TypedTables;
import dev.millrace.table.TableOptions;
import java.sql.Connection;
import java.util.Optional;

/**
 * The components that a {@link Catalog} shares with the classes that work on its tables.
 *
 * @param database the database's name in messages
 * @param typed empty if the tables store only whole documents, without columns for fields
 */
public record CatalogParts(
    String database,
    Dialect dialect,
    Connection connection,
    TableOptions config,
    TableNames names,
    ColumnWarnings warnings,
    PrivateRows privateRows,
    PostponedChanges postponed,
    Optional<TypedTables> typed) {}
