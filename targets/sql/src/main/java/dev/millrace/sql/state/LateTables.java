package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Creates in advance the own tables that a pipeline can come to need although its users' tables
 * stay the same. A logical replica that lacks one of them would stop for all tables. If the
 * database refuses a table, its first use tries again.
 */
public record LateTables(Dialect dialect, Connection connection) {
  /** Call it under the lock of {@link StateTable#create}. */
  public void createForCheckpoints() throws SQLException {
    create(StateParts.NAME, StateParts.COLUMNS);
    create(AuditTable.NAME, AuditTable.COLUMNS);
  }

  /** As {@link #createForCheckpoints}, for a database that also gets rows. */
  public void createAll() throws SQLException {
    createForCheckpoints();
    create(UnchangedRows.SWEEPS, UnchangedRows.SWEEP_COLUMNS);
    create(UnchangedRows.NOTES, UnchangedRows.noteColumns(dialect));
    create(UnclaimedColumns.NAME, UnclaimedColumns.COLUMNS);
  }

  private void create(String name, String columns) throws SQLException {
    if (dialect.mayReplicateWithoutDdl()) {
      new OwnTable(dialect, connection, name).createIfAllowed(columns);
    }
  }
}
