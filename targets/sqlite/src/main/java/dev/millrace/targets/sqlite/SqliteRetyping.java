package dev.millrace.targets.sqlite;

import dev.millrace.model.Failure;
import dev.millrace.sql.database.Queries;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Changes the type of a column, which SQLite cannot do in place. The statements drop the column,
 * add an empty one and recreate its indexes.
 */
final class SqliteRetyping {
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

  private SqliteRetyping() {}

  /** Returns the statements that give these columns their new types. */
  static List<String> statements(
      Connection connection, String table, Map<FieldColumn, FieldColumn> columns)
      throws SQLException {
    Map<String, String> indexes = new LinkedHashMap<>();
    for (FieldColumn column : columns.keySet()) {
      refuseConstraints(connection, table, column.name());
      indexes.putAll(Queries.pairs(connection, INDEXES, table, column.name()));
    }
    List<String> statements = new ArrayList<>();
    indexes.keySet().forEach(name -> statements.add("DROP INDEX " + SqliteDialect.quote(name)));
    columns.forEach((column, next) -> {
      String name = SqliteDialect.quote(column.name());
      statements.add("ALTER TABLE %s DROP COLUMN %s".formatted(SqliteDialect.quote(table), name));
      statements.addAll(
          SqliteDialect.INSTANCE
              .ddl()
              .addColumnsSql(
                  table, List.of(name + " " + SqliteValues.INSTANCE.definition(next.type()))));
    });
    statements.addAll(indexes.values());
    return statements;
  }

  /** Fails if the column has a constraint, default or collation, which DROP COLUMN would lose. */
  private static void refuseConstraints(Connection connection, String table, String column)
      throws SQLException {
    String definition =
        Queries.texts(
                connection,
                "SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ? COLLATE NOCASE",
                table)
            .getFirst();
    Pattern plain =
        Pattern.compile(
            "[(,]\\s*[\"`\\[]?"
                + Pattern.quote(column.replace("\"", "\"\""))
                + "[\"`\\]]?(\\s+\\w+)?\\s*[,)]");
    if (!plain.matcher(definition).find()) {
      throw Failure.fatal(
          "MR-SQLITE-COLUMNS",
          "column %s of table %s keeps its type, because SQLite would lose the constraint, default or collation in its definition. Remove that, run the command again, and restore it after the snapshot"
              .formatted(column, table));
    }
  }
}
