package dev.millrace.sql;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.RelatedTables.Related;
import dev.millrace.sql.state.TableNames;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds empty tables with one query for a hundred: see {@link SqlSink#areEmpty}. */
final class EmptyTables {
  private static final Logger LOG = LoggerFactory.getLogger(EmptyTables.class);

  /** A transaction locks each table that it reads, and SQLite allows 500 parts in a UNION. */
  private static final int TABLES_AT_ONCE = 100;

  private final Database database;
  private final Dialect dialect;
  private final TableOptions config;

  /**
   * @param condition true in SQL if the table was emptied
   */
  private record Test(Namespace collection, String condition) {}

  EmptyTables(Database database, TableOptions config) {
    this.database = database;
    this.dialect = database.dialect();
    this.config = config;
  }

  Map<Namespace, Boolean> among(Set<Namespace> collections) {
    List<Test> tests = database.read("listing the tables in", it -> tests(it, collections));
    Map<Namespace, Boolean> results = new HashMap<>();
    int size = Math.min(TABLES_AT_ONCE, database.tablesAtOnce());
    for (int from = 0; from < tests.size(); from += size) {
      run(tests.subList(from, Math.min(tests.size(), from + size)), results);
    }
    return results;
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
            dialect.dml().hasElementsSql(FieldRules.steps(child.path())),
            config.softDeletes() ? " AND deleted_at IS NULL" : "");
  }

  /** Leaves out a table that is missing, locked or forbidden: its next write deals with that. */
  private void run(List<Test> tests, Map<Namespace, Boolean> results) {
    StringJoiner query = new StringJoiner(" UNION ALL ");
    for (int i = 0; i < tests.size(); i++) {
      query.add("SELECT '%s' WHERE %s".formatted(i, tests.get(i).condition()));
    }
    try {
      List<String> found =
          database.read(
              "looking for empty tables in",
              connection -> {
                Queries.enqueue(connection, dialect.locks().shortTimeoutSql());
                return Queries.texts(connection, query.toString());
              });
      for (int i = 0; i < tests.size(); i++) {
        results.merge(
            tests.get(i).collection(), found.contains(Integer.toString(i)), Boolean::logicalOr);
      }
    } catch (MillraceException e) {
      if (!(e.getCause() instanceof SQLException cause)
          || !dialect.errors().classify(cause).mayAffectOnlyOneTable()) {
        throw e;
      }
      if (tests.size() > 1) {
        tests.forEach(it -> run(List.of(it), results));
      } else {
        LOG.info(
            "cannot find out whether the table of {} is empty: {}",
            tests.getFirst().collection(),
            dialect.errors().reason(cause));
      }
    }
  }
}
