package dev.millrace.config;

import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.internal.connection.MongoLogins;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Several instances, of which one runs the pipelines.
 *
 * @param size how many there are to be; three or more, for of two neither can lead alone
 * @param name tells clusters apart that register in one place
 * @param log where each instance keeps what it is and its elections, in a folder of its own
 * @param address where the others reach this one, {@code host:port} or {@code host}; found where
 *     empty
 * @param port what it listens on; 0 takes the one it had, or a free one
 * @param replaceAfter for how long an instance may be gone before a newcomer takes its place
 * @param registry where they register: a deployment and a collection of it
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
   * What each end shows the other, in PEM files.
   *
   * @param authority who signed the certificates that are let in
   */
  public record Tls(Path certificate, Path key, Path authority) {}

  /** Where instances register. */
  public record Registry(Secret uri, Namespace namespace) {
    /** The connection string with the login that these pipelines have for the registry. */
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
