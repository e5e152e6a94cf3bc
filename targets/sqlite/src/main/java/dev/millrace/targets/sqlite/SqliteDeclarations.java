package dev.millrace.targets.sqlite;

import static dev.millrace.targets.sqlite.SqliteDialect.quote;

import dev.millrace.internal.log.Warning;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Changes the declared types of a table's columns in place, so that rows, views, indexes and
 * constraints stay. It edits {@code sqlite_schema}, as SQLite's page on ALTER TABLE describes for
 * changes that leave the stored content valid.
 *
 * <p>Every method works inside the open transaction.
 */
final class SqliteDeclarations {
  /** A comment, a quoted name or text, a word, or any other character except white space. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)--[^\n]*|/\\*.*?\\*/|(?:\"[^\"]*\")++|(?:'[^']*')++|(?:`[^`]*`)++|\\[[^]]*]|[\\w$[^\\p{ASCII}]]+|\\S");

  /** The indexes whose entries can depend on a number's type, as one on an expression does. */
  private static final String INDEXES =
      "SELECT name FROM pragma_index_list(?) WHERE origin <> 'pk' AND name NOT GLOB 'millrace_changed_at_*' AND name NOT GLOB 'millrace_mismatches_*'";

  private final Connection connection;
  private final String table;
  private final Map<String, String> declared;

  SqliteDeclarations(Connection connection, String table) throws SQLException {
    this.connection = connection;
    this.table = table;
    this.declared = new SqliteMetadata().columnTypes(connection, table);
  }

  /** Widens the columns of numbers that are too narrow for these values. */
  void widen(Map<String, NumberDeclaration> needed) throws SQLException {
    Map<String, String> types = new LinkedHashMap<>();
    needed.forEach((column, need) ->
        NumberDeclaration.named(declared.get(column))
            .filter(present -> present.with(need) != present)
            .ifPresent(present -> types.put(column, present.with(need).sql())));
    if (types.containsValue(NumberDeclaration.MIXED.sql())) {
      List<String> mixed = types.keySet().stream().filter(it -> "".equals(types.get(it))).toList();
      Warning.of(
              "MR-SQLITE-MISMATCH",
              "a column of table {table} has both doubles and integers beyond 2^53, so it loses its declared type: {column}",
              table,
              String.join(", ", mixed))
          .advice(
              "SQLite keeps all values exact, but in DuckDB you must write decode({column})::DOUBLE",
              mixed.getFirst())
          .risk(Warning.Risk.MISSES_VALUES)
          .log(SqliteDeclarations.class);
    }
    if (!types.isEmpty()) {
      try {
        for (String sql : statements(types)) {
          Queries.execute(connection, sql);
        }
      } finally {
        Queries.execute(connection, "PRAGMA writable_schema=OFF");
      }
    }
  }

  /** Returns the statements that replace the declarations of older versions in these columns. */
  List<String> upgradeSql(Map<String, ColumnType> columns) throws SQLException {
    Map<String, String> types = new LinkedHashMap<>();
    for (Map.Entry<String, ColumnType> column : columns.entrySet()) {
      String name = column.getKey();
      if (column.getValue() == ColumnType.TIMESTAMP && "TEXT".equals(declared.get(name))) {
        types.put(name, SqliteValues.DATETIME);
      } else if (column.getValue() == ColumnType.NUMBER && "NUMERIC".equals(declared.get(name))) {
        types.put(name, narrowest(quote(name)).sql());
      }
    }
    return types.isEmpty() ? List.of() : statements(types);
  }

  private NumberDeclaration narrowest(String column) throws SQLException {
    if (hasRow("typeof(%s) = 'real'".formatted(column))) {
      boolean wouldRound = hasRow("%1$s <> CAST(%1$s AS REAL)".formatted(column));
      return wouldRound ? NumberDeclaration.MIXED : NumberDeclaration.REAL;
    }
    long limit = NumberDeclaration.EXACT_IN_DOUBLE;
    boolean isLarge = hasRow("%s NOT BETWEEN %s AND %s".formatted(column, -limit, limit));
    return isLarge ? NumberDeclaration.BIGINT : NumberDeclaration.INTEGER;
  }

  private boolean hasRow(String condition) throws SQLException {
    return Queries.any(
        connection, "SELECT 1 FROM %s WHERE %s LIMIT 1".formatted(quote(table), condition));
  }

  /** Returns none for a user's STRICT table, which allows few types and checks values itself. */
  private List<String> statements(Map<String, String> types) throws SQLException {
    if (Queries.any(connection, "SELECT 1 FROM pragma_table_list(?) WHERE strict", table)) {
      return List.of();
    }
    SqliteDml dml = new SqliteDml();
    String row = "type = 'table' AND name = %s COLLATE NOCASE".formatted(dml.literal(table));
    String create =
        Queries.texts(connection, "SELECT sql FROM sqlite_schema WHERE " + row).getFirst();
    int version = Integer.parseInt(Queries.texts(connection, "PRAGMA schema_version").getFirst());
    List<String> statements = new ArrayList<>();
    statements.add("PRAGMA writable_schema=ON");
    statements.add(
        "UPDATE sqlite_schema SET sql = %s WHERE %s"
            .formatted(dml.literal(edited(create, types)), row));
    // A new version makes every connection read the definition again.
    statements.add("PRAGMA schema_version=" + (version + 1));
    statements.add("PRAGMA writable_schema=OFF");
    Queries.texts(connection, INDEXES, table).forEach(it -> statements.add("REINDEX " + quote(it)));
    types.forEach((column, type) -> {
      // SQLite stores a whole REAL as an integer, which only the declaration turns back.
      if (type.isEmpty() && !NumberDeclaration.BIGINT.sql().equals(declared.get(column))) {
        statements.add(
            "UPDATE %1$s SET %2$s = CAST(%2$s AS REAL) WHERE typeof(%2$s) = 'integer' AND %2$s = CAST(%2$s AS REAL)"
                .formatted(quote(table), quote(column)));
      }
    });
    return statements;
  }

  /** Replaces types in a CREATE TABLE statement, which lists the columns in their order. */
  private String edited(String create, Map<String, String> types) throws SQLException {
    List<String> columns =
        Queries.texts(connection, "SELECT name FROM pragma_table_xinfo(?)", table);
    StringBuilder edited = new StringBuilder();
    Matcher token = TOKEN.matcher(create);
    int depth = 0;
    int column = 0;
    int place = 0;
    while (token.find() && column < columns.size()) {
      String text = token.group();
      String type = types.get(columns.get(column));
      if (text.equals("(") || text.equals(")")) {
        depth += text.equals("(") ? 1 : -1;
      } else if (depth == 1 && text.equals(",")) {
        column++;
        place = 0;
      } else if (depth == 1 && !text.startsWith("--") && !text.startsWith("/*")) {
        // The name is first. The present type follows, unless the column has none.
        boolean hasType = !"".equals(declared.get(columns.get(column)));
        if (place++ == (hasType ? 1 : 0) && type != null) {
          token.appendReplacement(edited, hasType ? type : "$0 " + type);
        }
      }
    }
    return token.appendTail(edited).toString();
  }
}
