package dev.millrace.targets.postgres;

import dev.millrace.sql.Database;

/** An open connection that can serve as a {@link SideConnection}. */
interface SideDatabase extends Database {
  /**
   * Whether other clients can still connect. Several pipelines may have connected at the same time.
   */
  boolean leavesRoomForOthers();
}
