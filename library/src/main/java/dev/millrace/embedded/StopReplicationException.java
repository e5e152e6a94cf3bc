package dev.millrace.embedded;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by the program's code to end the replication, because a retry cannot help. The next start
 * begins with the batch that was not handled.
 */
public class StopReplicationException extends Exception {
  private static final long serialVersionUID = 1L;

  public StopReplicationException(String message) {
    this(message, null);
  }

  public StopReplicationException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
