package dev.millrace.bench.benchmarks;

import dev.millrace.bench.contenders.BareCrate;
import dev.millrace.bench.contenders.Contenders.Entry;
import dev.millrace.bench.contenders.CopyContenders;
import dev.millrace.bench.process.SqlitePipeline;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.bson.BsonTimestamp;
import org.postgresql.util.DriverInfo;

/**
 * `bench/run sql`: compares snapshots into databases with upserts of prepared JSON by their drivers
 * alone.
 */
public final class SqlBench {
  private static final String USAGE =
      """
      bench/run sql [--documents N] [--size BYTES] …

      Includes CrateDB if the variable CRATEDB_URL is set.

        --documents N   documents in the collection (default 600,000)
        --size BYTES    approximate size of a document (default 1,024)
      """;

  private static final String DATABASE = "bench";
  private static final long WARM_UP = 300_000;

  static final String INTO_SQLITE = "snapshot into SQLite ÷ upserts of ready rows";

  private final long documents;
  private final int size;
  private final Set<String> only;
  private final Rounds rounds;
  private final Results results = new Results();
  private final Report report = new Report(results, "document", "postgres");

  private SqlBench(Options options) {
    this.documents = options.number("--documents", 600_000);
    this.size = (int) options.number("--size", 1_024);
    this.rounds = new Rounds(options, 3, Math.min(WARM_UP, documents));
    this.only = rounds.only(CopyContenders.names(CopyContenders.databases()));
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = new HashSet<>(Rounds.VALUED);
    valued.addAll(List.of("--documents", "--size"));
    return new SqlBench(new Options(args, valued, Set.of())).run();
  }

  public static String usage() {
    return USAGE
        + Rounds.USAGE.formatted(
            "3",
            String.join(",", CopyContenders.names(CopyContenders.databases())),
            "documents",
            String.format(Locale.ROOT, "%,d", WARM_UP));
  }

  private Report run() throws Exception {
    try (MongoServers mongo = MeasuredMongo.start();
        PostgresServer postgres = server()) {
      report.versions(mongo.client(), versions(postgres));
      report.head(setting());
      CopyBench.fill(mongo, Scenario.WARM_UP_DATABASE, Scenario.eachWarmUp(rounds.warmUp()), size);
      CopyBench.fill(mongo, DATABASE, documents, size);
      List<Entry> entries =
          CopyContenders.databases().stream().filter(entry -> only.contains(entry.name())).toList();
      rounds.run(
          entries, scenario(mongo, postgres), stream -> removeSchema(postgres, stream), results);
      bars();
    }
    return report;
  }

  private void bars() {
    report.ratioBar(INTO_SQLITE, CopyContenders.SQLITE, CopyContenders.UPSERT, 0.7);
    report.ratioBar(
        "SQLite with typed columns ÷ such upserts",
        CopyContenders.TYPED_SQLITE,
        CopyContenders.TYPED_UPSERT,
        0.8);
    CopyContenders.BARE_POSTGRES.stream()
        .filter(results::has)
        .max(Comparator.comparingDouble(results::rate))
        .ifPresent(fastest ->
            report.ratioBar(
                "snapshot into PostgreSQL ÷ upserts of ready rows",
                CopyContenders.POSTGRES,
                fastest,
                1));
    report.ratioBar(
        "PostgreSQL with typed columns ÷ such upserts",
        CopyContenders.TYPED_POSTGRES,
        CopyContenders.TYPED_ARRAYS,
        0.8);
    report.ratioBar(
        "snapshot into CrateDB ÷ its bulk upserts",
        CopyContenders.CRATE,
        CopyContenders.BULK_CRATE,
        0.9);
  }

  public static String versions(PostgresServer postgres) {
    return "PostgreSQL %s, pgjdbc %s, %s"
            .formatted(postgres.version(), DriverInfo.DRIVER_VERSION, SqlitePipeline.versions())
        + (BareCrate.URL.isPresent() ? ", CrateDB " + BareCrate.version() : "");
  }

  /**
   * Starts PostgreSQL with larger buffers than the lab's, so that no checkpoint disturbs a
   * measurement.
   */
  public static PostgresServer server() {
    return PostgresServer.builder()
        .setting("shared_buffers", "512MB")
        .setting("max_wal_size", "8GB")
        .start();
  }

  private static void removeSchema(PostgresServer postgres, String name) throws SQLException {
    if (BareCrate.URL.isPresent()) {
      BareCrate.remove(name);
    }
    try (Connection connection = DriverManager.getConnection(postgres.url());
        Statement statement = connection.createStatement()) {
      statement.execute("DROP SCHEMA IF EXISTS %s CASCADE".formatted(name));
    }
  }

  private Scenario scenario(MongoServers mongo, PostgresServer postgres) {
    return new Scenario(
        mongo.uri(),
        DATABASE,
        new BsonTimestamp(),
        documents,
        Scenario.Task.COPY,
        postgres.url(),
        "",
        mongo.pid(0),
        postgres.pid());
  }

  private List<String> setting() {
    return List.of(
        String.format(
            Locale.ROOT,
            "%,d documents of about %,d bytes in one collection, cached by a replica set with one"
                + " member; %d rounds, one program after the other",
            documents,
            size,
            rounds.rounds()),
        String.format(
            Locale.ROOT,
            "%s (-Xmx1g%s). It warms up with %,d documents, then opens new"
                + " connections. bare: only writes ready rows, 5,000 per transaction",
            rounds.processes(),
            rounds.moreFlags(),
            rounds.warmUp()),
        BareCrate.URL
            .map(url -> "CrateDB at CRATEDB_URL")
            .orElse("without CrateDB: CRATEDB_URL is not set"));
  }
}
