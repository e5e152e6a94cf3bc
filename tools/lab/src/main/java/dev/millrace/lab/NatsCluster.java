package dev.millrace.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three NATS servers with JetStream that form one cluster. They elect a leader after the start. */
public record NatsCluster(List<NatsServer> servers) implements AutoCloseable {
  private static final int SIZE = 3;

  /**
   * @param builder returns the settings of the server with this index
   */
  public static NatsCluster start(IntFunction<NatsServerBuilder> builder) {
    List<String> routes = Stream.generate(() -> "127.0.0.1:" + Ports.free()).limit(SIZE).toList();
    String urls = routes.stream().map("\"nats://%s\""::formatted).collect(Collectors.joining(", "));
    List<NatsServer> servers = new ArrayList<>();
    try {
      for (int i = 0; i < SIZE; i++) {
        servers.add(
            builder
                .apply(i)
                .settings("server_name: n" + i)
                .settings(
                    "cluster { name: lab, listen: \"%s\", routes: [%s] }"
                        .formatted(routes.get(i), urls))
                .start());
      }
    } catch (RuntimeException e) {
      servers.forEach(NatsServer::close);
      throw e;
    }
    return new NatsCluster(List.copyOf(servers));
  }

  public NatsServer server(int index) {
    return servers.get(index);
  }

  @Override
  public void close() {
    servers.forEach(NatsServer::close);
  }
}
