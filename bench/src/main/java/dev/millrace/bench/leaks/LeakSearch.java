package dev.millrace.bench.leaks;

import dev.millrace.api.PipelineInfo;
import dev.millrace.bench.process.ComparedPipeline.Running;
import dev.millrace.bench.process.Program;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.lab.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs a mirror, a scan, the audit and views into PostgreSQL, in one process of Millrace. Each
 * round waits for the mirror and the small views, so a slow machine does not merge the work of
 * several rounds.
 */
public final class LeakSearch {
  /** Makes the large views outgrow the memory that Millrace gives each view. */
  public static final int LARGE_ATTACHMENT_BYTES = 500_000;

  /** With fewer, one leaked object in each round could go unnoticed. */
  public static final int FEWEST_ROUNDS = 48;

  private static final int FOOTPRINTS = 4;

  /** A count can rise a few times by chance, so the search continues while one is suspected. */
  private static final int MOST_FOOTPRINTS = 8;

  private static final int ATTEMPTS = 3;
  private static final Duration DEADLINE = Duration.ofMinutes(3);
  private static final Set<String> NO_SUCH_TABLE_OR_COLUMN = Set.of("42P01", "42703");

  private final RollingShop shop;
  private final Running millrace;
  private final Connection target;

  @FunctionalInterface
  private interface Condition {
    boolean holds() throws IOException, SQLException;
  }

  private LeakSearch(RollingShop shop, Running millrace, Connection target) {
    this.shop = shop;
    this.millrace = millrace;
    this.target = target;
  }

  /** Returns a line for each thing that does not level off. */
  public static List<String> run(long rounds, int attachmentBytes, Consumer<String> progress)
      throws Exception {
    Path folder = Files.createTempDirectory("millrace-leaks-");
    try (MongoServers mongo = MongoServers.builder().oplogMegabytes(1_024).start();
        PostgresServer postgres = PostgresServer.builder().fsync(false).start();
        Connection target = DriverManager.getConnection(postgres.url())) {
      RollingShop shop = new RollingShop(mongo.client().getDatabase("shop"), attachmentBytes);
      int port = Ports.free();
      String config = config(port, mongo.uri("shop"), postgres.uri());
      Program program =
          Program.onClassPath(
              Files.writeString(folder.resolve("millrace.yaml"), config),
              "-Xmx512m",
              "-XX:SoftRefLRUPolicyMSPerMB=0",
              "-Djava.io.tmpdir=" + folder);
      try (Running millrace = new Running(program, program.start(), port)) {
        return new LeakSearch(shop, millrace, target).search(rounds, folder, progress);
      }
    } finally {
      Folders.delete(folder);
    }
  }

  private static String config(int port, String source, String postgres) {
    // The driver's cache is bounded, but fills so slowly that it would look like a leak.
    String target = postgres + "?preparedStatementCacheQueries=0";
    return """
    http: {port: %1$d}
    pipelines:
      - name: mirror
        source: {uri: '%2$s', collections: [orders, customers]}
        sink: {type: postgres, url: '%3$s', schema: mirror}
        audit: {interval: 200ms}
      - name: scan
        source: {uri: '%2$s', collections: [orders], scan: always, scan_every: 50ms}
        sink: {type: postgres, url: '%3$s', schema: scan}
      - name: views
        source: {uri: '%2$s', views: %4$s, scan_every: 1s}
        sink: {type: postgres, url: '%3$s', schema: views}
        audit: {interval: 3s}
      - name: large
        source: {uri: '%2$s', views: %5$s}
        sink: {type: postgres, url: '%3$s', schema: large}
    """
        .formatted(
            port, source, target, RollingShop.VIEWS.keySet(), RollingShop.LARGE_VIEWS.keySet());
  }

  /**
   * A restart releases what a pipeline has leaked, so the rounds before it prove nothing. On a busy
   * machine, a timeout can cause one.
   */
  private List<String> search(long rounds, Path temporaryFolder, Consumer<String> progress)
      throws Exception {
    awaitFastTables();
    awaitSlowTables();
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      long restarts = restarts();
      List<Footprint> footprints = new ArrayList<>();
      while (restarts() == restarts) {
        if (isConclusive(footprints)) {
          return Growth.in(footprints);
        }
        runRounds(Math.ceilDiv(rounds, FOOTPRINTS));
        footprints.add(Footprint.of(millrace.process().pid(), temporaryFolder));
        progress.accept(
            "after %,d rounds: %s"
                .formatted(shop.round() - RollingShop.SIZE, footprints.getLast()));
      }
      progress.accept("a pipeline has restarted, so the counts begin again");
    }
    throw new IOException("the pipelines keep restarting:\n" + millrace.program().logTail());
  }

  private static boolean isConclusive(List<Footprint> footprints) {
    return footprints.size() == MOST_FOOTPRINTS
        || (footprints.size() >= FOOTPRINTS && Growth.in(footprints).isEmpty());
  }

  private void runRounds(long rounds) throws Exception {
    long audited = millrace.audited();
    for (long round = 0; round < rounds; round++) {
      shop.advance();
      awaitFastTables();
    }
    awaitSlowTables();
    await("the audit", () -> millrace.audited() >= audited + RollingShop.SIZE);
  }

  private void awaitFastTables() throws Exception {
    awaitRound("mirror", Set.of("orders"));
    awaitRound("views", RollingShop.VIEWS.keySet());
  }

  /** These work at their own pace, because waiting for them would make each round take seconds. */
  private void awaitSlowTables() throws Exception {
    awaitRound("scan", Set.of("orders"));
    awaitRound("large", RollingShop.LARGE_VIEWS.keySet());
  }

  private void awaitRound(String schema, Set<String> tables) throws Exception {
    for (String table : tables) {
      String name = schema + "." + table;
      await("the last change in " + name, () -> hasLastRound(name));
    }
  }

  private boolean hasLastRound(String table) throws SQLException {
    try (Statement statement = target.createStatement();
        ResultSet row =
            statement.executeQuery("SELECT FROM " + table + " WHERE round = " + shop.round())) {
      return row.next();
    } catch (SQLException e) {
      if (NO_SUCH_TABLE_OR_COLUMN.contains(e.getSQLState())) {
        return false;
      }
      throw e;
    }
  }

  private long restarts() throws IOException {
    return millrace.pipelines().stream().mapToLong(PipelineInfo::restarts).sum();
  }

  private void await(String what, Condition condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.holds()) {
      millrace.requireAlive();
      if (System.nanoTime() - start > DEADLINE.toNanos()) {
        throw new IOException(
            "timed out waiting for " + what + ":\n" + millrace.program().logTail());
      }
      Thread.sleep(20);
    }
  }
}
