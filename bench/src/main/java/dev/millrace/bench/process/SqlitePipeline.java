package dev.millrace.bench.process;

import dev.millrace.lab.Folders;
import dev.millrace.lab.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.sqlite.SQLiteJDBCLoader;

/** {@code ./millrace run} with its defaults, from one database into a new SQLite file. */
public final class SqlitePipeline implements AutoCloseable {
  private final String uri;
  private final Path folder = Files.createTempDirectory("millrace-bench-");

  public SqlitePipeline(String uri) throws IOException {
    this.uri = uri;
  }

  public static String versions() {
    return "sqlite-jdbc " + SQLiteJDBCLoader.getVersion();
  }

  /** Takes the snapshot in a process that ends with it. */
  public Cost snapshot() throws IOException, InterruptedException {
    return Cost.of(program("only"));
  }

  /** The program that delivers changes until it is stopped. */
  public Program following() throws IOException {
    return program("initial");
  }

  private Program program(String snapshot) throws IOException {
    String yaml =
        """
        http: {port: %d}
        pipelines:
          - name: bench
            source: {uri: '%s'}
            sink: {type: sqlite, file: '%s'}
            snapshot: %s
        """
            .formatted(Ports.free(), uri, file(), snapshot);
    return Program.launched(Files.writeString(folder.resolve("millrace.yaml"), yaml));
  }

  public Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:sqlite:" + file());
  }

  /** Creates the tables and indexes of the other file that this one lacks, without rows. */
  public void addTablesOf(SqlitePipeline other) throws SQLException {
    try (Connection connection = connect();
        PreparedStatement attach = connection.prepareStatement("ATTACH ? AS other");
        Statement statement = connection.createStatement()) {
      attach.setString(1, other.file().toString());
      attach.execute();
      String definitions;
      try (ResultSet row =
          statement.executeQuery(
              """
              SELECT group_concat(sql, ';' ORDER BY rowid) FROM other.sqlite_schema
              WHERE name NOT IN (SELECT name FROM main.sqlite_schema)
              """)) {
        definitions = row.next() ? Objects.toString(row.getString(1), "") : "";
      }
      statement.executeUpdate("DETACH other; BEGIN; " + definitions + "; COMMIT");
    }
  }

  private Path file() {
    return folder.resolve("bench.db");
  }

  @Override
  public void close() throws IOException {
    Folders.delete(folder);
  }
}
