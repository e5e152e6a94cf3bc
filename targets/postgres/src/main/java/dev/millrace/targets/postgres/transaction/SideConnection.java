package dev.millrace.targets.postgres.transaction;

import dev.millrace.sql.database.Database;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One of the {@link SideConnections}. It connects with its first transaction. One thread at a time
 * writes, and any thread may close it.
 */
public final class SideConnection implements AutoCloseable {
  private final Supplier<SideDatabase> opener;
  private volatile @Nullable SideDatabase database;
  private volatile boolean isClosed;

  SideConnection(Supplier<SideDatabase> opener) {
    this.opener = opener;
  }

  /**
   * Returns false, without doing the work, if a new connection leaves too few for other clients.
   */
  public boolean write(Database.Work<?> work) {
    SideDatabase open = database;
    if (open == null) {
      open = opener.get();
      database = open;
      if (isClosed || !open.leavesRoomForOthers()) {
        close();
        return false;
      }
    }
    open.write("writing snapshot rows to", work);
    return true;
  }

  @Override
  public void close() {
    isClosed = true;
    SideDatabase open = database;
    if (open != null) {
      open.close();
    }
  }
}
