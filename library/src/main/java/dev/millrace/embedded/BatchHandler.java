package dev.millrace.embedded;

/**
 * The application's code that receives the changes.
 *
 * <p>One thread of the {@link Replication} makes all calls, one after another. While the handler
 * works, Millrace reads ahead up to 32 MB, and then waits. The handler has no time limit, but the
 * resume position must stay within MongoDB's oplog.
 */
@FunctionalInterface
public interface BatchHandler {
  /**
   * Handles a batch. When it returns, the changes must be stored where a crash does not lose them.
   *
   * @throws StopReplicationException to end the replication
   * @throws Exception for a temporary error. After a pause that grows from 100 ms to 5 s, the same
   *     changes arrive again, perhaps divided into other batches
   */
  void handle(ChangeBatch batch) throws Exception;
}
