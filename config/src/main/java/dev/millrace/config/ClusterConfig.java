package dev.millrace.config;

import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.connection.MongoLogins;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a cluster: several instances, which elect a leader to run the pipelines.
 *
 * @param size the number of instances; at least three, so that a majority survives one failure
 * @param name distinguishes clusters that share a registry
 * @param log the parent of the folders in which instances store their identity and Raft log
 * @param address how other instances reach this one, {@code host:port} or {@code host}; detected if
 *     empty
 * @param port the port for elections; 0 reuses the previous one, or takes a free one
 * @param replaceAfter how long an instance may be absent before a new one takes its place
 */
public record ClusterConfig(
    int size,
    String name,
    Path log,
    Optional<String> address,
    int port,
    Duration replaceAfter,
    Optional<Tls> tls,
    Registry registry) {

  /**
   * The PEM files with which instances authenticate each other.
   *
   * @param authority the certificate authority that must have signed the other instance's
   *     certificate
   */
  public record Tls(Path certificate, Path key, Path authority) {}

  /** The MongoDB collection in which instances register, so that they find each other. */
  public record Registry(Secret uri, Namespace namespace) {
    /**
     * Returns the registry's URI with the pipelines' current login, which may have been rotated.
     */
    public Secret uriIn(List<PipelineConfig> pipelines) {
      Secret now = pipelines.isEmpty() ? uri : ClusterReader.registry(pipelines).uri();
      boolean isSameAddress =
          MongoLogins.without(uri.reveal()).equals(MongoLogins.without(now.reveal()));
      return isSameAddress ? now : uri;
    }
  }

  /** The settings that only a restart can change: all but the login. */
  public ClusterConfig fixedAtStart() {
    Secret uri = new Secret(MongoLogins.without(registry.uri().reveal()));
    return new ClusterConfig(
        size, name, log, address, port, replaceAfter, tls, new Registry(uri, registry.namespace()));
  }
}
