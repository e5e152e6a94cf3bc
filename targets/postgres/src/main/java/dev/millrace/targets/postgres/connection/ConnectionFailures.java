package dev.millrace.targets.postgres.connection;

import dev.millrace.internal.net.ConnectionProblem;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.tls.TlsFileException;
import dev.millrace.tls.TlsProblem;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.postgresql.util.GT;

/**
 * Explains why a new connection failed. Many causes share a SQLSTATE, so texts tell them apart. The
 * driver's texts are compared in the language of this JVM.
 */
public final class ConnectionFailures {
  private static final ConnectionProblem.Server SERVER =
      new ConnectionProblem.Server("PostgreSQL", 5432, "sslmode in the URL");
  private static final TlsProblem.Names TLS_OPTIONS =
      new TlsProblem.Names("sslrootcert in the URL", "sslcert in the URL");
  private static final String SET_LOGIN =
      "Write postgresql://USER:PASSWORD@HOST/DATABASE, or set `sink.user` and `sink.password`";
  private static final String PROTOCOL_VIOLATION = "08P01";
  private static final Pattern UNKNOWN_PROJECT =
      Pattern.compile("Tenant or user not found|tenant/user .* not found|no tenant identifier");

  private ConnectionFailures() {}

  public static MillraceException of(SQLException e, PostgresUrl url) {
    String name = url.shownWithVariables();
    for (Throwable each : e) {
      if (each instanceof TlsFileException file) {
        return file.failure(name);
      }
    }
    String failed = "connecting to %s failed: ".formatted(name);
    return login(e, url)
        .map(why -> Failure.fatal("MR-POSTGRES-LOGIN", failed + why, e))
        .or(() -> TlsProblem.of(e).map(problem -> problem.failure(name, TLS_OPTIONS, e)))
        .or(() ->
            network(e).map(why -> Failure.transientFailure("MR-POSTGRES-AWAY", failed + why, e)))
        .orElseGet(() -> PostgresFailures.of(e, "connecting to", name));
  }

  private static Optional<String> login(SQLException e, PostgresUrl url) {
    String state = PostgresFailures.state(e);
    String reason = PostgresFailures.reason(e);
    if (lacksPassword(e)) {
      return Optional.of("the server requires a password, but none is set. " + SET_LOGIN);
    }
    if (state.equals(PostgresFailures.INTERNAL_ERROR)) {
      return supabaseAdvice(reason)
          .map(advice -> "the pooler rejected the login (%s). %s".formatted(reason, advice));
    }
    if (!state.startsWith("28")) {
      return Optional.empty();
    }
    if (reason.contains("certificate")) {
      return Optional.of(
          "the server rejected the client certificate, or got none (%s). Set sslcert and sslkey in the URL to a certificate whose CN is the user's name"
              .formatted(reason));
    }
    if (!url.sets("user")) {
      return Optional.of(
          "no user is set, and the server rejected the name of this machine's user (%s). %s"
              .formatted(reason, SET_LOGIN));
    }
    return reason.contains("pg_hba.conf")
        ? Optional.of(
            "the server's rules do not admit this connection (%s). Check the user and the database, set sslmode=require in the URL if the server requires TLS, or add a line to pg_hba.conf"
                .formatted(reason))
        : Optional.empty();
  }

  /** Supabase's pooler reports these mistakes as internal errors, so only its text shows them. */
  private static Optional<String> supabaseAdvice(String reason) {
    if (UNKNOWN_PROJECT.matcher(reason).find()) {
      return Optional.of(
          "Copy the host and the user (postgres.PROJECT) from Supabase's dashboard. If the project is paused, restore it");
    }
    if (reason.contains("allow_list")) {
      return Optional.of("Add this machine's address to the project's network restrictions");
    }
    return reason.contains("SSL connection is required")
        ? Optional.of("Set sslmode=require in the URL")
        : Optional.empty();
  }

  private static boolean lacksPassword(SQLException e) {
    return hasDriverMessage(
            e, "The server requested SCRAM-based authentication, but no password was provided.")
        || hasDriverMessage(
            e,
            "The server requested SCRAM-based authentication, but the password is an empty string.")
        || hasDriverMessage(
            e,
            "The server requested password-based authentication, but no password was provided by plugin {0}");
  }

  private static Optional<String> network(SQLException e) {
    if (hasDriverMessage(e, "The server does not support SSL.")) {
      return Optional.of(
          "`sslmode` requires TLS, but the server does not offer it. Set ssl=on on the server, or sslmode=disable in the URL");
    }
    // A protocol violation without a server message means that the peer does not speak PostgreSQL's
    // protocol. A pooler reports its own errors with the same SQLSTATE, but those include a server
    // message.
    boolean isUnreadable =
        PostgresFailures.state(e).equals(PROTOCOL_VIOLATION)
            && PostgresFailures.serverMessage(e) == null;
    return (isUnreadable ? Optional.of(ConnectionProblem.OTHER_PROTOCOL) : ConnectionProblem.of(e))
        .map(problem -> problem.explain(SERVER));
  }

  private static boolean hasDriverMessage(SQLException e, String english) {
    return GT.tr(english, "null").equals(e.getMessage());
  }
}
