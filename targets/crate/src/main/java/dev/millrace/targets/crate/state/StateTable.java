package dev.millrace.targets.crate.state;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.StoredRow;
import dev.millrace.writer.storage.Records;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;

/**
 * A pipeline's row in {@code millrace_state}. It has the newest term and a random id that is chosen
 * when the row is created. Each checkpoint stores this id too, so Millrace notices if the target
 * was replaced.
 *
 * <p>The term is raised by compare-and-set. Writes of documents do not check it, so a former leader
 * notices a takeover only at the start of its next batch.
 */
final class StateTable {
  static final String NAME = "millrace_state";
  private static final int MAX_ATTEMPTS = 10;

  private final CrateClient client;
  private final String table;
  private final String pipeline;

  /** The SQL expression for the revision of the tables' owners. */
  private String revisionSql = "0";

  private LongConsumer watcher = any -> {};
  private long checkedRevision;

  public StateTable(CrateClient client, String schema, String pipeline) {
    this.client = client;
    this.table = CrateTable.quoted(schema, NAME);
    this.pipeline = pipeline;
  }

  /**
   * The stored row.
   *
   * @param dataId the random id that identifies the target's data
   * @param revision see {@link #watch}
   */
  public record State(Term term, String dataId, StoredRow row, long revision) {}

  /** Makes each {@link #check} read the revision of the tables' owners, and pass it on. */
  void watch(String expression, LongConsumer next) {
    revisionSql = expression;
    watcher = next;
  }

  /** The last revision that the watcher has accepted. */
  long checkedRevision() {
    return checkedRevision;
  }

  public void create() {
    create(client, table);
  }

  static void create(CrateClient client, String table) {
    client.run(
        "creating",
        NAME,
        """
        CREATE TABLE IF NOT EXISTS %s (
          pipeline TEXT PRIMARY KEY, term BIGINT, place TEXT, format INTEGER)
        CLUSTERED INTO 1 SHARDS
        """
            .formatted(table));
  }

  /** Returns empty if the pipeline has no row. */
  public Optional<State> read() {
    Reply reply =
        client.run(
            "reading from",
            NAME,
            "SELECT term, place, format, _seq_no, _primary_term, %s FROM %s WHERE pipeline = ?"
                .formatted(revisionSql, table),
            pipeline);
    if (reply.rows().isEmpty()) {
      return Optional.empty();
    }
    JsonNode row = reply.rows().get(0);
    if (row.get(2).asInt() > Checkpoint.FORMAT) {
      throw Failure.outdated(
          "a newer version of Millrace stored the state of pipeline %s: its format is %d, and this version reads formats up to %d"
              .formatted(pipeline, row.get(2).asInt(), Checkpoint.FORMAT));
    }
    return Optional.of(
        new State(
            new Term(row.get(0).asLong()),
            row.get(1).asString(),
            new StoredRow("", row.get(3).asLong(), row.get(4).asLong()),
            row.path(5).asLong(0)));
  }

  /**
   * Raises the stored term to this one.
   *
   * @return the random id that identifies the target's data
   * @throws MillraceException {@code Fenced} if the stored term is higher
   */
  public String raise(Term term) {
    for (int round = 0; round < MAX_ATTEMPTS; round++) {
      Optional<State> before = read();
      if (before.isPresent() && before.get().term().compareTo(term) > 0) {
        check(term);
      }
      String dataId = before.map(State::dataId).orElseGet(() -> UUID.randomUUID().toString());
      boolean done = before.isPresent() ? replace(term, before.get().row()) : insert(term, dataId);
      if (done) {
        return dataId;
      }
    }
    throw Failure.transientFailure(
        "MR-CRATE-CONTENDED",
        "other instances keep taking over pipeline %s".formatted(pipeline),
        null);
  }

  /**
   * Gives the target's data a new id.
   *
   * @throws MillraceException {@code Fenced} if the stored term differs
   */
  void renewDataId(Term term) {
    check(term);
    String sql = "UPDATE %s SET place = ? WHERE pipeline = ?".formatted(table);
    if (client.run("writing to", NAME, sql, UUID.randomUUID().toString(), pipeline).rowCount()
        != 1) {
      throw CrateFailures.notStored(NAME);
    }
  }

  private boolean insert(Term term, String dataId) {
    return client
        .tryWrite(
            NAME,
            "INSERT INTO %s (pipeline, term, place, format) VALUES (?, ?, ?, ?)".formatted(table),
            pipeline,
            term.number(),
            dataId,
            (long) Checkpoint.FORMAT)
        .error()
        .isEmpty();
  }

  private boolean replace(Term term, StoredRow row) {
    Reply reply =
        client.tryWrite(
            NAME,
            "UPDATE %s SET term = ?, format = ? WHERE pipeline = ? AND _seq_no = ? AND _primary_term = ?"
                .formatted(table),
            term.number(),
            (long) Checkpoint.FORMAT,
            pipeline,
            row.sequence(),
            row.term());
    return reply.error().isEmpty() && reply.rowCount() > 0;
  }

  /**
   * Returns the FROM and WHERE clauses of a query that has a row only if the term is still the
   * newest, and the owners are unchanged. Parameters: pipeline, term and {@link #checkedRevision}.
   * LIMIT 1 keeps the inner query a lookup by primary key, which sees unrefreshed rows.
   */
  String ifNewest() {
    return "FROM (SELECT term FROM %s WHERE pipeline = ? LIMIT 1) newest WHERE term = ? AND %s = ?"
        .formatted(table, revisionSql);
  }

  /**
   * Checks that this term is still the newest.
   *
   * @throws MillraceException {@code Fenced} if it is not
   */
  public void check(Term term) {
    Optional<State> stored = read();
    Records.requireTerm(stored.map(State::term), term, pipeline, "MR-CRATE-TABLE-GONE");
    long revision = stored.orElseThrow().revision();
    watcher.accept(revision);
    checkedRevision = revision;
  }
}
