package dev.millrace.source.mongo.internal.connection;

import com.mongodb.AuthenticationMechanism;
import com.mongodb.MongoClientException;
import com.mongodb.MongoException;
import com.mongodb.MongoSecurityException;
import com.mongodb.MongoSocketException;
import dev.millrace.internal.tls.TlsProblem;
import dev.millrace.model.MillraceException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
  private static final Pattern CLOSED =
      Pattern.compile(
          "Prematurely reached end of stream|Connection reset|terminated the handshake");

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

  /** MongoDB closes the connection if only one side uses TLS. Empty if that is not the picture. */
  static String hint(MongoException timeout) {
    return CLOSED.matcher(String.valueOf(timeout.getMessage())).find()
        ? ". A server closes each new connection, as it does if it requires TLS and the URI lacks tls=true, or the reverse"
        : "";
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
      case null, default -> "the user name or the password";
    };
  }

  private static @Nullable AuthenticationMechanism mechanism(MongoException e) {
    return e instanceof MongoSecurityException login
        ? login.getCredential().getAuthenticationMechanism()
        : null;
  }
}
