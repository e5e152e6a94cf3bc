package dev.millrace.tls;

import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Makes TLS contexts that read their files again for each connection, so a renewal needs no
 * restart. The files must be usable when a context is made. If they are not usable later, the
 * context keeps the last ones that were, and logs a warning.
 */
public final class TlsContexts {
  private TlsContexts() {}

  /** The server's name is checked only if the library that connects asks for it. */
  public static SSLContext client(Trust trust, Optional<Identity> identity)
      throws TlsFileException {
    return new DelegatingContext(new Renewal(trust, identity)::current, UnaryOperator.identity());
  }

  /** For a server that makes an {@code SSLEngine} for each connection, as Jetty does. */
  public static SSLContext server(Identity identity) throws TlsFileException {
    return client(new Trust.OfJava(), Optional.of(identity));
  }

  /**
   * Makes the context's engines, which Java's HTTP client uses, accept a certificate for this name.
   * Java still accepts one for the host name that the client has asked for in the handshake (SNI).
   */
  public static SSLContext expectingName(SSLContext context, String name) {
    return new DelegatingContext(() -> context, UnaryOperator.identity(), host -> name);
  }

  /** Makes the context's sockets check that the certificate names the requested host. */
  public static SSLContext checkingNames(SSLContext context) {
    return withSockets(
        context,
        socket -> {
          SSLParameters parameters = socket.getSSLParameters();
          parameters.setEndpointIdentificationAlgorithm("HTTPS");
          socket.setSSLParameters(parameters);
          return socket;
        });
  }

  /**
   * Makes the context's sockets report a silent rejection of the client as a {@link TlsProblem}.
   */
  public static SSLContext reportingRejections(SSLContext context) {
    return withSockets(context, RejectionReportingSocket::new);
  }

  /**
   * @param prepare gets each new client socket of the context, and returns the one to use
   */
  public static SSLContext withSockets(SSLContext context, UnaryOperator<SSLSocket> prepare) {
    return new DelegatingContext(() -> context, prepare);
  }
}
