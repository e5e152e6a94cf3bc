package dev.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.Lab;
import dev.millrace.model.CommitPoint;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.bson.BsonDocument;
import org.bson.Document;

/** Millrace with the configuration file of a pair, in this process. */
final class Pipeline implements AutoCloseable {
  private final Pair pair;
  private final String database;
  private final Target target;
  private final Path file;
  private boolean excludes;
  private String retyped = "";
  private RunningProgram running;

  Pipeline(Pair pair, String database, Target target, Path folder) {
    this.pair = pair;
    this.database = database;
    this.target = target;
    this.file = folder.resolve("millrace.yaml");
  }

  /** Applies from the next start or command on. */
  void exclude() {
    excludes = true;
  }

  /** Applies from the next start or command on. */
  void retype(String pattern) {
    retyped = target.hasColumns() ? pattern : "";
  }

  private Path configure() {
    Document pipeline =
        new Document("name", "shop")
            .append("limits", new Document("stop_within", Patience.TEXT))
            .append("source", pair.source(Lab.mongo().uri(database), excludes))
            .append("sink", pair.sink(target.settings(), retyped));
    Document all =
        new Document("http", new Document("port", 0).append("token", "hunter2"))
            .append("pipelines", List.of(pipeline));
    try {
      return Files.writeString(file, all.toJson());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void start() {
    ConfigResult result = new ConfigReader(Map.of()).file(configure());
    assertThat(result).isInstanceOf(ConfigResult.Valid.class);
    running = RunningProgram.start(((ConfigResult.Valid) result).config());
  }

  Ran command(String... words) {
    return Ran.of(List.of(words), configure().toString());
  }

  void requestSnapshots(boolean keepsRows) {
    supervisor()
        .request(new CopyRequest.Again(List.of(), keepsRows))
        .orTimeout(Patience.SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /** Waits for a commit point that is later than everything that was done so far. */
  void awaitCommit() {
    long time = tick();
    until(
        "a commit point",
        () -> {
          // The stream of a quiet deployment stands still.
          tick();
          CommitPoint commit = supervisor().copy().commit();
          return commit.consistent() && commit.time() >= time;
        });
  }

  private static long tick() {
    return Lab.mongo()
        .runOnPrimary(BsonDocument.parse("{appendOplogNote: 1, data: {}}"))
        .getTimestamp("operationTime")
        .getValue();
  }

  void awaitSuspension(String name) {
    until(
        "the suspension of " + name,
        () ->
            supervisor().copy().suspended().stream().anyMatch(it -> it.collection().equals(name)));
  }

  private void until(String what, BooleanSupplier condition) {
    await(what)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> {
          assertThat(supervisor().state()).isNotInstanceOf(PipelineState.Stopped.class);
          return condition.getAsBoolean();
        });
  }

  private Supervisor supervisor() {
    return running.supervisors().getFirst();
  }

  void stop() {
    if (running != null) {
      running.close();
    }
  }

  @Override
  public void close() {
    stop();
  }
}
