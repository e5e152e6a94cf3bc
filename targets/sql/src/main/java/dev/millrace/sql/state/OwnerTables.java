package dev.millrace.sql.state;

import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Writer;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the claims in {@code millrace_owners}, and the pipelines in {@code millrace_pipelines}.
 * Every method works inside the open transaction.
 *
 * <p>A claim is stored by collection, because {@link TableNames} gives a collection the same table
 * in all pipelines. The column {@code losses} counts the takeovers of a pipeline's tables.
 */
public final class OwnerTables {
  static final String CLAIMS = "millrace_owners";
  static final String WRITERS = "millrace_pipelines";

  private static final int ROWS_PER_STATEMENT = 1_000;
  private static final int MOST_LOOKUPS = 100;

  private final Dialect dialect;
  private final Connection connection;
  private final OwnTable claims;
  private final OwnTable writers;

  public OwnerTables(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
    this.claims = new OwnTable(dialect, connection, CLAIMS);
    this.writers = new OwnTable(dialect, connection, WRITERS);
  }

  /** Creates the tables, and fails if this user may not write them. */
  public void create() throws SQLException {
    claims.create(
        """
        database_name TEXT NOT NULL,
        collection_name TEXT NOT NULL,
        pipeline TEXT NOT NULL,
        collection_uuid TEXT NOT NULL,
        state TEXT NOT NULL,
        PRIMARY KEY (database_name, collection_name)
        """);
    writers.create(
        """
        pipeline TEXT NOT NULL PRIMARY KEY,
        deployment TEXT NOT NULL,
        hosts TEXT NOT NULL,
        rules TEXT NOT NULL,
        keeps_rows BOOLEAN NOT NULL,
        run TEXT NOT NULL,
        losses BIGINT NOT NULL
        """);
    claims.enqueue("UPDATE %s SET state = state WHERE FALSE");
    writers.enqueue("UPDATE %s SET run = run WHERE FALSE");
  }

  public boolean exist() throws SQLException {
    return claims.exists() && writers.exists();
  }

  public Map<String, Claim> claims() throws SQLException {
    return claimsWhere("TRUE");
  }

  /** Returns at least the claims that the transfers replace. */
  Map<String, Claim> claimsOf(List<OwnerStore.Transfer> transfers) throws SQLException {
    if (transfers.size() > MOST_LOOKUPS) {
      return claims();
    }
    return claimsWhere(
        String.join(
            " OR ",
            Collections.nCopies(transfers.size(), "(database_name = ? AND collection_name = ?)")),
        transfers.stream().map(it -> Namespace.parse(it.table())).toArray());
  }

  private Map<String, Claim> claimsWhere(String condition, Object... parameters)
      throws SQLException {
    return claims
        .rows(
            "SELECT database_name, collection_name, pipeline, collection_uuid, state FROM %s WHERE "
                + condition,
            it -> Claim.ofTexts(it.get(2), claims.collection(it), it.get(3), it.get(4)),
            parameters)
        .stream()
        .collect(Collectors.toMap(it -> it.collection().toString(), it -> it));
  }

  public List<Writer> writers() throws SQLException {
    List<Writer> all = new ArrayList<>();
    writers.select(
        "SELECT pipeline, deployment, hosts, rules, keeps_rows, run FROM %s",
        it ->
            all.add(
                Writer.ofTexts(
                    it.getString(1),
                    dialect.original(it.getString(2)),
                    it.getString(3),
                    it.getString(4),
                    it.getBoolean(5),
                    it.getString(6))));
    return all;
  }

  /** Stores the pipeline's record, and returns its losses. */
  public long register(Writer it) throws SQLException {
    writers.enqueue(
        """
        INSERT INTO %s VALUES (?, ?, ?, ?, ?, ?, 0) ON CONFLICT (pipeline) DO UPDATE SET
          deployment = excluded.deployment, hosts = excluded.hosts, rules = excluded.rules,
          keeps_rows = excluded.keeps_rows, run = excluded.run
        """,
        it.pipeline(),
        dialect.storable(it.deployment()),
        it.hosts(),
        it.rulesText(),
        it.keepsRows(),
        it.run());
    return Long.parseLong(
        writers.texts("SELECT losses FROM %s WHERE pipeline = ?", it.pipeline()).getFirst());
  }

  public void amend(String run, Writer next) throws SQLException {
    writers.enqueue(
        "UPDATE %s SET rules = ?, run = ? WHERE pipeline = ? AND run = ?",
        next.rulesText(), next.run(), next.pipeline(), run);
  }

  /**
   * Fails the transaction if the pipeline's losses have changed. Costs no round trip of its own.
   */
  public void requireLosses(String pipeline, long losses) throws SQLException {
    String row = " FROM %s WHERE pipeline = ? AND losses = ?";
    StatementQueue queue = StatementQueue.of(connection);
    if (queue.isHolding()) {
      // The server must fail here, before other connections write rows of the batch. The next
      // attempt holds nothing back, and reports the cause.
      queue.addQuery(writers.sql("SELECT 1 / count(*)" + row), any -> {}, pipeline, losses);
    } else if (!writers.any("SELECT 1" + row, pipeline, losses)) {
      throw OwnerMessages.lost(pipeline);
    }
  }

  void unregister(String pipeline) throws SQLException {
    writers.update("DELETE FROM %s WHERE pipeline = ?", pipeline);
  }

  public void countLoss(String pipeline) throws SQLException {
    writers.enqueue("UPDATE %s SET losses = losses + 1 WHERE pipeline = ?", pipeline);
  }

  /** Keeps other pipelines from changing claims until this transaction ends. */
  public void lock() throws SQLException {
    Queries.enqueue(connection, dialect.locks().lockWritersSql(claims.quoted()));
  }

  public void store(List<OwnerStore.Transfer> transfers) throws SQLException {
    List<Claim> next = new ArrayList<>();
    for (OwnerStore.Transfer each : transfers) {
      if (each.after() == null) {
        claims.enqueue(
            "DELETE FROM %s WHERE database_name = ? AND collection_name = ?",
            Namespace.parse(each.table()));
      } else {
        next.add(each.after());
      }
    }
    for (int from = 0; from < next.size(); from += ROWS_PER_STATEMENT) {
      upsert(next.subList(from, Math.min(next.size(), from + ROWS_PER_STATEMENT)));
    }
  }

  private void upsert(List<Claim> some) throws SQLException {
    claims.enqueue(
        """
        INSERT INTO %%s VALUES %s ON CONFLICT (database_name, collection_name) DO UPDATE SET
          pipeline = excluded.pipeline, collection_uuid = excluded.collection_uuid, state = excluded.state
        """
            .formatted(String.join(", ", Collections.nCopies(some.size(), "(?, ?, ?, ?, ?)"))),
        some.stream()
            .flatMap(it ->
                Stream.<Object>of(
                    it.collection(), it.pipelinesText(), it.uuidText(), it.state().word()))
            .toArray());
  }
}
