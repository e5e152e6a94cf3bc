package dev.millrace.internal.net;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why a new connection failed before its login, in the same words for every kind of server. The
 * texts of exceptions decide, because some drivers pass on nothing else.
 */
public enum ConnectionProblem {
  UNKNOWN_HOST("UnknownHostException|UnresolvedAddressException"),
  NO_ROUTE("NoRouteToHostException|Network is unreachable|(?i:connect(ion)? timed out)"),
  REFUSED("ConnectException"),
  OTHER_PROTOCOL("java.net.ProtocolException"),
  CLOSED("EOFException|Connection reset|Broken pipe|terminated the handshake"),
  SILENT("TimeoutException");

  /**
   * The kind of server that the user meant to reach.
   *
   * @param tlsSetting what turns TLS on, as the user types it
   */
  public record Server(String name, int usualPort, String tlsSetting) {}

  private static final int MAX_CAUSES = 20;

  private final Pattern text;

  ConnectionProblem(String text) {
    this.text = Pattern.compile(text);
  }

  /** The problem that the exception or one of its causes shows. */
  public static Optional<ConnectionProblem> of(@Nullable Throwable failure) {
    return in(
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .limit(MAX_CAUSES)
            .map(Throwable::toString)
            .collect(Collectors.joining("\n")));
  }

  /** The problem that a text with the classes and messages of exceptions shows. */
  public static Optional<ConnectionProblem> in(String exceptions) {
    return Stream.of(values()).filter(it -> it.text.matcher(exceptions).find()).findFirst();
  }

  /** The reason and the remedy, to follow the address and a colon. */
  public String explain(Server server) {
    String port =
        "the port is that of %s (usually %d)".formatted(server.name(), server.usualPort());
    return switch (this) {
      case UNKNOWN_HOST ->
          "the host name cannot be resolved. Check its spelling; the name of a container is known only inside its network";
      case NO_ROUTE ->
          "the host does not answer. Check its address, and that firewalls and IP access lists admit this machine";
      case REFUSED ->
          "the connection was refused. Check that %s is running, and the host and port (usually %d)"
              .formatted(server.name(), server.usualPort());
      case OTHER_PROTOCOL -> "another kind of server answers there. Check that " + port;
      case CLOSED ->
          "the server closed the connection without an answer. Check that %s, and that both sides or neither use TLS (%s)"
              .formatted(port, server.tlsSetting());
      case SILENT ->
          "no answer came in time. Check that %s, that no firewall blocks it, and that the server is not overloaded"
              .formatted(port);
    };
  }
}
