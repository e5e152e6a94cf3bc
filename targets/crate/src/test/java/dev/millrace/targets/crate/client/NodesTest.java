package dev.millrace.targets.crate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodesTest {
  private static final URI A = URI.create("http://127.0.0.1:1/");
  private static final URI B = URI.create("http://127.0.0.1:2/");

  private final AtomicLong now = new AtomicLong();
  private final Map<URI, CompletableFuture<Boolean>> pings =
      Map.of(A, new CompletableFuture<>(), B, new CompletableFuture<>());
  private final Nodes nodes = new Nodes(List.of(A, B), pings::get, now::get);

  private List<URI> nextTwo() {
    return List.of(nodes.next().resultNow(), nodes.next().resultNow());
  }

  @Test
  void neverWaitsForAFrozenNodeIfAnotherAnswers() {
    CompletableFuture<URI> first = nodes.next();
    assertThat(first).isNotDone();
    pings.get(B).complete(true);
    assertThat(first).isCompletedWithValue(B);
    nodes.failed(B);
    assertThat(nextTwo()).containsOnly(B);
  }

  @Test
  void usesAFailedNodeAgainWhenItAnswers() {
    pings.values().forEach(it -> it.complete(true));
    assertThat(nextTwo()).containsOnly(A, B);
    nodes.failed(A);
    assertThat(nextTwo()).containsOnly(B);
    now.addAndGet(Nodes.PING_PAUSE.toNanos());
    assertThat(nextTwo()).containsOnly(A, B);
  }

  @Test
  void triesEachNodeIfNoneAnswers() {
    pings.values().forEach(it -> it.complete(false));
    assertThat(nextTwo()).containsOnly(A, B);
  }
}
