package dev.millrace.targets.crate.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Chooses the node for each request, round-robin among those that have answered a ping since their
 * last failure. So a frozen node delays no request, and a restarted one is used again. Thread-safe.
 */
final class Nodes {
  static final Duration PING_PAUSE = Duration.ofSeconds(10);

  private final Function<URI, CompletableFuture<Boolean>> ping;
  private final LongSupplier nanoClock;

  /** The nodes in round-robin order, with the next one first. */
  private final Deque<URI> order;

  private final Map<URI, Ping> pings = new HashMap<>();

  private record Ping(CompletableFuture<Boolean> isAnswered, long sentNanos) {}

  /**
   * @param ping whether a node answers; its result completes within a time limit, and never fails
   */
  Nodes(List<URI> all, Function<URI, CompletableFuture<Boolean>> ping, LongSupplier nanoClock) {
    this.order = new ArrayDeque<>(all.stream().distinct().toList());
    this.ping = ping;
    this.nanoClock = nanoClock;
  }

  /**
   * Returns the next node that answers pings. If none does, returns each in turn, so that the
   * request reports its error.
   */
  synchronized CompletableFuture<URI> next() {
    if (order.size() == 1) {
      return CompletableFuture.completedFuture(order.getFirst());
    }
    long now = nanoClock.getAsLong();
    pings
        .values()
        .removeIf(
            it -> !it.isAnswered().getNow(true) && now - it.sentNanos() >= PING_PAUSE.toNanos());
    order.forEach(node -> pings.computeIfAbsent(node, it -> new Ping(ping.apply(it), now)));
    return choose();
  }

  private synchronized CompletableFuture<URI> choose() {
    CompletableFuture<?>[] open =
        pings.values().stream()
            .map(Ping::isAnswered)
            .filter(it -> !it.isDone())
            .toArray(CompletableFuture<?>[]::new);
    Optional<URI> answering = order.stream().filter(this::answers).findFirst();
    if (answering.isEmpty() && open.length > 0) {
      return CompletableFuture.anyOf(open).thenCompose(any -> choose());
    }
    URI node = answering.orElseGet(order::getFirst);
    order.remove(node);
    order.addLast(node);
    return CompletableFuture.completedFuture(node);
  }

  private boolean answers(URI node) {
    Ping last = pings.get(node);
    return last != null && last.isAnswered().getNow(false);
  }

  /** Leaves the node out until it has answered another ping, unless no other node answers. */
  synchronized void failed(URI node) {
    if (order.stream().anyMatch(other -> !other.equals(node) && answers(other))) {
      pings.put(node, new Ping(CompletableFuture.completedFuture(false), nanoClock.getAsLong()));
    }
  }
}
