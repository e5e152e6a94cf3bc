package dev.millrace.targets.sqlite;

import static dev.millrace.targets.sqlite.SqliteDialect.quote;

import dev.millrace.model.Failure;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlErrors;
import dev.millrace.sql.database.SqlRetyping;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Changes the type of a column, which SQLite cannot do in place. The statements drop the column,
 * put another in its place, and recreate its indexes.
 */
final class SqliteRetyping implements SqlRetyping {
  /**
   * Finds the indexes of table ?1 that may use column ?2. Also searches their SQL, because the
   * column may appear only in an expression or a WHERE clause.
   */
  private static final String INDEXES =
      """
      SELECT s.name, s.sql FROM sqlite_schema s
      WHERE s.type = 'index' AND s.tbl_name = ?1 COLLATE NOCASE AND s.sql IS NOT NULL
        AND (instr(lower(s.sql), lower(?2))
          OR EXISTS (SELECT 1 FROM pragma_index_info(s.name) i WHERE i.name = ?2))
      """;

  private static final String TRIAL_NAME = "millrace_trial_column";

  /** The table's own SQL counts if it names the column a second time, as a CHECK does. */
  private static final String NAMING_TRIAL =
      """
      SELECT CASE WHEN name = ?1 COLLATE NOCASE THEN 'a constraint or generated column'
        WHEN type = 'table' THEN 'a foreign key of ' || name ELSE type || ' ' || name END
      FROM sqlite_schema
      WHERE type <> 'index' AND CASE WHEN name = ?1 COLLATE NOCASE
        THEN sql GLOB '*' || ?2 || '*' || ?2 || '*' ELSE instr(sql, ?2) END
      ORDER BY 1
      """;

  private static final String OWN_DEFINITION =
      "the constraint, default or collation in its definition";

  /** Returns the statements that give these columns their new types, without their values. */
  static List<String> emptying(
      Connection connection, String table, Map<FieldColumn, FieldColumn> columns)
      throws SQLException {
    List<String> statements = new ArrayList<>();
    for (Map.Entry<FieldColumn, FieldColumn> each : columns.entrySet()) {
      String name = each.getKey().name();
      String definition =
          quote(name) + " " + SqliteValues.INSTANCE.definition(each.getValue().type());
      statements.addAll(
          replacing(
              connection,
              table,
              name,
              SqliteDialect.INSTANCE.ddl().addColumnsSql(table, List.of(definition))));
    }
    return statements;
  }

  @Override
  public List<String> replaceSql(
      Connection connection, String table, FieldColumn column, FieldColumn filled)
      throws SQLException {
    return replacing(
        connection, table, column.name(), List.of(renameSql(table, filled.name(), column.name())));
  }

  private static List<String> replacing(
      Connection connection, String table, String column, List<String> adding) throws SQLException {
    if (!hasPlainDefinition(connection, table, column)) {
      throw Failure.fatal(
          "MR-SQLITE-COLUMNS",
          "column %s of table %s keeps its type, because SQLite would lose %s. Remove that, run the command again, and restore it afterwards"
              .formatted(column, table, OWN_DEFINITION));
    }
    Map<String, String> indexes = Queries.pairs(connection, INDEXES, table, column);
    List<String> statements = new ArrayList<>();
    indexes.keySet().forEach(name -> statements.add("DROP INDEX " + quote(name)));
    statements.add("ALTER TABLE %s DROP COLUMN %s".formatted(quote(table), quote(column)));
    statements.addAll(adding);
    statements.addAll(indexes.values());
    return statements;
  }

  private static String renameSql(String table, String column, String name) {
    return "ALTER TABLE %s RENAME COLUMN %s TO %s"
        .formatted(quote(table), quote(column), quote(name));
  }

  /** False if the column has a constraint, default or collation, which DROP COLUMN would lose. */
  private static boolean hasPlainDefinition(Connection connection, String table, String column)
      throws SQLException {
    String definition =
        Queries.texts(
                connection,
                "SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ? COLLATE NOCASE",
                table)
            .getFirst();
    return Pattern.compile(
            "[(,]\\s*[\"`\\[]?"
                + Pattern.quote(column.replace("\"", "\"\""))
                + "[\"`\\]]?(\\s+\\w+)?\\s*[,)]")
        .matcher(definition)
        .find();
  }

  @Override
  public List<String> uses(Connection connection, String table, String column) throws SQLException {
    List<String> uses = SqliteAttachments.columnUsers(connection, table, column);
    if (!hasPlainDefinition(connection, table, column)) {
      uses.add(OWN_DEFINITION);
    }
    return uses;
  }

  /**
   * SQLite records no dependencies. But a rename edits the SQL of exactly those objects that name
   * the column, and it does not touch the rows.
   */
  @Override
  public List<String> obstacles(
      Connection connection, String table, FieldColumn column, FieldColumn next)
      throws SQLException {
    List<String> found = new ArrayList<>();
    if (!hasPlainDefinition(connection, table, column.name())) {
      found.add(OWN_DEFINITION);
    }
    Queries.execute(connection, "SAVEPOINT millrace_trial");
    try {
      Queries.execute(connection, renameSql(table, column.name(), TRIAL_NAME));
      found.addAll(Queries.texts(connection, NAMING_TRIAL, table, TRIAL_NAME));
    } catch (SQLException e) {
      SqlErrors errors = SqliteDialect.INSTANCE.errors();
      if (!errors.classify(e).mayAffectOnlyOneTable()) {
        throw e;
      }
      found.add("an invalid object in the database (%s)".formatted(errors.reason(e)));
    }
    Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_trial");
    Queries.execute(connection, "RELEASE SAVEPOINT millrace_trial");
    return found;
  }

  @Override
  public boolean isPublished(Connection connection, String table) {
    return false;
  }

  @Override
  public List<String> lockSql(String table) {
    return List.of();
  }

  @Override
  public String documentWith(String field, OptionalColumns columns) {
    return "CAST(document AS TEXT)";
  }
}
