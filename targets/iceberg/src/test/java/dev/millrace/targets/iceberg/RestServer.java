package dev.millrace.targets.iceberg;

import dev.millrace.lab.Ports;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.iceberg.aws.s3.S3FileIO;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.RESTCatalogAdapter;
import org.apache.iceberg.rest.RESTCatalogServlet;
import org.eclipse.jetty.ee10.servlet.ServletContextHandler;
import org.eclipse.jetty.server.Server;

/** Iceberg's own REST catalog on loopback, with a place for a test to interfere. */
final class RestServer implements Closeable {
  /** What happens to a request. */
  enum Fate {
    SERVED,
    FAILED,
    SERVED_BUT_REPORTED_AS_FAILED,
    SERVED_BUT_REPORTED_AS_CONFLICT,
    THROTTLED,
    NO_ROUTE,
    FORBIDDEN
  }

  private final JdbcCatalog backend = new JdbcCatalog();
  private final int port = Ports.free();
  private final Server server =
      new Server(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  private volatile Function<HttpServletRequest, Fate> fate = request -> Fate.SERVED;

  RestServer(Path folder, String warehouse, Map<String, String> s3) throws Exception {
    Map<String, String> properties = new HashMap<>(s3);
    properties.putAll(
        Map.of(
            "uri",
            "jdbc:sqlite:" + folder.resolve("rest.db"),
            "jdbc.busy_timeout",
            "60000",
            "jdbc.schema-version",
            "V1",
            "warehouse",
            warehouse,
            "http-client.type",
            "urlconnection",
            "io-impl",
            (s3.isEmpty() ? LocalFileIO.class : S3FileIO.class).getName()));
    backend.initialize("backend", properties);
    ServletContextHandler handler = new ServletContextHandler();
    handler.addServlet(new Servlet(), "/*");
    server.setHandler(handler);
    server.start();
  }

  String uri() {
    return "http://127.0.0.1:" + port;
  }

  void onRequest(Function<HttpServletRequest, Fate> next) {
    fate = next;
  }

  /** Runs an action once, between the client's validation of a commit and the commit itself. */
  AtomicBoolean beforeCommitOf(String table, Supplier<Fate> action) {
    AtomicBoolean happened = new AtomicBoolean();
    onRequest(it ->
        isWrite(it) && it.getRequestURI().endsWith("/tables/" + table) && !happened.getAndSet(true)
            ? action.get()
            : Fate.SERVED);
    return happened;
  }

  static boolean isWrite(HttpServletRequest request) {
    return Set.of("POST", "DELETE").contains(request.getMethod());
  }

  private final class Servlet extends RESTCatalogServlet {
    Servlet() {
      super(new RESTCatalogAdapter(backend));
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
        throws IOException, ServletException {
      Fate chosen = fate.apply(request);
      switch (chosen) {
        case SERVED -> super.service(request, response);
        case FAILED -> response.setStatus(500);
        case NO_ROUTE -> response.setStatus(404);
        case THROTTLED -> {
          response.setStatus(400);
          response.getWriter().write("{\"message\": \"Rate exceeded\"}");
        }
        case FORBIDDEN -> {
          response.setStatus(403);
          response
              .getWriter()
              .write(
                  "{\"error\": {\"message\": \"not for %s\", \"type\": \"Forbidden\", \"code\": 403}}"
                      .formatted(request.getHeader("Authorization")));
        }
        case SERVED_BUT_REPORTED_AS_FAILED, SERVED_BUT_REPORTED_AS_CONFLICT -> {
          super.service(
              request,
              new HttpServletResponseWrapper(response) {
                @Override
                public PrintWriter getWriter() {
                  return new PrintWriter(new StringWriter());
                }
              });
          response.setStatus(chosen == Fate.SERVED_BUT_REPORTED_AS_FAILED ? 500 : 409);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (backend) {
      server.stop();
    } catch (Exception e) {
      throw new IOException(e);
    }
  }
}
