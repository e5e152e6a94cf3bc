package dev.millrace.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.Workload;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repeats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;

/**
 * Three processes that are told the same. On a busy machine the lead may change at any time, so
 * they are looked at together. For long by {@code ./bench/soak cluster}.
 */
@GuardsData
class RelayClusterTest extends RelayFixture {
  private Relay instance(String name) {
    Map<String, String> variables = variables();
    variables.put("RAFT_CLUSTER_SIZE", "3");
    variables.put("RAFT_LOG_PATH", folder.resolve("raft").toString());
    return relay(name, variables);
  }

  private static void until(Callable<Boolean> condition) {
    await().until(condition);
  }

  private static Optional<Relay> leader(List<Relay> instances) {
    return instances.stream().filter(it -> it.state().equals("running")).findFirst();
  }

  private static Relay awaitLeader(List<Relay> instances) {
    await()
        .untilAsserted(
            () -> assertThat(leader(instances)).as("the leader of %s", instances).isPresent());
    return leader(instances).orElseGet(() -> awaitLeader(instances));
  }

  /** Waits until these have delivered a hundred changes more. */
  private static void awaitMore(List<Relay> instances) {
    long before = events(instances);
    try {
      until(() -> events(instances) >= before + 100);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "not a hundred changes more than %d: %d\n%s"
              .formatted(before, events(instances), instances),
          e);
    }
  }

  private static long events(List<Relay> instances) {
    return instances.stream().mapToLong(Relay::events).sum();
  }

  @Test
  void anotherInstanceTakesOverIfTheLeaderIsKilledOrPaused() {
    List<Relay> all = Stream.of("first", "second", "third").map(this::instance).toList();
    all.forEach(Relay::start);
    Relay killed = awaitLeader(all);
    Workload workload =
        Workload.builder(mongo().client(), database)
            .documents(3_000)
            .rate(Repeats.of(60, 400))
            .endless()
            .build();
    CompletableFuture<Void> work = workload.start();
    awaitMore(all);
    killed.kill();
    killed.start();

    Relay stopped = awaitLeader(all);
    awaitMore(all);
    stopped.pause();
    awaitMore(all.stream().filter(it -> it != stopped).toList());
    stopped.resume();
    stopped.awaitSaid("this instance is no longer the leader");
    awaitMore(all);
    workload.stop();
    work.join();

    BsonTimestamp end = mark();
    until(() -> all.stream().anyMatch(it -> it.hasDelivered(end)));
    assertStreamIsRight();
    assertThat(all).allMatch(Relay::isAlive);
  }
}
