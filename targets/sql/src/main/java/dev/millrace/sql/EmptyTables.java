package dev.millrace.sql;

import dev.millrace.model.Namespace;
import dev.millrace.sql.TableTests.Test;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.RelatedTables.Related;
import dev.millrace.sql.state.TableNames;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds empty tables: see {@link dev.millrace.sink.parts.EmptinessCheck}. */
final class EmptyTables {

  private final Database database;
  private final Dialect dialect;
  private final TableOptions config;

  EmptyTables(Database database, TableOptions config) {
    this.database = database;
    this.dialect = database.dialect();
    this.config = config;
  }

  Map<Namespace, Boolean> among(Set<Namespace> collections) {
    List<Test> tests = database.read("listing the tables in", it -> tests(it, collections));
    return new TableTests(database, "is empty").run(tests);
  }

  private List<Test> tests(Connection connection, Set<Namespace> collections) throws SQLException {
    Map<String, Namespace> owners = new HashMap<>();
    new TableNames(dialect, connection, config.name())
        .known()
        .forEach((collection, table) -> owners.put(table, collection));
    owners.values().retainAll(collections);
    List<Test> tests = new ArrayList<>();
    owners.forEach((table, collection) -> tests.add(new Test(collection, isEmpty(table))));
    RelatedTables related = new RelatedTables(dialect, connection);
    if (config.columns().rules().hasRelatedTables() && related.exists()) {
      for (Related child : related.all()) {
        Namespace collection = owners.get(child.table());
        if (collection != null
            && child.isCurrent()
            && !child.path().equals(RelatedTables.HISTORY)) {
          tests.add(new Test(collection, lacksElements(connection, child)));
        }
      }
    }
    return tests;
  }

  private String isEmpty(String table) {
    return "NOT EXISTS (SELECT 1 FROM %s)".formatted(dialect.quoted(table));
  }

  /**
   * A child table is rightly empty while no document has elements. One without columns for fields
   * has never had a value, which spares the search in its parent.
   */
  private String lacksElements(Connection connection, Related child) throws SQLException {
    if (new ColumnCatalog(dialect, connection).of(child.name()).isEmpty()) {
      return "1 = 0";
    }
    return "CASE WHEN %s THEN EXISTS (SELECT 1 FROM %s WHERE %s%s) ELSE 1 = 0 END"
        .formatted(
            isEmpty(child.name()),
            dialect.quoted(child.table()),
            hasElements(connection, child),
            config.softDeletes() ? " AND deleted_at IS NULL" : "");
  }

  /** With {@code document: rest}, the array can be in the column of an object that contains it. */
  private String hasElements(Connection connection, Related child) throws SQLException {
    List<String> places = new ArrayList<>();
    places.add(dialect.dml().hasElementsSql("document", FieldRules.steps(child.path())));
    if (config.columns().storesRest() && dialect.metadata().exists(connection, child.table())) {
      for (FieldColumn column : new ColumnCatalog(dialect, connection).present(child.table())) {
        if (column.type() == ColumnType.JSON
            && !column.isUsers()
            && child.path().startsWith(column.field() + ".")) {
          List<String> inside =
              FieldRules.steps(child.path().substring(column.field().length() + 1));
          places.add(dialect.dml().hasElementsSql(dialect.quotedColumn(column.name()), inside));
        }
      }
    }
    return "(" + String.join(" OR ", places) + ")";
  }
}
