package dev.millrace.targets.postgres.transaction;

import dev.millrace.sql.database.Database;

/** An open connection that can serve as a {@link SideConnection}. */
public interface SideDatabase extends Database {
  /**
   * Whether other clients can still connect. Several pipelines may have connected at the same time.
   */
  boolean leavesRoomForOthers();
}
