package dev.millrace.bench.views;

import dev.millrace.api.PipelineInfo;
import dev.millrace.bench.process.ComparedPipeline;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import dev.millrace.lab.ProcStat;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** {@code ./millrace run} from a shop into PostgreSQL: either its view, or only its customers. */
final class FollowedShop implements AutoCloseable {
  static final int HEAP_MEBIBYTES = 512;

  private static final String NEW_NAME = "renamed ";
  private static final Duration ROW_POLL = Duration.ofNanos(500_000);
  private static final Duration STATUS_POLL = Duration.ofMillis(250);
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  private final JoinedShop shop;
  private final boolean isView;
  private final String table;
  private final ComparedPipeline pipeline;
  private final ComparedPipeline.Running running;
  private final Connection connection;
  private final double snapshotSeconds;
  private int renamed;
  private String country = JoinedShop.FIRST_COUNTRY;

  /**
   * @param steps the different counts that the status showed while the change was unfinished
   * @param bytes the peak memory of the process
   */
  record WideChange(double seconds, int steps, long bytes) {}

  @FunctionalInterface
  private interface Condition {
    boolean holds() throws IOException, SQLException;
  }

  /** Takes the snapshot in one process, and starts another that follows the changes. */
  FollowedShop(JoinedShop shop, boolean isView, MongoServers mongo, PostgresServer postgres)
      throws IOException, SQLException, InterruptedException {
    String name = shop.database().getName();
    this.shop = shop;
    this.isView = isView;
    this.table = name + "." + (isView ? JoinedShop.VIEW : JoinedShop.CUSTOMERS);
    ComparedPipeline whole = ComparedPipeline.intoPostgres(mongo.uri(name), postgres.uri(), name);
    this.pipeline = isView ? whole.ofView(JoinedShop.VIEW) : whole;
    this.snapshotSeconds = pipeline.snapshot().seconds();
    this.connection = DriverManager.getConnection(postgres.url());
    this.running = pipeline.followWithHeap(HEAP_MEBIBYTES);
  }

  double snapshotSeconds() {
    return snapshotSeconds;
  }

  /** Renames the next customer, and returns the milliseconds until all its rows are readable. */
  double renameCustomer() throws IOException, SQLException {
    int customer = renamed++;
    String name = NEW_NAME + JoinedShop.key(customer);
    List<String> keys =
        isView ? shop.ordersOf(customer).toList() : List.of(JoinedShop.key(customer));
    String isDone = "id IN ('%s') AND name = '%s'".formatted(String.join("', '", keys), name);
    long start = System.nanoTime();
    shop.renameCustomer(customer, name);
    await(ROW_POLL, () -> count(isDone) == keys.size());
    return (System.nanoTime() - start) / 1e6;
  }

  /** Changes every row of the view with one update, and watches the status meanwhile. */
  WideChange renameCountry() throws IOException, SQLException {
    // The status counts a row slightly after it is readable.
    long before = (long) renamed * JoinedShop.ORDERS_PER_CUSTOMER;
    await(STATUS_POLL, () -> running.status().events() >= before);
    country = "The Netherlands";
    Set<Long> unfinished = new HashSet<>();
    long start = System.nanoTime();
    shop.renameCountry(country);
    await(
        STATUS_POLL,
        () -> {
          long rows = running.status().events() - before;
          if (rows > 0 && rows < shop.orders()) {
            unfinished.add(rows);
          }
          return rows >= shop.orders();
        });
    double seconds = (System.nanoTime() - start) / 1e9;
    return new WideChange(seconds, unfinished.size(), ProcStat.peakBytes(running.process().pid()));
  }

  /** Fails unless each row has the names that were written last, and the pipeline never failed. */
  void requireRight() throws IOException, SQLException {
    String isRight =
        "name = CASE WHEN %1$s < '%2$s' THEN '%3$s' ELSE '%4$s' END || %1$s"
                .formatted(
                    isView ? "customer" : "id",
                    JoinedShop.key(renamed),
                    NEW_NAME,
                    JoinedShop.FIRST_NAME)
            + (isView ? " AND country = '%s'".formatted(country) : "");
    long expected = isView ? shop.orders() : shop.customers();
    long right = count(isRight);
    long all = count("true");
    PipelineInfo status = running.status();
    if (right != expected || all != expected || status.restarts() > 0) {
      throw new IOException(
          "%s has %,d right rows of %,d, after %d restarts; expected %,d. The log:%n%s"
              .formatted(
                  table, right, all, status.restarts(), expected, running.program().logTail()));
    }
  }

  private void await(Duration pause, Condition condition) throws IOException, SQLException {
    long start = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IOException(
            "a change did not reach " + table + ":\n" + running.program().logTail());
      }
      LockSupport.parkNanos(pause.toNanos());
      running.requireAlive();
    }
  }

  private long count(String condition) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("SELECT count(*) FROM " + table + " WHERE " + condition)) {
      row.next();
      return row.getLong(1);
    }
  }

  @Override
  public void close() throws IOException, SQLException {
    try (pipeline;
        connection) {
      running.close();
    }
  }
}
