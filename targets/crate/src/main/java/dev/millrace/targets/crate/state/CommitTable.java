package dev.millrace.targets.crate.state;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Term;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.writer.batch.CommitPoints;
import java.util.Optional;

/** Writes a pipeline's newest {@linkplain CommitPoint commit point} to {@code millrace_commits}. */
final class CommitTable {
  private static final String NAME = "millrace_commits";

  private final CrateClient client;
  private final String schema;
  private final String table;
  private final String pipeline;
  private final StateTable state;

  /**
   * The commit point at the last {@code REFRESH TABLE}. Every query sees this one or a later one.
   */
  private Optional<CommitPoint> refreshed = Optional.empty();

  private long refreshedDeadLetters;

  public CommitTable(CrateClient client, String schema, String pipeline, StateTable state) {
    this.state = state;
    this.client = client;
    this.schema = schema;
    this.table = CrateTable.quoted(schema, NAME);
    this.pipeline = pipeline;
  }

  public void create() {
    client.run(
        "creating",
        NAME,
        """
        CREATE TABLE IF NOT EXISTS %s (
          pipeline TEXT PRIMARY KEY, committed_at TIMESTAMP WITH TIME ZONE, cluster_time TEXT,
          consistent BOOLEAN, reason TEXT, excluded ARRAY(TEXT), dead_letters BIGINT)
        CLUSTERED INTO 1 SHARDS
        """
            .formatted(table));
    if (TableColumns.of(client, schema, NAME).filter(it -> !it.has("dead_letters")).isPresent()) {
      client.run(
          "adding a column to",
          NAME,
          "ALTER TABLE %s ADD COLUMN dead_letters BIGINT".formatted(table));
    }
  }

  /** Writes the commit point, or throws if another instance has taken over, or a table is lost. */
  public void write(CommitPoint point, long deadLetters, Term term) {
    while (!tryWrite(point, deadLetters, term)) {
      long revision = state.checkedRevision();
      state.check(term);
      if (state.checkedRevision() == revision) {
        throw CrateFailures.notStored(NAME);
      }
    }
    if (deadLetters != refreshedDeadLetters
        || refreshed.filter(it -> staysTrue(it, point)).isEmpty()) {
      client.run("refreshing", NAME, "REFRESH TABLE " + table);
      refreshed = Optional.of(point);
      refreshedDeadLetters = deadLetters;
    }
  }

  private boolean tryWrite(CommitPoint point, long deadLetters, Term term) {
    boolean hasTime = point.time() != ClusterTime.NONE;
    Reply reply =
        client.run(
            "writing to",
            NAME,
            """
            INSERT INTO %s (pipeline, committed_at, cluster_time, consistent, reason, excluded, dead_letters)
            (SELECT ?::TEXT, ?::TIMESTAMPTZ, ?::TEXT, ?::BOOLEAN, ?::TEXT, ?::ARRAY(TEXT), ?::BIGINT %s)
            ON CONFLICT (pipeline) DO UPDATE SET
              committed_at = excluded.committed_at, cluster_time = excluded.cluster_time,
              consistent = excluded.consistent, reason = excluded.reason, excluded = excluded.excluded,
              dead_letters = excluded.dead_letters
            """
                .formatted(table, state.ifNewest()),
            pipeline,
            hasTime ? ClusterTime.iso(point.time()) : null,
            hasTime ? RowVersion.digits(point.time()) : null,
            point.consistent(),
            point.reason(),
            new Request.Json(CommitPoints.excluded(point).toByteArray()),
            deadLetters,
            pipeline,
            term.number(),
            state.checkedRevision());
    return reply.rowCount() == 1;
  }

  /**
   * Whether queries may keep seeing the earlier commit point for a while, so that the later one
   * needs no immediate {@code REFRESH TABLE}. That is harmless if both report a consistent target
   * and exclude the same collections: a reader then merely sees an older time.
   */
  private static boolean staysTrue(CommitPoint earlier, CommitPoint later) {
    return earlier.consistent()
        && later.consistent()
        && earlier.excluded().equals(later.excluded());
  }

  /** Marks a pipeline's commit point as no longer consistent. */
  public void withdraw(String name, String reason) {
    refreshed = Optional.empty();
    String sql = "UPDATE %s SET consistent = false, reason = ? WHERE pipeline = ?".formatted(table);
    client.run("writing to", NAME, sql, reason, name);
    client.run("refreshing", NAME, "REFRESH TABLE " + table);
  }

  /** Whether the pipeline has a row. A lookup by primary key needs no refresh. */
  boolean exists() {
    String sql = "SELECT pipeline FROM %s WHERE pipeline = ?".formatted(table);
    return TableColumns.of(client, schema, NAME).isPresent()
        && !client.run("reading from", NAME, sql, pipeline).rows().isEmpty();
  }

  void delete() {
    client.run(
        "deleting from", NAME, "DELETE FROM %s WHERE pipeline = ?".formatted(table), pipeline);
    client.run("refreshing", NAME, "REFRESH TABLE " + table);
  }
}
