package dev.millrace.targets.nats.connection;

import dev.millrace.model.Failure;
import dev.millrace.settings.Secret;
import dev.millrace.sink.internal.Escalation;
import io.nats.client.AuthenticationException;
import io.nats.client.Connection;
import io.nats.client.Nats;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens a connection to the first server that accepts one. Use an instance only once. */
final class Dialer {
  private final ServerOrder order;
  private final Security security;
  private final String name;
  private final String where;
  private final LinkTraffic traffic;
  private @Nullable List<ServerAddress> answering;
  private String problem = "";
  private boolean isLoginRejected;

  /** An open connection, with the objects that observe it. */
  record Link(
      Connection connection,
      LastErrorListener errors,
      LinkTraffic traffic,
      ServerOrder order,
      String where) {}

  Dialer(List<Secret> servers, Security security, String name, Escalation escalation) {
    this.traffic = new LinkTraffic(System::nanoTime, escalation);
    this.order = new ServerOrder(servers);
    this.security = security;
    this.name = name;
    this.where = NatsOptions.where(servers);
  }

  Link dial() {
    try {
      for (ServerAddress server : order.servers()) {
        Link link = isWorthTrying(server) ? tryServer(server) : null;
        if (link != null) {
          return link;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failure.transientFailure(
          "MR-NATS-UNREACHABLE", "interrupted while connecting to NATS", e);
    }
    // The errors omit their causes, which would quote the URLs with their passwords.
    throw isLoginRejected
        ? Failure.fatal(
            "MR-NATS-CREDENTIALS",
            "NATS at %s rejected the login, or requires one. Check `user` and `password`, `token`, `credentials_file` or `nkey_file` in `sink`"
                .formatted(where))
        : Failure.transientFailure(
            "MR-NATS-UNREACHABLE",
            "no NATS server answers at %s%s".formatted(where, problem),
            null);
  }

  /**
   * Announced addresses are often unreachable from outside the cluster's network. A short probe of
   * all of them saves the long timeout of a connection to each.
   */
  private boolean isWorthTrying(ServerAddress server) {
    if (!server.isAnnounced()) {
      return true;
    }
    if (answering == null) {
      answering =
          NatsProbe.answering(order.servers().stream().filter(ServerAddress::isAnnounced).toList());
    }
    return answering.contains(server);
  }

  private @Nullable Link tryServer(ServerAddress server) throws InterruptedException {
    try {
      for (String url : server.libraryUrls()) {
        Link link = tryAddress(server, url, /* isTlsRequired= */ false);
        if (link != null) {
          return link;
        }
      }
    } catch (UnknownHostException e) {
      noteFailure(server, false, ": the host name is unknown");
    }
    return null;
  }

  private @Nullable Link tryAddress(ServerAddress server, String url, boolean isTlsRequired)
      throws InterruptedException {
    LastErrorListener errors = new LastErrorListener();
    try {
      Connection connection =
          Nats.connect(
              NatsOptions.of(security.options(server, isTlsRequired), url, name, errors, traffic));
      if (server.isAnnounced() && !order.isOfCluster(connection.getServerInfo())) {
        connection.close();
        return null;
      }
      order.connected(server, connection.getServerInfo());
      return new Link(connection, errors, traffic, order, where);
    } catch (IOException e) {
      if (errors.isTlsRequired() && !isTlsRequired) {
        return tryAddress(server, url, /* isTlsRequired= */ true);
      }
      noteFailure(server, e instanceof AuthenticationException, errors.connectionProblem());
      return null;
    }
  }

  /** The error names the servers in the settings, so only their problems belong in it. */
  private void noteFailure(ServerAddress server, boolean isAboutLogin, String why) {
    if (!server.isAnnounced()) {
      isLoginRejected = isAboutLogin;
      problem = why;
    }
  }
}
