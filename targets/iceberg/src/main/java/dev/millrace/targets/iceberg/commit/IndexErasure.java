package dev.millrace.targets.iceberg.commit;

import dev.millrace.targets.iceberg.storage.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/**
 * Removes the ids of deleted rows from the local index files. SQLite leaves them in unused space,
 * and an index that no process updates has them as rows. An empty file beside each index has the
 * time of its last turn.
 */
public record IndexErasure(Instant now, Duration every) {

  List<Path> dueIn(Path folder) {
    return Unchecked.get(() -> {
      try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
        return files
            .filter(it -> it.toString().endsWith(".db"))
            .filter(it -> stamp(it).toFile().lastModified() <= now.minus(every).toEpochMilli())
            .toList();
      }
    });
  }

  /**
   * Rewrites an index without its unused space. A locked index is skipped, and tried again at the
   * next turn.
   */
  void erase(Path file, boolean keepsRows) {
    Properties options = new Properties();
    options.setProperty("busy_timeout", "0");
    // A plain VACUUM would need as much room in the temporary folder.
    Path copy = Path.of(file + ".copy");
    try (Connection connection =
            DriverManager.getConnection("jdbc:sqlite:" + file.toUri(), options);
        Statement statement = connection.createStatement()) {
      for (String sql : IndexFile.SETUP) {
        statement.execute(sql);
      }
      if (!keepsRows) {
        statement.executeUpdate(
            "BEGIN; DELETE FROM tables; DELETE FROM files; DELETE FROM rows; COMMIT");
      }
      delete(copy);
      try (PreparedStatement vacuum = connection.prepareStatement("VACUUM INTO ?")) {
        vacuum.setString(1, copy.toString());
        vacuum.execute();
        if (connection
                .unwrap(SQLiteConnection.class)
                .getDatabase()
                .restore("main", copy.toString(), null)
            != 0) {
          throw new SQLException("cannot restore its copy");
        }
      } finally {
        delete(copy);
      }
      statement.execute("PRAGMA wal_checkpoint(TRUNCATE)");
    } catch (SQLException e) {
      if (e.getErrorCode() == SQLiteErrorCode.SQLITE_BUSY.code) {
        return;
      }
      throw new IllegalStateException("cannot rewrite " + file, e);
    }
    Unchecked.get(
        () -> Files.setLastModifiedTime(Files.write(stamp(file), new byte[0]), FileTime.from(now)));
  }

  private static void delete(Path file) {
    Unchecked.get(() -> Files.deleteIfExists(file));
  }

  private static Path stamp(Path file) {
    return Path.of(file + ".erased");
  }
}
