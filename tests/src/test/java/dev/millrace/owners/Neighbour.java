package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.Ran;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.engine.supervisor.Supervisors;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableView;
import dev.millrace.testing.Patience;
import dev.millrace.wiring.Wiring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.function.Executable;

/** One of several pipelines that write to the same target. */
final class Neighbour implements AutoCloseable {
  private final Path file;
  private final MillraceConfig all;
  private final Wiring wiring;
  private final PipelineConfig config;
  private Supervisor supervisor;

  /**
   * @param pipeline the pipeline's entry in a configuration file
   */
  Neighbour(Path folder, String pipeline) throws IOException {
    // If a stop runs out of time, the target does not record it, and the next pipeline may wait.
    String patient = pipeline.replaceFirst("\\{", "{" + Patience.YAML + ", ");
    file =
        Files.writeString(
            Files.createTempFile(folder, "millrace", ".yaml"),
            "{http: {port: 0}, pipelines: [%s]}".formatted(patient));
    ConfigResult read = new ConfigReader(Map.of()).file(file);
    assertThat(read).isInstanceOf(ConfigResult.Valid.class);
    all = ((ConfigResult.Valid) read).config();
    wiring = new Wiring(all);
    config = all.pipelines().getFirst();
  }

  Neighbour start() {
    return startAs(config);
  }

  Neighbour startOverwriting(Namespace... foreign) {
    return startAs(config.overwriting(Set.of(foreign)));
  }

  private Neighbour startAs(PipelineConfig pipeline) {
    close();
    supervisor =
        new Supervisor(
            wiring.plan(pipeline), new SoloLeadership(), new CheckpointStore.Owner("test", ""));
    return run();
  }

  /** Restarts the pipeline with another time limit for its stops. A stop on request stays. */
  void reload(Duration stopWithin) {
    supervisor.close();
    // With a short limit, close() can return first on a stalled machine.
    supervisor.end().join();
    supervisor = supervisor.successor(Supervisors.withStopWithin(wiring.plan(config), stopWithin));
    run();
  }

  void stopOnRequest() {
    assertThat(supervisor.stop().join().storeError()).isEmpty();
  }

  void resume() {
    long runs = supervisor.runs();
    supervisor.resume();
    await().atMost(Patience.LIMIT).until(() -> supervisor.runs() > runs);
  }

  private Neighbour run() {
    supervisor.acceptStops(() -> {});
    supervisor.start();
    await()
        .atMost(Patience.LIMIT)
        .until(
            supervisor::state,
            it ->
                it instanceof PipelineState.Running
                    || it instanceof PipelineState.Stopped
                    || supervisor.stopInForce().isPresent());
    return this;
  }

  MillraceConfig configuration() {
    return all;
  }

  CheckpointStore store() {
    return wiring.store(config);
  }

  Ran command(String... words) {
    return Ran.of(List.of(words), file.toString());
  }

  Ran commandConfirmedAfter(Executable meanwhile, String command) {
    return Ran.confirmedAfter(meanwhile, List.of(command, "-f", file.toString()));
  }

  /** The keys in the collection's table, including those of other pipelines. */
  List<String> keys(String collection) {
    try (TableView tables = wiring.tables(config)) {
      return tables.keys(
          new Namespace(config.source().database().orElseThrow(), collection), null, 1_000);
    }
  }

  Neighbour awaitRows(String collection, int count) {
    await()
        .atMost(Patience.LIMIT)
        .ignoreExceptionsInstanceOf(MillraceException.class)
        .untilAsserted(() -> assertThat(keys(collection)).hasSize(count));
    return this;
  }

  Neighbour awaitConsistent() {
    await().atMost(Patience.LIMIT).until(() -> supervisor.copy().commit().consistent());
    return this;
  }

  /** Waits until each snapshot is complete, or its collection suspended. */
  void awaitSnapshots() {
    await()
        .atMost(Patience.LIMIT)
        .until(
            supervisor::copy,
            view ->
                (view.listed() || !config.copy().isOn())
                    && view.collections().stream()
                        .noneMatch(it -> !it.suspended() && it.status().isPending()));
  }

  void requestSnapshot(String collection) {
    supervisor.request(new CopyRequest.Again(List.of(collection), true)).join();
  }

  PipelineState state() {
    return supervisor.state();
  }

  CopyView snapshots() {
    return supervisor.copy();
  }

  /** Returns the reason. */
  String awaitSuspended(String collection) {
    return await()
        .atMost(Patience.LIMIT)
        .until(
            () ->
                supervisor.copy().collections().stream()
                    .filter(it -> it.suspended() && it.namespace().collection().equals(collection))
                    .map(it -> it.reason().toString())
                    .findAny()
                    .orElse(""),
            it -> !it.isEmpty());
  }

  Failure awaitStopped() throws Exception {
    return ((PipelineState.Stopped) supervisor.end().get(Patience.SECONDS, TimeUnit.SECONDS))
        .failure();
  }

  @Override
  public void close() {
    if (supervisor != null) {
      supervisor.close();
    }
  }
}
