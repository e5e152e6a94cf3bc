package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import dev.millrace.source.ScanLimit;
import dev.millrace.wiring.Wiring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReloaderTest {
  private static final String BEGUN =
      """
      http: {port: 3000}
      log: {level: info}
      pipelines:
        - name: a
          source: {uri: "mongodb://h/shop", collections: [users]}
          checkpoint: source
          sink: {type: stdout}
        - name: b
          source: {uri: "mongodb://h/shop", collections: [orders]}
          snapshot: never
          sink: {type: stdout}
      """;

  private final Noting pipelines = new Noting();
  private Path file;
  private Reloader reloader;
  @TempDir Path folder;

  /** Notes what is done with the pipelines. */
  private static final class Noting implements Reloader.PipelineControl {
    private final List<String> done = new ArrayList<>();
    private final Map<String, PipelineConfig> started = new HashMap<>();
    private final Set<String> edited = new HashSet<>();
    private final Set<String> hanging = new HashSet<>();
    private PipelineState next = new PipelineState.Running(new Term(1));

    @Override
    public Set<String> stop(Collection<String> names) {
      Set<String> stopped = new TreeSet<>(names);
      stopped.removeAll(hanging);
      stopped.forEach(name -> done.add("stop " + name));
      return stopped;
    }

    @Override
    public CompletableFuture<PipelineState> start(PipelineConfig config, Wiring wiring) {
      done.add("start " + config.name());
      started.put(config.name(), config);
      return CompletableFuture.completedFuture(next);
    }

    @Override
    public CompletableFuture<PipelineState> startOnRequest(
        PipelineConfig config, Wiring wiring, boolean overwrites) {
      return start(config, wiring);
    }

    @Override
    public String stopOnRequest(String name) {
      return "stopped " + name;
    }

    @Override
    public boolean isStoppedOnRequest(String name) {
      return false;
    }

    @Override
    public Optional<String> storeStop(String name) {
      return Optional.empty();
    }

    @Override
    public Optional<PipelineState> state(String name) {
      return Optional.of(next);
    }

    @Override
    public Optional<String> remove(String name) {
      done.add("remove " + name);
      return Optional.empty();
    }

    @Override
    public void limit(PipelineConfig config) {
      done.add("limit " + config.name() + " to " + config.source().scanLimit());
    }

    @Override
    public Optional<PipelineConfig> inUse(String name) {
      return Optional.empty();
    }

    @Override
    public void changed() {}

    @Override
    public CopyState.Edits edits(String name) {
      return edited.contains(name)
          ? new CopyState.Edits(new TreeSet<>(Set.of("invoices")), new TreeSet<>(), new TreeSet<>())
          : CopyState.Edits.NONE;
    }

    @Override
    public CompletableFuture<Void> request(String name, CopyRequest request) {
      done.add("forget the changes of " + name);
      assertThat(request).isEqualTo(new CopyRequest.Reload());
      return CompletableFuture.completedFuture(null);
    }
  }

  @BeforeEach
  void begin() throws IOException {
    file = folder.resolve("millrace.yaml");
    Files.writeString(file, BEGUN);
    MillraceConfig config = ((ConfigResult.Valid) read()).config();
    reloader =
        new Reloader(config, this::read, pipelines, new AppliedConfiguration(config, this::read));
  }

  private ConfigResult read() {
    return new ConfigReader(Map.of()).file(file);
  }

  private void edit(String from, String to) throws IOException {
    Files.writeString(file, Files.readString(file).replace(from, to));
  }

  private String reload() {
    return reloader.reload(Optional.empty()).join();
  }

  @Test
  void reloadOfAnUnchangedFileLeavesEveryPipelineRunning() {
    assertThat(reload()).isEqualTo("applied the configuration: a has no changes, b has no changes");

    assertThat(pipelines.done).isEmpty();
  }

  @Test
  void reloadForAnotherPipelineKeepsAnAddedCollection() throws IOException {
    pipelines.edited.add("a");
    edit("[orders]", "[orders, carts]");

    assertThat(reload())
        .isEqualTo(
            "applied the configuration: a has no changes (and keeps the changes of `collections add` and `collections remove`), b uses the changed settings");

    assertThat(pipelines.done).containsExactly("stop b", "start b");
  }

  @Test
  void reloadOfOtherSettingsKeepsAnAddedCollection() throws IOException {
    pipelines.edited.add("a");
    edit("h/shop\", collections: [users]", "other/shop\", collections: [users]");

    assertThat(reload()).contains("a uses the changed settings (and keeps");

    assertThat(pipelines.done).containsExactly("stop a", "start a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[users] | [users, carts]",
        "[users] | [users], exclude: [invoices]",
        "h/shop\", collections: [users] | h/crm\", collections: [users]",
        "checkpoint: source | snapshot: never"
      })
  void aChangedSelectionDiscardsAnAddedCollection(String from, String to) throws IOException {
    pipelines.edited.add("a");
    edit(from, to);

    assertThat(reload())
        .contains(
            "a uses the changed settings (but the reload discards the added invoices: only the collections that the file includes get further changes)");

    assertThat(pipelines.done).containsExactly("stop a", "start a", "forget the changes of a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "collections: [users] | collections: [users, crm_*]",
        "h/shop\", collections: [users] | h/crm\", collections: [users]",
        "sink: {type: stdout} | sink: {type: stdout, json: canonical}",
        "checkpoint: source | checkpoint: file:/x.db"
      })
  void onlyTheChangedPipelineIsRestarted(String from, String to) throws IOException {
    String text = Files.readString(file);
    int at = text.indexOf(from);
    Files.writeString(file, text.substring(0, at) + to + text.substring(at + from.length()));

    assertThat(reload())
        .isEqualTo("applied the configuration: a uses the changed settings, b has no changes");

    assertThat(pipelines.done).containsExactly("stop a", "start a");
    assertThat(reloader.reload(Optional.of("a")).join())
        .isEqualTo("applied the configuration: a has no changes");
  }

  @Test
  void aNewScanLimitAppliesWithoutARestart() throws IOException {
    edit("[users]", "[users], scan_limit: {documents_per_second: 50, bytes_per_second: 1KiB}");

    assertThat(reload())
        .isEqualTo("applied the configuration: a uses the changed scan_limit, b has no changes");
    assertThat(reload()).isEqualTo("applied the configuration: a has no changes, b has no changes");

    assertThat(pipelines.done).containsExactly("limit a to " + new ScanLimit(50, 1_024));
  }

  @Test
  void pipelinesAreAddedAndRemoved() throws IOException {
    edit("name: a", "name: c");

    assertThat(reload())
        .isEqualTo("applied the configuration: c was added, b has no changes, a was removed");

    assertThat(pipelines.done).containsExactly("stop a", "remove a", "start c");
  }

  @Test
  void aPipelineDoesNotFollowThePositionsOfANewOne() throws IOException {
    edit("collections: [orders]", "collections: [\"*\"]");
    reload();
    pipelines.done.clear();
    edit("checkpoint: source", "checkpoint: {store: source, collection: positions_of_a}");

    reload();

    assertThat(pipelines.done).containsExactly("stop a", "stop b", "start a", "start b");
  }

  @Test
  void configurationErrorsAreAllReportedAndNothingChanges() throws IOException {
    edit("collections: [users]", "collections: [users, x], full_document: post");
    edit("level: info", "level: loud");

    assertThatThrownBy(() -> reloader.reload(Optional.empty()))
        .hasMessageStartingWith("MR-CONFIG: nothing was changed")
        .hasMessageContaining("log.level")
        .hasMessageContaining("pipelines[0].source.full_document");
    assertThat(pipelines.done).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"port: 3000 | port: 3001 | http", "level: info | level: warn | log"})
  void changesThatRequireARestartAreNamedAndNothingChanges(String from, String to, String named)
      throws IOException {
    edit(from, to);
    edit("collections: [users]", "collections: [users, more]");

    assertThatThrownBy(() -> reloader.reload(Optional.empty()))
        .hasMessageStartingWith("MR-RELOAD-RESTART: nothing was changed")
        .hasMessageContaining(named);
    assertThat(pipelines.done).isEmpty();
  }

  @Test
  void onePipelineCanBeReloadedWhenOthersDiffer() throws IOException {
    edit("port: 3000", "port: 3001");
    edit("collections: [users]", "collections: [users, more]");
    edit("collections: [orders]", "collections: [orders, more]");

    assertThat(reloader.reload(Optional.of("a")).join())
        .isEqualTo("applied the configuration: a uses the changed settings");
    assertThat(pipelines.done).containsExactly("stop a", "start a");
  }

  @Test
  void restartUsesTheFileAsItIsNow() throws IOException {
    edit("collections: [users]", "collections: [users, more]");
    edit("collections: [orders]", "collections: [orders, more]");

    assertThat(reloader.restart("a").join()).isEqualTo("pipeline a was restarted");

    assertThat(pipelines.done).containsExactly("stop a", "start a");
    assertThat(Objects.requireNonNull(pipelines.started.get("a")).source().collections())
        .containsExactly("users", "more");
  }

  @Test
  void restartFailsIfThePipelineStopsAgain() {
    pipelines.next = new PipelineState.Stopped(new Failure.Fatal("MR-TEST", "still wrong"));

    assertThatThrownBy(() -> reloader.restart("a").join())
        .hasMessageContaining("MR-TEST: still wrong");
  }

  @Test
  void restartSaysWhyThePipelineStillRetries() {
    pipelines.next =
        new PipelineState.Retrying(
            new Failure.Transient("MR-TEST", "away"), Duration.ofMillis(100));

    assertThat(reloader.restart("a").join())
        .isEqualTo(
            "pipeline a was restarted and is retrying (MR-TEST: away (next attempt in 100 ms))");
  }

  @Test
  void aPipelineThatDoesNotStopInTimeIsNotStartedASecondTime() {
    pipelines.hanging.add("a");

    assertThatThrownBy(() -> reloader.restart("a").join())
        .hasMessageContaining("MR-NOT-RUNNING: pipeline a is still stopping");
    assertThat(pipelines.done).isEmpty();
  }
}
