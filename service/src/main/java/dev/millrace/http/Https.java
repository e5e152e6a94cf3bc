package dev.millrace.http;

import dev.millrace.config.HttpsConfig;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.tls.Identity;
import dev.millrace.tls.TlsContexts;
import dev.millrace.tls.TlsFileException;
import dev.millrace.tls.Trust;
import io.javalin.http.Context;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** TLS for the web page and the API. Each new connection uses the current certificate files. */
final class Https {
  private static final String CODE = "MR-HTTP-TLS";
  private static final int BAD_REQUEST = 400;

  private final SSLContext context;

  /**
   * @throws MillraceException {@code MR-HTTP-TLS} if a file cannot be used
   */
  Https(HttpsConfig files) {
    Identity identity = new Identity(files.certificate(), files.key(), files.keyPassword());
    try {
      // The server does not need the CA file; only the commands that call the server do. Load it
      // anyway, so that `millrace run` and `millrace check` report an unusable file.
      TlsContexts.client(Trust.of(files.ca()), Optional.empty());
      context = TlsContexts.server(identity);
    } catch (TlsFileException e) {
      throw Failure.fatal(CODE, "cannot use the files of http.tls: " + e.getMessage(), e);
    }
  }

  /** Also accepts connections without TLS, so that {@link #refusePlain} can explain the error. */
  ConnectionFactory[] protocols(HttpConfiguration http) {
    // Skip the host name check: probes and commands call by IP address, and clients verify names.
    http.addCustomizer(new SecureRequestCustomizer(false));
    HttpConnectionFactory requests = new HttpConnectionFactory(http);
    SslContextFactory.Server tls = new SslContextFactory.Server();
    tls.setSslContext(context);
    return new ConnectionFactory[] {
      new DetectorConnectionFactory(new SslConnectionFactory(tls, requests.getProtocol())), requests
    };
  }

  /**
   * Rejects a request without TLS. It does not redirect to HTTPS, because a script would follow
   * silently and keep sending its token in clear text first.
   */
  static void refusePlain(Context request) {
    if (request.req().getAttribute(EndPoint.SslSessionData.ATTRIBUTE) == null) {
      Json.answer(
          request,
          new ApiResponse(
              BAD_REQUEST, CODE, "this port uses HTTPS: begin the address with https://"));
      request.skipRemainingHandlers();
    }
  }
}
