package dev.millrace.cli.copy;

import dev.millrace.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A SQL database, and what its users do to it between two copies. */
abstract class ChangingTarget implements AutoCloseable {
  static final Predicate<String> OWN_TABLES = name -> name.startsWith("millrace_");

  /** The argument of {@code copy}. */
  final String address;

  private final String jdbc;
  private final String listTables;

  private ChangingTarget(String address, String jdbc, String listTables) {
    this.address = address;
    this.jdbc = jdbc;
    this.listTables = listTables;
  }

  abstract void backUp() throws IOException, SQLException;

  abstract void restore() throws IOException, SQLException;

  abstract String emptying(String table);

  @Override
  public void close() throws SQLException {}

  Set<String> tables() throws SQLException {
    return run(jdbc, listTables);
  }

  void empty(Predicate<String> names) throws SQLException {
    for (String table : tables().stream().filter(names).toList()) {
      run(jdbc, emptying(table));
    }
  }

  void drop(Predicate<String> names) throws SQLException {
    for (String table : tables().stream().filter(names).toList()) {
      run(jdbc, "DROP TABLE " + table);
    }
  }

  /** Each row as {@code id|name|total}, from the columns that a report would use. */
  Set<String> rows(String table) throws SQLException {
    if (!tables().contains(table) || run(jdbc, "SELECT 1 FROM " + table + " LIMIT 1").isEmpty()) {
      return Set.of();
    }
    return run(
        jdbc,
        "SELECT id || '|' || coalesce(name, 'NULL') || '|' || coalesce(CAST(total AS TEXT), 'NULL') FROM "
            + table);
  }

  private static Set<String> run(String url, String sql) throws SQLException {
    Set<String> values = new TreeSet<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          values.add(rows.getString(1));
        }
      }
    }
    return values;
  }

  static ChangingTarget sqlite(Path folder) {
    Path file = folder.resolve("shop.db");
    Path backup = folder.resolve("backup.db");
    String jdbc = "jdbc:sqlite:" + file;
    return new ChangingTarget(
        file.toString(), jdbc, "SELECT name FROM sqlite_master WHERE type = 'table'") {
      @Override
      void backUp() throws IOException, SQLException {
        Files.deleteIfExists(backup);
        run(jdbc, "VACUUM INTO '%s'".formatted(backup));
      }

      @Override
      void restore() throws IOException {
        for (String suffix : List.of("", "-wal", "-shm")) {
          Files.deleteIfExists(Path.of(file + suffix));
        }
        Files.copy(backup, file);
      }

      @Override
      String emptying(String table) {
        return "DELETE FROM " + table;
      }
    };
  }

  static ChangingTarget postgres() {
    String database = Lab.freshName("copies");
    String backup = database + "_backup";
    Lab.postgres().createDatabase(database);
    return new ChangingTarget(
        Lab.postgres().uri(database),
        Lab.postgres().url(database),
        "SELECT tablename FROM pg_tables WHERE schemaname = 'public'") {
      @Override
      void backUp() throws SQLException {
        replace(backup, database);
      }

      @Override
      void restore() throws SQLException {
        replace(database, backup);
      }

      private void replace(String to, String from) throws SQLException {
        remove(to);
        run(Lab.postgres().url(), "CREATE DATABASE %s TEMPLATE %s".formatted(to, from));
      }

      private void remove(String name) throws SQLException {
        run(Lab.postgres().url(), "DROP DATABASE IF EXISTS %s WITH (FORCE)".formatted(name));
      }

      @Override
      String emptying(String table) {
        return "TRUNCATE " + table;
      }

      @Override
      public void close() throws SQLException {
        remove(database);
        remove(backup);
      }
    };
  }
}
