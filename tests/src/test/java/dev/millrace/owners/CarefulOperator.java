package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoException;
import dev.millrace.cli.Ran;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * Draws what operators rightly do with one pipeline, and follows Millrace's advice. After each
 * step, all tables must become current.
 */
final class CarefulOperator implements AutoCloseable {
  enum Kind {
    MIRROR,
    ARCHIVE,
    STREAM
  }

  private enum Step {
    RENAME,
    RENAME_AND_RETURN,
    RENAME_AROUND_AN_IMPORT,
    BLUE_AND_GREEN,
    MOVE_THE_SOURCE,
    CHANGE_A_SETTING,
    TAKE_A_SNAPSHOT,
    STOP_DURING_AN_OUTAGE,
    STOP_START_AND_RELOAD_UNDER_LOAD,
    DOWNTIME_BESIDE_A_WAITING_PIPELINE
  }

  private final Path folder;
  private final Kind kind;
  private final MovingSource source;
  private final SharedTarget target;
  private final Random random;
  private final List<Neighbour> started = new ArrayList<>();
  private final List<String> masked = new ArrayList<>(List.of("email"));
  private Neighbour current;
  private String name;

  CarefulOperator(Path folder, Kind kind, MovingSource source, SharedTarget target, Random random) {
    this.folder = folder;
    this.kind = kind;
    this.source = source;
    this.target = target;
    this.random = random;
  }

  /** Takes each kind of step once in each round. */
  void act(int rounds, List<String> log) throws IOException {
    if (random.nextBoolean()) {
      log.add("COPY");
      copy();
      startUnderNewName();
      consentToOtherRules();
    } else {
      startUnderNewName();
    }
    writeAndCheck();
    for (int round = 0; round < rounds; round++) {
      List<Step> steps = new ArrayList<>(List.of(Step.values()));
      Collections.shuffle(steps, random);
      for (Step step : steps) {
        log.add(step.name());
        take(step);
        writeAndCheck();
      }
    }
  }

  private void copy() {
    source.write(random);
    Ran ran =
        Ran.of(
            Stream.concat(Stream.of("copy", source.uri()), target.arguments().stream()).toList());
    assertThat(ran.code()).as(ran.err()).isZero();
  }

  private void take(Step step) throws IOException {
    switch (step) {
      case RENAME -> {
        stop();
        startUnderNewName();
      }
      case RENAME_AND_RETURN -> {
        String former = name;
        take(Step.RENAME);
        writeAndCheck();
        stop();
        start(former);
      }
      case RENAME_AROUND_AN_IMPORT -> {
        stop();
        if (kind == Kind.STREAM) {
          startUnderNewName();
          source.rebuild();
        } else {
          source.rebuild();
          startUnderNewName();
        }
      }
      case BLUE_AND_GREEN -> deployBesideTheOwner();
      case MOVE_THE_SOURCE -> {
        stop();
        source.moveToNextServer();
        startUnderNewName();
        source.write(random);
        assertThat(awaitAdvice()).contains("--overwrite");
        current.startOverwriting();
        awaitRows();
      }
      case CHANGE_A_SETTING -> {
        stop();
        masked.add("field" + masked.size());
        if (random.nextBoolean()) {
          start(name);
        } else {
          startUnderNewName();
          consentToOtherRules();
        }
      }
      case TAKE_A_SNAPSHOT -> {
        if (kind != Kind.STREAM) {
          current.awaitSnapshots();
          MovingSource.COLLECTIONS.forEach(current::requestSnapshot);
          current.awaitSnapshots();
        }
      }
      case STOP_DURING_AN_OUTAGE -> {
        source.duringOutage(() -> {
          Neighbourhood.patiently().until(() -> current.state() instanceof PipelineState.Retrying);
          stop();
        });
        startUnderNewName();
      }
      case STOP_START_AND_RELOAD_UNDER_LOAD -> interruptUnderLoad();
      case DOWNTIME_BESIDE_A_WAITING_PIPELINE -> goDownBesideAWaitingPipeline();
    }
  }

  /** The limits are so short that they often run out in the middle of a batch. */
  private void interruptUnderLoad() {
    Random ofWrites = new Random(random.nextLong());
    AtomicBoolean isWriting = new AtomicBoolean(true);
    CompletableFuture<Void> load =
        CompletableFuture.runAsync(
            () -> {
              while (isWriting.get()) {
                source.write(ofWrites);
              }
            },
            Thread::startVirtualThread);
    try {
      current.reload(Duration.ofMillis(random.nextInt(1, 20)));
      current.stopOnRequest();
      if (random.nextBoolean()) {
        current.reload(Duration.ofMillis(random.nextInt(1, 20)));
      }
      current.resume();
      current.reload(Patience.LIMIT);
    } finally {
      isWriting.set(false);
      load.join();
    }
  }

  /**
   * The other pipeline names no collections, so it waits for good for the owner's tables. Its
   * filter matches no document of them.
   */
  private void goDownBesideAWaitingPipeline() throws IOException {
    try (Neighbour waiting =
        new Neighbour(
            folder,
            "{name: waiting, source: {uri: '%s', filter: {region: eu}, private: {collections: {products: {mask: %s}}}}, sink: {%s}}"
                .formatted(source.uri(), masked, target.sink()))) {
      waiting.start();
      MovingSource.COLLECTIONS.forEach(waiting::awaitSuspended);
      current.close();
      if (random.nextBoolean()) {
        // The machine of both reboots, and the waiting pipeline is back first.
        waiting.start();
      }
      // The verdict depends on no clock, so it holds for a downtime of any length.
      Ran check = waiting.command("check");
      assertThat(check.out()).contains("MR-TABLE-FOREIGN").doesNotContain("the table passes");
      source.write(random);
      start(name);
      writeAndCheck();
    }
  }

  private void deployBesideTheOwner() throws IOException {
    Neighbour blue = current;
    boolean hasOtherRules = random.nextInt(3) == 0;
    if (hasOtherRules) {
      masked.add("field" + masked.size());
    }
    startUnderNewName();
    source.write(random);
    assertThat(awaitAdvice()).contains(hasOtherRules ? "--overwrite" : "stop it");
    awaitRows();
    blue.close();
    if (hasOtherRules) {
      current.startOverwriting();
    }
  }

  private void consentToOtherRules() {
    if (kind == Kind.STREAM) {
      // A pipeline without snapshots meets a table only with its first change.
      source.write(random);
    }
    assertThat(awaitAdvice()).contains("--overwrite");
    current.startOverwriting().awaitSnapshots();
    // A table stays suspended until its snapshot begins, and awaitSnapshots() skips such tables.
    // An archive would get no row of a document that is deleted before the snapshot reads it.
    awaitStreaming();
  }

  private void startUnderNewName() throws IOException {
    start("shop" + started.size());
  }

  private void start(String next) throws IOException {
    name = next;
    current =
        new Neighbour(
            folder,
            "{name: %s, snapshot: %s, source: {uri: '%s', private: {collections: {products: {mask: %s}}}%s}, sink: {%s}}"
                .formatted(
                    name,
                    kind == Kind.STREAM ? "never" : "initial",
                    source.uri(),
                    masked,
                    kind == Kind.ARCHIVE ? ", operations: [insert, update, replace]" : "",
                    target.sink()));
    started.add(current);
    current.start();
  }

  private void stop() {
    current.close();
    patiently()
        .untilAsserted(() -> assertThat(target.reader().unstopped()).as("not stopped").isEmpty());
  }

  private String awaitAdvice() {
    return patiently()
        .until(
            () ->
                current.state().detail()
                    + current.snapshots().collections().stream()
                        .map(CopyView.Collection::reason)
                        .toList(),
            it -> it.contains("the table belongs to"));
  }

  private void writeAndCheck() {
    source.write(random);
    awaitRows();
    awaitStreaming();
  }

  /** Waits until the pipeline runs, and no collection is suspended or waits for a snapshot. */
  private void awaitStreaming() {
    patiently()
        .untilAsserted(() -> {
          assertThat(current.state()).isInstanceOf(PipelineState.Running.class);
          assertThat(current.snapshots().collections())
              .noneMatch(it -> it.suspended() || it.status().isPending());
        });
  }

  private void awaitRows() {
    for (String table : MovingSource.COLLECTIONS) {
      patiently()
          .untilAsserted(() ->
              assertThat(target.reader().labels(table))
                  .as("%s, while %s is %s", table, name, current.state())
                  .containsExactlyInAnyOrderElementsOf(source.labels(table)));
    }
  }

  private static ConditionFactory patiently() {
    return Neighbourhood.patiently()
        .ignoreExceptionsMatching(it -> it instanceof SQLException || it instanceof MongoException);
  }

  @Override
  public void close() {
    started.forEach(Neighbour::close);
  }
}
