package dev.millrace.targets.nats.connection;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Connects once, and stops waiting for a server that has rejected the login. The library (2.26)
 * would wait out its timeout for the answer to its first ping. An interrupt ends that wait, and the
 * library goes on to the next server; closing the connection would leave the others untried.
 */
public final class ConnectAttempt {
  private @Nullable Thread waiting;
  private boolean wasRejected;

  /**
   * Connects. The error listener in {@code options} must pass the server's errors to {@link
   * #serverReported}.
   */
  public Connection connect(Options options) throws IOException, InterruptedException {
    begin();
    try {
      return Nats.connect(options);
    } finally {
      end();
    }
  }

  /** Ends the wait if the error is a rejected login. Runs on a thread of the NATS library. */
  public synchronized void serverReported(String error) {
    if (waiting != null && error.toLowerCase(Locale.ROOT).contains("authorization violation")) {
      wasRejected = true;
      waiting.interrupt();
    }
  }

  private synchronized void begin() {
    waiting = Thread.currentThread();
  }

  private synchronized void end() {
    waiting = null;
    if (wasRejected) {
      // Clear the interrupt flag: it was set only to end the NATS library's wait.
      Thread.interrupted();
    }
  }
}
