package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoException;
import dev.millrace.cli.Ran;
import dev.millrace.engine.PipelineState;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** Runs pipelines and commands on one target, and checks each table against its model. */
final class Neighbourhood implements AutoCloseable {
  private static final Duration PATIENCE =
      Duration.ofSeconds(Long.getLong("mistakes.patience", Patience.SECONDS));

  private static final String PLANTED = "the only copy";

  private final Path folder;
  private final SharedTarget target;
  private final List<DrawnPipeline> known;
  private final Map<DrawnPipeline, Neighbour> running = new LinkedHashMap<>();
  private final List<TableModel> models =
      Stream.concat(DrawnSource.COLLECTIONS.stream(), Stream.of(DrawnSource.VIEW))
          .map(TableModel::new)
          .toList();

  /** Whether the command of the present step has the purpose of replacing rows. */
  private boolean hasConsent;

  Neighbourhood(Path folder, SharedTarget target, List<DrawnPipeline> pipelines)
      throws SQLException {
    target.reader().plant(DrawnSource.OCCUPIED, PLANTED);
    this.folder = folder;
    this.target = target;
    this.known = new ArrayList<>(pipelines);
  }

  boolean isRunning(DrawnPipeline pipeline) {
    return running.containsKey(pipeline);
  }

  void start(DrawnPipeline pipeline) throws IOException {
    prepare(pipeline).start();
  }

  void overwrite(DrawnPipeline pipeline) throws IOException {
    hasConsent = true;
    prepare(pipeline).startOverwriting();
    models.forEach(it -> it.overwrittenBy(pipeline, labels(it.table)));
  }

  private Neighbour prepare(DrawnPipeline pipeline) throws IOException {
    pipeline.source().put(pipeline.marker(), 0);
    running.put(pipeline, new Neighbour(folder, pipeline.yaml(target.sink())));
    models.forEach(it -> it.started(pipeline));
    return running.get(pipeline);
  }

  void stop(DrawnPipeline pipeline) {
    running.remove(pipeline).close();
    models.forEach(it -> it.stopped(pipeline));
  }

  /**
   * Runs other rules under another name on the tables of a pipeline that is down. The models know
   * no such pipeline, so any change that it makes fails the next check.
   */
  void tryOut(DrawnPipeline owner, String rules) throws IOException {
    List<String> tables =
        models.stream()
            .filter(it -> it.hasRowsOf(owner) && !it.table.equals(DrawnSource.VIEW))
            .map(it -> it.table)
            .toList();
    if (tables.isEmpty()) {
      return;
    }
    try (Neighbour trial =
        new Neighbour(
            folder,
            "{name: trial, source: {uri: '%s', collections: %s, %s}, sink: {%s}}"
                .formatted(owner.source().uri, tables, rules, target.sink()))) {
      trial.start();
      tables.forEach(trial::awaitSuspended);
    }
  }

  Ran repair(DrawnPipeline pipeline) throws IOException {
    hasConsent = true;
    try (Neighbour file = new Neighbour(folder, pipeline.yaml(target.sink()))) {
      return runAs(pipeline, () -> file.command("verify", "--repair", "--wait", "1s"));
    }
  }

  /** Runs {@code copy} without the name or the selection of any configured pipeline. */
  Ran copy(DrawnSource source) {
    DrawnPipeline pipeline =
        new DrawnPipeline("copy-" + source.name, source, DrawnSource.COLLECTIONS);
    known.add(pipeline);
    List<String> line =
        new ArrayList<>(
            List.of(
                "copy",
                source.uri,
                "--pipeline=" + pipeline.name(),
                "--exclude=" + DrawnPipeline.markerOf("*"),
                "--retry-for=1s"));
    line.addAll(target.arguments());
    return runAs(pipeline, () -> Ran.of(line));
  }

  /** A command may also run the pipeline with its stored settings. */
  private Ran runAs(DrawnPipeline pipeline, Supplier<Ran> command) {
    List<DrawnPipeline> variants =
        Stream.concat(Stream.of(pipeline), known.stream())
            .filter(it -> it.name().equals(pipeline.name()))
            .toList();
    models.forEach(it -> variants.forEach(it::started));
    Ran ran = command.get();
    models.forEach(it -> variants.forEach(it::stopped));
    return ran;
  }

  void noteRename(DrawnSource source, Set<String> names) {
    for (TableModel model : models) {
      if (names.contains(model.table)) {
        known.stream().filter(it -> it.source().equals(source)).forEach(model::renamedFor);
      }
    }
  }

  /** Waits until the running pipelines have delivered the last step, and checks all tables. */
  void check() {
    models.forEach(it -> it.noteSources(known));
    Map<DrawnPipeline, String> marks = new LinkedHashMap<>();
    running.keySet().forEach(it -> marks.put(it, it.source().put(it.marker(), 0)));
    marks.forEach((it, mark) -> patiently().untilAsserted(() -> assertCaughtUp(it, mark)));
    patiently()
        .untilAsserted(() -> {
          models.forEach(it -> it.observe(labels(it.table)));
          assertThat(models).allMatch(TableModel::isCurrent, "equal to the owner's source");
        });
    models.forEach(TableModel::caughtUp);
    assertNothingIsDestroyed();
  }

  /** Millrace deletes or overwrites a row only if its source has done so, or the user said so. */
  private void assertNothingIsDestroyed() {
    assertThat(labels(DrawnSource.OCCUPIED)).as("another program's rows").containsExactly(PLANTED);
    for (TableModel model : models) {
      Set<String> lost = model.takeLostRows();
      lost.removeIf(row ->
          hasConsent
              || known.stream().noneMatch(it -> it.source().rows(model.table).contains(row)));
      assertThat(lost).as("rows that %s has lost, and their source still has", model).isEmpty();
    }
    hasConsent = false;
  }

  private void assertCaughtUp(DrawnPipeline pipeline, String mark) {
    Neighbour neighbour = running.get(pipeline);
    if (neighbour.state() instanceof PipelineState.Stopped stopped) {
      throw new IllegalStateException(pipeline + " has stopped: " + stopped.failure());
    }
    assertThat(labels(pipeline.marker()))
        .as("the marker of %s, which is %s", pipeline, neighbour.state())
        .containsExactly(mark);
    assertThat(neighbour.snapshots().collections())
        .as("the snapshots of %s", pipeline)
        .noneMatch(it -> !it.suspended() && it.status().isPending());
  }

  private Set<String> labels(String table) {
    return patiently()
        .ignoreExceptionsMatching(it -> it instanceof SQLException || it instanceof MongoException)
        .until(() -> target.reader().labels(table), any -> true);
  }

  static ConditionFactory patiently() {
    return await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20));
  }

  @Override
  public void close() {
    running.values().forEach(Neighbour::close);
  }
}
