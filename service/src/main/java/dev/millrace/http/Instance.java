package dev.millrace.http;

import dev.millrace.ha.ClusterView;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * This process, as others see it.
 *
 * @param id unique to it; kept with the term in the checkpoint store
 * @param address where its HTTP answers, as {@link Listener#address}
 * @param cluster the instances that it is one of, as they are when asked; empty where it is alone
 */
public record Instance(
    String id,
    String version,
    Instant started,
    String address,
    Supplier<Optional<ClusterView>> cluster) {
  /** One that is alone. */
  public Instance(String id, String version, Instant started, String address) {
    this(id, version, started, address, Optional::empty);
  }
}
