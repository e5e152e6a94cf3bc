package dev.millrace.sql.batch;

import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sql.batch.BatchTransaction.Parts;
import dev.millrace.sql.batch.BatchTransaction.Savepoints;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.EarlyWrites;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.FreshnessTable;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.SuspendedTables;
import dev.millrace.table.TableStep;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Writes one batch in one transaction. The first attempt queues its statements to send them
 * together ({@link StatementQueue}), and usually costs two round trips. Later attempts use
 * savepoints to find the table or row that has failed.
 *
 * <p>If one table rejects writes, its collection is suspended, so that the other collections can
 * continue.
 */
public final class BatchWrite {
  /**
   * The sink's components that all batches share. Their {@code books()} are the records that are
   * stored with the rows, such as dead letters and suspensions.
   */
  private final Parts parts;

  private final Database database;

  /** The pipeline's row in {@code millrace_state}, which holds the checkpoint. */
  private final StateTable state;

  private final SqlOwnerStore owners;

  /** Records for users the time up to which each table is complete. */
  private final FreshnessTable freshness;

  /** Links each batch to the previous one, to detect a database that has lost commits. */
  private final BatchChain batchChain;

  private final SuspendedTables suspended;

  /** The batch's operations on tables, in order. */
  private final List<TableStep> steps;

  /** The checkpoint after the batch. Its {@code copy()} has the progress of the snapshots. */
  private final Checkpoint through;

  private final Catalog tables;

  /** The collections that the next attempt must suspend, with the reasons. */
  private final Map<Namespace, String> toSuspend = new HashMap<>();

  private Savepoints savepoints = Savepoints.NONE;
  private boolean isFirstAttempt = true;

  /** Why the current attempt has failed. The default, {@code DATABASE}, blames no single table. */
  private TableError errorKind = TableError.DATABASE;

  /**
   * @param through the checkpoint that the transaction stores
   */
  public BatchWrite(
      Parts parts,
      StateTable state,
      SqlOwnerStore owners,
      FreshnessTable freshness,
      BatchChain batchChain,
      List<TableStep> steps,
      Checkpoint through) {
    this.parts = parts;
    this.database = parts.database();
    this.state = state;
    this.owners = owners;
    this.freshness = freshness;
    this.batchChain = batchChain;
    this.suspended = parts.suspended();
    this.steps = steps;
    this.through = through;
    this.tables = parts.tables();
  }

  /**
   * Commits the batch, and returns the stored checkpoint. After an error that a single table may
   * have caused, this writes the batch again with a savepoint for each table.
   */
  public Checkpoint write() {
    // Stop the pipeline if a suspended collection needs a snapshot, but snapshots are turned off.
    suspended.requireRepairable(
        through,
        database.dialect().code("TABLE-SUSPENDED"),
        database.name(),
        "the table " + database.dialect().shown("millrace_suspended"));
    if (suspended.mayWriteToFormerlySuspended(steps)) {
      savepoints = Savepoints.PER_TABLE;
    }
    while (true) {
      errorKind = TableError.DATABASE;
      try {
        return commit();
      } catch (BatchTransaction.RolledBackByTable e) {
        // A table has rolled back the whole transaction, for example with a trigger.
        rolledBack();
        toSuspend.putAll(e.reasons());
      } catch (SkippedWrites.UncheckedTableException e) {
        // A table turns out to have a trigger or rule that can silently skip writes. The next
        // attempt checks that the rows of that table were written.
        rolledBack();
      } catch (MillraceException e) {
        try {
          if (savepoints == Savepoints.PER_TABLE || !errorKind.mayAffectOnlyOneTable()) {
            throw e;
          }
          suspendIfAlteredDuringSnapshot();
        } finally {
          rolledBack();
        }
      } finally {
        isFirstAttempt = false;
      }
      savepoints = Savepoints.PER_TABLE;
    }
  }

  private void suspendIfAlteredDuringSnapshot() {
    for (Namespace name : altered()) {
      CollectionCopy snapshot = through.copy().collections().get(name);
      if (snapshot != null && snapshot.isPending()) {
        // Suspend the collection: skip its changes until a new snapshot begins. The change of
        // columns may have erased the rows' versions, which are needed at the end of the snapshot
        // to find and delete outdated rows.
        toSuspend.put(name, "the table's columns changed during the snapshot");
      }
    }
  }

  private Checkpoint commit() {
    // The clock chooses the values of the column changed_at, which must grow with each commit.
    tables.clock().include(steps, through);
    BatchChain.Link link = batchChain.next(through, tables.clock().latest());
    // Choose the snapshot rows that other connections may commit before this transaction.
    EarlyWrites early =
        savepoints == Savepoints.NONE
            ? EarlyWrites.of(
                steps, link, tables::shapeIfOpen, tables.parts().config().columns().rules())
            : EarlyWrites.NONE;
    database.writeBatch("writing to", early, connection -> apply(connection, link));
    database.afterBatch(through.copy().isAnyPending());
    batchChain.committed(link);
    tables.clock().continueAfter(Optional.of(link.checkpoint()));
    tables.committed();
    parts.books().committed();
    freshness.committed();
    return link.checkpoint();
  }

  private boolean apply(Connection connection, BatchChain.Link link) throws SQLException {
    BatchTransaction transaction =
        new BatchTransaction(parts, connection, link.checkpoint(), savepoints, toSuspend);
    StatementQueue queue = StatementQueue.of(connection);
    boolean isQueued = savepoints == Savepoints.NONE && queue.canHold() && !database.isTrial();
    // Only the first attempt queues the checkpoint's update together with the rows. Later attempts
    // run it separately, so that an error of that update is not blamed on a collection's table.
    boolean queuesCheckpoint = isQueued && isFirstAttempt;
    if (!queuesCheckpoint) {
      saveCheckpoint(connection, link);
    }
    try {
      if (isQueued) {
        // hold() waits for the results of these statements, so COMMIT is sent only after the
        // server has locked the row in millrace_state. A restarted pipeline waits for that lock.
        // If COMMIT were sent with the statements, a batch that is delayed in the network could
        // commit after the restart has read the checkpoint.
        queue.hold(() -> {
          if (queuesCheckpoint) {
            saveCheckpoint(connection, link);
          }
          applySteps(connection, transaction);
        });
      } else {
        applySteps(connection, transaction);
      }
      // Do not commit after an error that could not be attributed to a table or a document.
      parts.recovery().throwUnblamedError();
      return true;
    } catch (SQLException
        | MillraceException
        | BatchTransaction.RolledBackByTable
        | SkippedWrites.UncheckedTableException e) {
      parts.recovery().throwUnblamedError();
      errorKind = isQueued ? transaction.classifyTableError(e) : transaction.classify(e);
      throw e;
    }
  }

  private void saveCheckpoint(Connection connection, BatchChain.Link link) throws SQLException {
    state.save(connection, link, database.name());
    owners.requireNoLoss(connection);
  }

  private void applySteps(Connection connection, BatchTransaction transaction) throws SQLException {
    transaction.apply(steps);
    freshness.save(connection, through, savepoints == Savepoints.PER_TABLE);
  }

  private void rolledBack() {
    tables.forget();
    parts.books().rolledBack();
  }

  /**
   * Returns the collections whose columns another program has changed, and logs them. The next
   * attempt reads the new columns.
   */
  private Set<Namespace> altered() {
    Set<Namespace> altered =
        database.read("reading the columns of tables in", connection -> tables.altered());
    if (!altered.isEmpty()) {
      Warning.of(
              database.dialect().code("TABLE-ALTERED"),
              "{}: another program changed columns in the tables of these collections: {}. Millrace adapts to them and writes again",
              database.name(),
              altered)
          .about(altered)
          .log(BatchWrite.class);
    }
    return altered;
  }
}
