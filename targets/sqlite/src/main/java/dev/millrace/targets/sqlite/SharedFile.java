package dev.millrace.targets.sqlite;

import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets a checkpoint store borrow the connection of the pipeline's sink, between the sink's
 * transactions. A second connection is expensive: each one parses and holds the definitions of all
 * tables, and parses them again after another connection has created a table.
 *
 * <p>It opens its own connection if no sink is open, or if the sink is busy for too long.
 */
final class SharedFile implements Database {
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(1);
  private static final Map<Key, SqliteFile> OF_SINKS = new ConcurrentHashMap<>();

  private final Path file;
  private final Key key;
  private @Nullable SqliteFile own;
  private volatile boolean closed;

  private record Key(Path file, String pipeline) {}

  SharedFile(Path file, String pipeline) {
    this.file = file;
    this.key = new Key(file.toAbsolutePath(), pipeline);
  }

  /** Opens the connection of a sink, which is shared until it is closed. */
  static SqliteFile openForSink(Path file, String pipeline) {
    SqliteFile opened = SqliteFile.open(file);
    OF_SINKS.values().removeIf(SqliteFile::isClosed);
    OF_SINKS.put(new Key(file.toAbsolutePath(), pipeline), opened);
    return opened;
  }

  private @Nullable SqliteFile ofSink() {
    SqliteFile shared = OF_SINKS.get(key);
    return closed || shared == null || shared.isClosed() ? null : shared;
  }

  private <T> T on(@Nullable SqliteFile shared, Function<Database, T> work) {
    if (shared == null) {
      return work.apply(own());
    }
    if (!shared.reserve(LOCK_TIMEOUT)) {
      // The sink's connection is busy or closed, so use a separate one. But if the file was
      // deleted, wait for the busy connection, because a new one would create an empty file.
      return work.apply(shared.isClosed() || Files.exists(file) ? own() : shared);
    }
    try {
      return work.apply(shared);
    } finally {
      shared.release();
    }
  }

  private synchronized SqliteFile own() {
    if (closed) {
      throw closed(null);
    }
    if (own == null) {
      own = SqliteFile.open(file);
    }
    return own;
  }

  @Override
  public Dialect dialect() {
    return SqliteDialect.INSTANCE;
  }

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public void prepare() {
    on(
        ofSink(),
        database -> {
          database.prepare();
          return true;
        });
  }

  @Override
  public <T> T write(String doing, Work<T> work) {
    return on(ofSink(), database -> database.write(doing, work));
  }

  @Override
  public <T> T read(String doing, Work<T> work) {
    SqliteFile shared = ofSink();
    try {
      return on(shared, database -> database.read(doing, work));
    } catch (MillraceException e) {
      // If the sink has closed its connection meanwhile, read again on a separate one, because a
      // verification may still need the checkpoint store.
      if (shared != null && shared.isClosed()) {
        return own().read(doing, work);
      }
      throw e;
    }
  }

  @Override
  public MillraceException failure(SQLException e, String doing) {
    return SqliteFailures.of(e, doing, file);
  }

  @Override
  public MillraceException closed(@Nullable RuntimeException cause) {
    return SqliteFile.closed(file, cause);
  }

  /**
   * Closes only its own connection. A transaction on the sink's connection continues until it is
   * complete or the sink is closed.
   */
  @Override
  public synchronized void close() {
    closed = true;
    if (own != null) {
      own.close();
    }
  }
}
