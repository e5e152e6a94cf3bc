package dev.millrace.targets.nats.connection;

import dev.millrace.settings.Secret;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The order in which one connection tries the servers. A server that is cut off from its cluster
 * still accepts connections, so the next one gets its turn when JetStream does not answer.
 */
final class ServerOrder {
  /** The index of the server to try first, for each server list. Shared by the whole process. */
  private static final Map<String, Integer> FIRST = new ConcurrentHashMap<>();

  private final List<Secret> configured;
  private final int first;

  ServerOrder(List<Secret> configured) {
    this.configured = configured;
    this.first = FIRST.getOrDefault(NatsOptions.where(configured), 0);
  }

  List<Secret> servers() {
    List<Secret> servers = new ArrayList<>(configured);
    Collections.rotate(servers, -first);
    return servers;
  }

  /** Lets later connections begin with the next server. */
  void advance() {
    FIRST.put(NatsOptions.where(configured), (first + 1) % configured.size());
  }
}
