package dev.millrace.source.mongo.connection;

import com.mongodb.AuthenticationMechanism;
import com.mongodb.MongoClientException;
import com.mongodb.MongoException;
import com.mongodb.MongoSecurityException;
import com.mongodb.MongoSocketException;
import dev.millrace.internal.net.ConnectionProblem;
import dev.millrace.model.MillraceException;
import dev.millrace.tls.TlsProblem;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains what can fail before the first command: TLS and the login. If no server can be selected,
 * the driver has the reason of each server only as text in its message.
 */
public final class HandshakeFailures {
  private static final TlsProblem.Names NAMES =
      new TlsProblem.Names(
          TlsOptions.AUTHORITIES + " in the URI", TlsOptions.IDENTITY + " in the URI");
  private static final Pattern SERVER =
      Pattern.compile("(?s)\\{address=([^,]+),(.*?)(?=\\{address=|$)");
  private static final ConnectionProblem.Server MONGOD =
      new ConnectionProblem.Server("mongod", 27017, "tls=true in the URI");
  private static final Pattern NO_REPLY_HEADER = Pattern.compile("reply message (length|opCode)");

  private HandshakeFailures() {}

  static Optional<MillraceException> ofTls(MongoException e) {
    for (Matcher server = SERVER.matcher(String.valueOf(e.getMessage())); server.find(); ) {
      Optional<TlsProblem> problem = TlsProblem.in(server.group(2));
      if (problem.isPresent()) {
        return Optional.of(problem.get().failure("MongoDB at " + server.group(1), NAMES, e));
      }
    }
    String where = e instanceof MongoSocketException at ? " at " + at.getServerAddress() : "";
    return TlsProblem.of(e).map(problem -> problem.failure("MongoDB" + where, NAMES, e));
  }

  /** Why each server failed, as further sentences. Empty if all answered, as during an election. */
  static String hint(MongoException timeout) {
    String state = String.valueOf(timeout.getMessage());
    if (state.contains("srvResolutionException")) {
      return Atlas.isNamedIn(state)
          ? ". DNS returned no SRV record for the host. Check its spelling, and resume the cluster in Atlas if it is paused"
          : ". DNS returned no SRV record for the host. Check its spelling; for an ordinary host, write mongodb:// in place of mongodb+srv://";
    }
    Map<ConnectionProblem, Set<String>> servers = new EnumMap<>(ConnectionProblem.class);
    SERVER
        .matcher(state)
        .results()
        .forEach(server ->
            problem(server.group(2))
                .ifPresent(it ->
                    servers.computeIfAbsent(it, any -> new TreeSet<>()).add(server.group(1))));
    String forAtlas =
        servers.isEmpty() || !Atlas.isNamedIn(state)
            ? ""
            : ". In Atlas, add the public address of this machine to the IP access list (Network Access), and resume the cluster if it is paused";
    return servers.entrySet().stream()
        .map(it ->
            ". At %s, %s".formatted(String.join(", ", it.getValue()), it.getKey().explain(MONGOD)))
        .collect(Collectors.joining("", "", forAtlas));
  }

  private static Optional<ConnectionProblem> problem(String server) {
    if (NO_REPLY_HEADER.matcher(server).find()) {
      return Optional.of(ConnectionProblem.OTHER_PROTOCOL);
    }
    if (server.contains("Prematurely reached end of stream")) {
      return Optional.of(ConnectionProblem.CLOSED);
    }
    return server.contains("state=CONNECTING}")
        ? Optional.of(ConnectionProblem.SILENT)
        : ConnectionProblem.in(server);
  }

  /** Explains an Unauthorized error of a client that has not logged in; empty for other errors. */
  public static Optional<String> missingLogin(MongoException e) {
    return String.valueOf(e.getMessage()).contains("requires authentication")
        ? Optional.of(
            "MongoDB requires a login, but the URI has none. Write mongodb://USER:PASSWORD@HOST/DATABASE?authSource=admin")
        : Optional.empty();
  }

  /**
   * Why a login failed.
   *
   * @param server the subject of the sentence, such as "the target"
   */
  public static String login(MongoException e, String server) {
    if (!lacksCloudIdentity(e)) {
      return server + " rejected " + identity(e);
    }
    return mechanism(e) == AuthenticationMechanism.MONGODB_AWS
        ? "Millrace found no AWS credentials: give its machine or pod a role, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
        : "Millrace got no OIDC token from its environment: check ENVIRONMENT and TOKEN_RESOURCE in authMechanismProperties";
  }

  /**
   * Whether a login failed before the server could judge it, for lack of credentials or a token.
   */
  static boolean lacksCloudIdentity(MongoException e) {
    Throwable cause = e.getCause();
    return (mechanism(e) == AuthenticationMechanism.MONGODB_AWS
            || mechanism(e) == AuthenticationMechanism.MONGODB_OIDC)
        && cause != null
        && (!(cause instanceof MongoException) || cause.getClass() == MongoClientException.class);
  }

  private static String identity(MongoException e) {
    return switch (mechanism(e)) {
      case MONGODB_X509 ->
          "the client certificate as a login. The database $external needs a user whose name is the certificate's subject: `openssl x509 -in FILE -noout -subject -nameopt RFC2253` shows it";
      case MONGODB_AWS -> "the AWS identity. The database $external needs a user with its ARN";
      case MONGODB_OIDC -> "the OIDC token. Check its issuer and audience";
      case null, default -> "the user name or the password" + userDatabase(e);
    };
  }

  /**
   * Returns a hint about {@code authSource}, because MongoDB reports the same error for a wrong
   * password and for a user of another database.
   */
  private static String userDatabase(MongoException e) {
    if (!(e instanceof MongoSecurityException login)) {
      return "";
    }
    return switch (login.getCredential().getSource()) {
      case "$external" -> "";
      case "admin" ->
          login.getCause() instanceof MongoException answer
                  && Atlas.isNamedIn(String.valueOf(answer.getMessage()))
              ? ". Atlas requires a user of its page Database Access, not the account of its website"
              : ". If the user was not created in the database admin, set authSource in the URI to the user's database";
      default ->
          ". It looked for the user in the database %s, which the URI names. If the user was created in admin, as most are, set authSource=admin in the URI"
              .formatted(login.getCredential().getSource());
    };
  }

  private static @Nullable AuthenticationMechanism mechanism(MongoException e) {
    return e instanceof MongoSecurityException login
        ? login.getCredential().getAuthenticationMechanism()
        : null;
  }
}
