package dev.millrace.bench.views;

import dev.millrace.bench.process.ComparedPipeline;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** {@code ./millrace run} from some views into a schema that is named after their database. */
final class FollowedViews implements AutoCloseable {
  private static final Duration ROW_POLL = Duration.ofNanos(500_000);
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final ComparedPipeline pipeline;
  private final ComparedPipeline.Running running;
  private final Connection connection;

  /** Takes the snapshot in one process, and starts another that follows the changes. */
  FollowedViews(MongoServers mongo, PostgresServer postgres, String database, List<String> views)
      throws IOException, SQLException, InterruptedException {
    pipeline =
        ComparedPipeline.intoPostgres(mongo.uri(database), postgres.uri(), database).ofViews(views);
    pipeline.snapshot();
    connection = DriverManager.getConnection(postgres.url());
    connection.setSchema(database);
    running = pipeline.followWithHeap(FollowedShop.HEAP_MEBIBYTES);
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  long number(String query) throws IOException, SQLException {
    running.requireAlive();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      return row.next() ? row.getLong(1) : 0;
    }
  }

  void await(String query, long expected) throws IOException, SQLException {
    long start = System.nanoTime();
    while (number(query) != expected) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IOException(
            "%s did not reach %d:%n%s".formatted(query, expected, running.program().logTail()));
      }
      LockSupport.parkNanos(ROW_POLL.toNanos());
    }
  }

  /** Fails if a row differs from its view. */
  void verify() throws IOException, InterruptedException {
    pipeline.verify();
  }

  @Override
  public void close() throws IOException, SQLException {
    try (pipeline;
        connection) {
      running.close();
    }
  }
}
