package dev.millrace.targets.nats.connection;

import dev.millrace.settings.Secret;
import io.nats.client.api.ServerInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The order in which one connection tries the servers: those in the settings, and then those that
 * their cluster has announced. A server that is cut off from its cluster still accepts connections,
 * so the next one gets its turn when JetStream does not answer.
 */
final class ServerOrder {
  /** What earlier connections have found out, for each server list. Shared by the whole process. */
  private static final Map<String, Cluster> CLUSTERS = new ConcurrentHashMap<>();

  private final List<ServerAddress> servers = new ArrayList<>();
  private final Cluster cluster;
  private int connected;

  private static final class Cluster {
    volatile String name = "";

    /** Each server as {@code host:port}. */
    volatile List<String> announced = List.of();

    /** The index of the server to try first. */
    volatile int first;
  }

  ServerOrder(List<Secret> configured) {
    this.cluster = CLUSTERS.computeIfAbsent(NatsOptions.where(configured), any -> new Cluster());
    configured.stream().map(ServerAddress::of).forEach(servers::add);
    List<String> given = servers.stream().map(it -> it.host() + ":" + it.port()).toList();
    cluster.announced.stream()
        .filter(it -> !given.contains(it))
        .map(servers.getFirst()::announced)
        .forEach(servers::add);
  }

  List<ServerAddress> servers() {
    List<ServerAddress> rotated = new ArrayList<>(servers);
    Collections.rotate(rotated, -cluster.first);
    return rotated;
  }

  /** An announced address is often private, so another server can have it in this network. */
  boolean isOfCluster(ServerInfo greeting) {
    return cluster.name.equals(greeting.getCluster());
  }

  void connected(ServerAddress server, ServerInfo greeting) {
    connected = servers.indexOf(server);
    if (!server.isAnnounced()) {
      cluster.first = connected;
    }
    remember(greeting);
  }

  /** Remembers the servers that the cluster has announced last. */
  void remember(ServerInfo greeting) {
    if (!greeting.getConnectURLs().isEmpty()) {
      cluster.name = Objects.requireNonNullElse(greeting.getCluster(), "");
      cluster.announced = greeting.getConnectURLs().stream().sorted().toList();
    }
  }

  /** Lets later connections begin with the next server. */
  void advance() {
    cluster.first = (connected + 1) % servers.size();
  }
}
