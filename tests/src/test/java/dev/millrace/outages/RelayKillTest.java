package dev.millrace.outages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.harness.Lines;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.Lab;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.Workload;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repeats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** Millrace itself ends, in every way, in the middle of a workload. */
@GuardsData
class RelayKillTest extends RelayFixture {
  private static final int KILLS = 3;
  private static final long EVENTS = Repeats.of(50, 150);

  private Workload workload() {
    return Workload.builder(mongo().client(), database)
        .documents(3_000)
        .rate(Repeats.of(60, 400))
        .endless()
        .build();
  }

  private List<String> everySink() {
    List<String> pipelines = new ArrayList<>(List.of(intoStream(), intoTable(), intoStdout()));
    Lab.natsOld().ifPresent(old -> pipelines.add(intoStream("old", old, "old_" + stream)));
    return pipelines;
  }

  private void assertEverySinkIsRight() {
    assertStreamIsRight();
    assertTableIsRight();
    Optional<NatsServer> old = Lab.natsOld();
    old.ifPresent(server -> assertStreamIsRight(server, "old_" + stream));
  }

  @Test
  void deliversExactlyOnceDespiteThreeKills() {
    Relay relay = relay("killed", everySink().toArray(String[]::new));
    // The first start makes the positions from which nothing may be lost.
    relay.run();
    Workload workload = workload();
    CompletableFuture<Void> work = workload.start();
    for (int i = 1; i <= KILLS; i++) {
      relay.awaitEvents(EVENTS * i);
      relay.kill();
      relay.start();
    }
    relay.awaitEvents(2 * EVENTS);
    workload.stop();
    work.join();
    settle(relay);
    assertEverySinkIsRight();
    assertThat(relay.terminate()).isEqualTo(143);

    Lines lines = Lines.of(relay.stdouts());
    Comparison printed = compare(lines.image());
    assertThat(printed.equal()).as("stdout: %s", printed).isTrue();
    assertThat(lines.outOfOrderWithinARun()).isZero();
  }

  @Test
  void normalStopLosesAndRepeatsNothing() {
    Relay relay = relay("stopped", everySink().toArray(String[]::new));
    relay.run();
    Workload workload = workload();
    CompletableFuture<Void> work = workload.start();
    for (int i = 1; i <= 2; i++) {
      relay.awaitEvents(EVENTS * i);
      assertThat(relay.terminate()).isEqualTo(143);
      // The workload gives one field, and _id, values of every type.
      // It creates the database only after the first start.
      String expected =
          "WARN  (MR-SQLITE-(MISMATCH|JOIN)|MR-SOURCE-ABSENT: .* nothing to deliver yet)";
      assertThat(relay.said().replaceAll(expected, ""))
          .doesNotContain("WARN", "ERROR")
          .endsWith("stopped\n");
      relay.start();
    }
    relay.awaitEvents(EVENTS);
    workload.stop();
    work.join();
    settle(relay);
    assertEverySinkIsRight();
    relay.terminate();

    Lines lines = Lines.of(relay.stdouts());
    SinkImage image = lines.image();
    lines.tokens().forEach(image::countMessage);
    Comparison printed = compare(image);
    assertThat(printed.exactlyOnceInOrder()).as("stdout: %s", printed).isTrue();
  }

  @Test
  void twoInstancesOfOnePipelineDuplicateNothing() {
    String[] pipelines = {intoStream(), intoTable()};
    Relay first = relay("first", pipelines);
    first.run();
    Workload workload = workload();
    CompletableFuture<Void> work = workload.start();
    first.awaitEvents(100);

    Relay second = relay("second", pipelines);
    second.run();
    first.awaitState("stopped");
    assertThat(first.said()).contains("pipeline stream: failed: MR-FENCED: ");
    assertThat(first.said()).contains("pipeline table: failed: MR-FENCED: ");
    long restarts = first.restarts();
    second.awaitEvents(3 * EVENTS);
    workload.stop();
    work.join();
    settle(second);

    assertStreamIsRight();
    assertTableIsRight();
    assertThat(first.restarts()).isEqualTo(restarts);
    assertThat(first.isAlive()).isTrue();
    assertThat(first.terminate()).isEqualTo(143);
    assertThat(second.state()).isEqualTo("running");
  }

  @Test
  void losesNothingWhilePositionsCannotBeSaved() {
    Relay relay = relay();
    relay.run();
    Workload workload = workload();
    CompletableFuture<Void> work = workload.start();
    relay.awaitEvents(50);
    refusePositions();
    try {
      relay.awaitSaid("cannot save the resume position, but continues to deliver changes");
      String saved = relay.pipeline(0).path("saved_position").asString("");
      relay.awaitEvents(relay.events() + 3 * EVENTS);
      assertThat(relay.pipeline(0).path("saved_position").asString("")).isEqualTo(saved);
      assertThat(relay.restarts()).isZero();
      relay.kill();
    } finally {
      takePositions();
    }
    relay.inThisJvm().start();
    relay.awaitEvents(100);
    workload.stop();
    work.join();
    settle(relay);
    assertStreamIsRight();
  }

  @Test
  void resumesFromTheStreamIfTheStoredPositionIsMissing() {
    Relay relay = relay();
    relay.run();
    insert("a", 1, 10);
    settle(relay);
    relay.kill();
    relay.run();
    insert("a", 11, 20);
    settle(relay);
    relay.kill();
    // The stream's last message is of the second term, the next term is the first again.
    collection(TOKENS).deleteOne(new BsonDocument("_id", new BsonString(stream)));
    insert("a", 21, 30);
    relay.inThisJvm().run();
    settle(relay);
    assertStreamIsRight();
  }
}
