package dev.millrace.targets.nats.connection;

import dev.millrace.settings.Passwords;
import dev.millrace.tls.TlsProblem;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import org.jspecify.annotations.Nullable;

/** Remembers errors that the NATS library reports only to a listener, for later error messages. */
final class LastErrorListener implements ErrorListener {
  private static final TlsProblem.Names TLS_SETTINGS =
      new TlsProblem.Names("`sink.tls.ca` or NATS_TLS_CA", "`sink.tls.certificate`");

  private volatile String last = "";
  private volatile @Nullable Exception exception;

  /** Describes why connecting failed, with advice if the URL seems wrong. */
  String connectionProblem() {
    Exception e = exception;
    return e == null || TlsProblem.of(e).isPresent()
        ? last
        : NatsErrors.connectionProblem(e).map(why -> ": " + why).orElse(last);
  }

  /** Whether the server has refused a connection without TLS. */
  boolean isTlsRequired() {
    return String.valueOf(exception).contains("SSL required by server");
  }

  String last() {
    return last;
  }

  @Override
  public void errorOccurred(Connection connection, String error) {
    last = " (" + Passwords.hidden(error) + ")";
  }

  @Override
  public void exceptionOccurred(Connection connection, Exception e) {
    exception = e;
    // For a wrong name in a certificate, the library advises an option that Millrace lacks.
    Throwable quoted = e;
    while (quoted.toString().contains("tlsServerName") && quoted.getCause() != null) {
      quoted = quoted.getCause();
    }
    // Keep the previous error text if this exception has no message.
    if (quoted.getMessage() != null) {
      last =
          " (%s)%s"
              .formatted(
                  Passwords.hidden(quoted.getMessage()),
                  TlsProblem.of(e).map(it -> ": " + it.explain(TLS_SETTINGS)).orElse(""));
    }
  }
}
