package dev.millrace.targets.iceberg.commit;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.iceberg.storage.TemporaryFolder;
import dev.millrace.targets.iceberg.storage.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

/**
 * The SQLite file with the {@link RowIndex} of each table. It is only a cache: a damaged one is
 * deleted. Each user takes the first file that no other has locked. For one thread.
 */
public final class IndexFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IndexFile.class);
  private static final int MAX_FILES = 100;
  static final List<String> SETUP =
      List.of(
          "PRAGMA locking_mode = EXCLUSIVE",
          "BEGIN EXCLUSIVE",
          "COMMIT",
          "PRAGMA journal_mode = WAL",
          "PRAGMA synchronous = NORMAL",
          "PRAGMA cache_size = -65536",
          "PRAGMA journal_size_limit = 67108864",
          "CREATE TABLE IF NOT EXISTS tables (number INTEGER PRIMARY KEY, id TEXT UNIQUE, snapshot INTEGER, checksum INTEGER, meaning TEXT)",
          "CREATE TABLE IF NOT EXISTS files (number INTEGER PRIMARY KEY, tbl INTEGER, location TEXT, delete_files TEXT, deleted BLOB, UNIQUE (tbl, location))",
          "CREATE TABLE IF NOT EXISTS rows (place INTEGER PRIMARY KEY, tbl INTEGER, id TEXT, hash INTEGER)",
          "CREATE INDEX IF NOT EXISTS rows_by_id ON rows (tbl, id)");

  private final Path folder;
  private final String purpose;
  private final Map<String, PreparedStatement> statements = new HashMap<>();
  private @Nullable Connection connection;
  private int slot = 1;

  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  interface RowAction {
    void accept(ResultSet row) throws SQLException;
  }

  /** Opens the file at its first use. */
  public IndexFile(Path folder, String purpose) {
    this.folder = folder;
    this.purpose = purpose;
  }

  private Path file(String suffix) {
    return folder.resolve("%s-v1-%s.db%s".formatted(purpose, slot, suffix));
  }

  private Connection open() throws SQLException {
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new SQLException(e.toString(), e);
    }
    Properties options = new Properties();
    options.setProperty("jdbc.get_generated_keys", "false");
    options.setProperty("busy_timeout", "0");
    for (slot = 1; ; slot++) {
      Connection opened = DriverManager.getConnection("jdbc:sqlite:" + file("").toUri(), options);
      try (Statement statement = opened.createStatement()) {
        for (String sql : SETUP) {
          statement.execute(sql);
        }
        if (TemporaryFolder.isReplaced()) {
          statement.execute("PRAGMA temp_store = MEMORY");
        }
        opened.setAutoCommit(false);
        return opened;
      } catch (SQLException e) {
        opened.close();
        if (e.getErrorCode() != SQLiteErrorCode.SQLITE_BUSY.code || slot == MAX_FILES) {
          throw e;
        }
      }
    }
  }

  private Connection connection() throws SQLException {
    if (connection == null) {
      connection = open();
    }
    return connection;
  }

  private PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection().prepareStatement(sql);
      statements.put(sql, statement);
    }
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
    return statement;
  }

  void update(String sql, Object... parameters) {
    try {
      prepare(sql, parameters).executeUpdate();
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  void forEach(String sql, RowAction action, Object... parameters) {
    try (ResultSet rows = prepare(sql, parameters).executeQuery()) {
      while (rows.next()) {
        action.accept(rows);
      }
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  <T> List<T> list(String sql, RowReader<T> reader, Object... parameters) {
    List<T> all = new ArrayList<>();
    forEach(sql, row -> all.add(reader.read(row)), parameters);
    return all;
  }

  boolean isAt(Path path) {
    return file("").equals(path);
  }

  boolean exists() {
    return Files.exists(file(""));
  }

  /** Frees the cached pages beyond this size. */
  void limitCache(int kibibytes) {
    // SQLite runs this pragma when it is prepared, so the statement cannot be kept.
    try (Statement statement = connection().createStatement()) {
      statement.execute("PRAGMA cache_size = -" + kibibytes);
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  void inTransaction(Runnable work) {
    try {
      try {
        work.run();
        connection().commit();
      } catch (RuntimeException e) {
        if (connection != null) {
          connection.rollback();
        }
        throw e;
      }
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  private MillraceException failed(SQLException e) {
    close();
    String remedy = "Free disk space, or set `sink.index_folder` to a writable folder";
    if (e.getErrorCode() == SQLiteErrorCode.SQLITE_CORRUPT.code
        || e.getErrorCode() == SQLiteErrorCode.SQLITE_NOTADB.code) {
      Stream.of("-wal", "")
          .forEach(suffix -> Unchecked.get(() -> Files.deleteIfExists(file(suffix))));
      remedy = "Millrace rebuilds it from the tables";
    }
    return Failure.transientFailure(
        "MR-ICEBERG-INDEX",
        "cannot use the index of rows in %s: %s. %s".formatted(folder, e.getMessage(), remedy),
        e);
  }

  @Override
  public void close() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      LOG.debug("cannot close the index in {}", folder, e);
    }
    connection = null;
    statements.clear();
  }
}
