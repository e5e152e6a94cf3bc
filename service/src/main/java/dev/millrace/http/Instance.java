package dev.millrace.http;

import dev.millrace.ha.ClusterView;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The identity of this process.
 *
 * @param id unique for each process; the checkpoint store records it as the owner of a pipeline
 * @param address its HTTP address, as in {@link Listener#address}
 * @param cluster supplies the current state of its cluster; empty without a cluster
 */
public record Instance(
    String id,
    String version,
    Instant started,
    String address,
    Supplier<Optional<ClusterView>> cluster) {
  /** Creates an instance without a cluster. */
  public Instance(String id, String version, Instant started, String address) {
    this(id, version, started, address, Optional::empty);
  }
}
