package dev.millrace.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.WriteConcern;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.Scenario;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Change;
import dev.millrace.source.Secondaries;
import dev.millrace.testing.Origin;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.bson.BsonBoolean;
import org.junit.jupiter.api.Test;

/**
 * Compares the lag with the age of a change that the target lacks. Each outage has a pipeline of
 * its own, so that they share the wait. The bounds are measured, and widen on a slow machine.
 */
@SystemTest
class LagInOutagesTest extends Scenario {
  /** Cluster times have whole seconds, and a reply takes up to a second. */
  private static final long ERROR_SECONDS = 4;

  private static final long OUTAGE_SECONDS = 12;

  private final List<Outage> outages = new ArrayList<>();

  /** One pipeline into PostgreSQL, and what happens to it. */
  private final class Outage {
    final String name;
    final Origin origin;
    final Pipe pipe;
    final TcpProxy target = TcpProxy.to("127.0.0.1", Lab.postgres().port());
    Runnable begin = () -> {};
    Runnable meanwhile = () -> {};
    Runnable end = target::heal;

    Outage(String name, MongoDeployment source, Secondaries secondaries) {
      this.name = name;
      origin = new Origin(source.client(), Lab.freshName("lag"));
      if (source instanceof ShardedCluster cluster) {
        cluster.createDatabase(origin.name);
      }
      origin.insert("a", 1, "first");
      pipe =
          new Pipe(servers(), origin.name, Pipe.Target.POSTGRES, folder)
              .withProductTimeLimits()
              .as(source.uri())
              .readingFrom(secondaries)
              .loggingInWith(
                  Lab.postgres().uri().replace(":" + Lab.postgres().port(), ":" + target.port()));
      List.of(origin, target, pipe).forEach(LagInOutagesTest.this::atEnd);
      outages.add(this);
    }

    long lag() {
      return pipe.supervisor().metrics().lagSeconds();
    }

    void write() {
      origin
          .collection("a")
          .withWriteConcern(WriteConcern.W1)
          .updateOne(Filters.eq(1), Updates.inc("n", 1));
    }

    void awaitCurrent(int updates) {
      pipe.awaitDelivered(Change.Upsert.class, "a", updates);
      pipe.until("no lag: " + name, () -> lag() == 0);
    }
  }

  private void addOutagesOfTheTarget(MongoDeployment source, Secondaries secondaries) {
    Outage away = new Outage("the target is away", source, secondaries);
    away.begin = away.target::cut;
    Outage frozen = new Outage("the target is frozen", source, secondaries);
    frozen.begin = frozen.target::stall;
  }

  /** Runs the outages that were added, all at once. */
  private void compareWithTheTruth() {
    outages.forEach(it -> it.pipe.start());
    outages.forEach(it -> it.pipe.awaitCommit(it.origin.time()));
    long beforeLastDelivered = System.nanoTime();
    outages.forEach(Outage::write);
    outages.forEach(it -> it.awaitCurrent(1));

    outages.forEach(it -> it.begin.run());
    try {
      outages.forEach(Outage::write);
      long afterFirstMissing = System.nanoTime();
      await().until(() -> secondsSince(afterFirstMissing) >= OUTAGE_SECONDS);
      outages.forEach(it -> it.meanwhile.run());
      await()
          .untilAsserted(() ->
              assertThat(outages)
                  .allSatisfy(it -> {
                    long least = secondsSince(afterFirstMissing) - ERROR_SECONDS;
                    assertThat(it.lag())
                        .as(it.name)
                        .isBetween(least, secondsSince(beforeLastDelivered) + ERROR_SECONDS);
                    assertThat(it.pipe.delivered(Change.Upsert.class, "a")).as(it.name).isOne();
                  }));
    } finally {
      outages.forEach(it -> it.end.run());
    }
    outages.forEach(it -> it.awaitCurrent(2));
    outages.forEach(it -> it.pipe.stop());
    outages.clear();
  }

  private static long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }

  @Test
  void isTrueWhenReadingFromThePrimary() {
    addOutagesOfTheTarget(servers(), Secondaries.NONE);
    addOutageOfTheNetwork("the source is away", TcpProxy::cut);
    addOutageOfTheNetwork("the source is frozen", TcpProxy::stall);

    Outage restarted =
        new Outage("a restart while the target is away", servers(), Secondaries.NONE);
    restarted.begin = restarted.target::cut;
    restarted.meanwhile = restarted.pipe::restart;

    Outage stopped = new Outage("the pipeline is stopped", servers(), Secondaries.NONE);
    stopped.begin = stopped.pipe.hooks::crash;
    stopped.end =
        () -> {
          stopped.pipe.kill();
          stopped.pipe.start();
        };
    compareWithTheTruth();
  }

  private void addOutageOfTheNetwork(String name, Consumer<TcpProxy> failure) {
    TcpProxy network = TcpProxy.to("127.0.0.1", servers().port(0));
    atEnd(network);
    Outage outage = new Outage(name, servers(), Secondaries.NONE);
    outage.pipe.as("mongodb://" + network.address() + "/?directConnection=true");
    outage.begin = () -> failure.accept(network);
    outage.end = network::heal;
  }

  @Test
  @Repetition
  void isTrueWithSecondaries() {
    MongoServers set = MongoServers.builder().nodes(3).start();
    atEnd(set);
    set.tagNodes();
    // Otherwise one secondary may copy from the one that lags.
    set.reconfigure(it -> it.getDocument("settings").put("chainingAllowed", BsonBoolean.FALSE));
    int slow = (set.awaitPrimary() + 1) % 3;
    int other = (slow + 1) % 3;
    addOutagesOfTheTarget(set, member(other));
    Outage lagging = new Outage("the secondary lags", set, member(slow));
    lagging.begin = () -> set.holdReplication(slow);
    lagging.end = () -> set.resumeReplication(slow);
    compareWithTheTruth();

    Outage minority = new Outage("no majority", set, Secondaries.NONE);
    minority.begin = () -> List.of(slow, other).forEach(set::holdReplication);
    minority.end = () -> List.of(slow, other).forEach(set::resumeReplication);
    compareWithTheTruth();
  }

  private static Secondaries member(int node) {
    return new Secondaries(Secondaries.Reads.ALL, List.of(Map.of("node", Integer.toString(node))));
  }

  @Test
  @Repetition
  void isTrueWithShards() {
    ShardedCluster cluster = ShardedCluster.builder().start();
    atEnd(cluster);
    addOutagesOfTheTarget(cluster, Secondaries.NONE);
    compareWithTheTruth();

    Outage frozen = new Outage("another shard is frozen", cluster, Secondaries.NONE);
    frozen.begin = () -> cluster.shard(1).pause(0);
    frozen.end = () -> cluster.shard(1).resume(0);
    compareWithTheTruth();
  }
}
