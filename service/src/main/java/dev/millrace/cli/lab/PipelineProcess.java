package dev.millrace.cli.lab;

import dev.millrace.api.PipelineInfo;
import dev.millrace.api.SnapshotInfo;
import dev.millrace.client.RunningInstance;
import dev.millrace.demo.DemoFile;
import dev.millrace.demo.WatchedPipeline;
import dev.millrace.lab.ServerProcess;
import dev.millrace.model.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * {@code millrace run} in a process of its own, which can be killed. Ends with this JVM. The system
 * property {@value #JVM_OPTIONS} has more options of its JVM, one a line.
 */
public final class PipelineProcess implements WatchedPipeline, AutoCloseable {
  public static final String JVM_OPTIONS = "demo.jvm.options";

  private static final Duration STOPPED_WITHIN = Duration.ofSeconds(20);
  private static final long FRESH_NANOS = 100_000_000L;
  private static final int TAIL_LINES = 5;

  private final DemoFile file;
  private final String address;
  private final Path log;
  private ServerProcess process;
  private PipelineStatus last = starting(0, 0, 0);
  private long lastNanos = System.nanoTime();
  private long eventsBefore;

  private PipelineProcess(DemoFile file, int port) {
    this.file = file.at(port);
    this.address = "127.0.0.1:" + port;
    this.log = file.path().resolveSibling("relay-" + port + ".log");
    this.process = launch();
  }

  /**
   * @param port the HTTP port; restarts keep it, so that the web page stays reachable
   */
  static PipelineProcess start(DemoFile file, int port) {
    return new PipelineProcess(file, port);
  }

  private ServerProcess launch() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path")));
    command.addAll(System.getProperty(JVM_OPTIONS, "").lines().toList());
    command.addAll(List.of("dev.millrace.cli.Main", "run", file.path().toString()));
    try {
      return ServerProcess.start(
          command, file.environment(), log, Objects.requireNonNull(file.path().getParent()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** SIGKILL. */
  void kill() {
    process.kill();
  }

  /** SIGKILL, and a new start at once. */
  void killAndStart() {
    kill();
    eventsBefore = last.events();
    last = starting(eventsBefore, last.copied(), last.estimated());
    lastNanos = System.nanoTime();
    process = launch();
  }

  /** Whether the process reports that it is the leader. */
  boolean leads() {
    return new RunningInstance(address).leads();
  }

  /** The last known number of delivered changes, across restarts. */
  long events() {
    return last.events();
  }

  @Override
  public PipelineStatus status() {
    long now = System.nanoTime();
    if (now - lastNanos < FRESH_NANOS) {
      return last;
    }
    lastNanos = now;
    if (!process.isAlive()) {
      last =
          new PipelineStatus(
              "stopped",
              "the pipeline's process ended unexpectedly: " + tail(),
              0,
              -1,
              null,
              false,
              0,
              0);
      return last;
    }
    new RunningInstance(address)
        .pipelines(Optional.empty())
        .map(RunningInstance::infos)
        .flatMap(all -> all.stream().map(this::status).reduce(PipelineStatus::waitingFor))
        .ifPresent(status -> last = status);
    return last;
  }

  private PipelineStatus status(PipelineInfo pipeline) {
    List<SnapshotInfo.Collection> collections =
        pipeline.copy().map(SnapshotInfo::collections).orElse(List.of());
    boolean known = pipeline.copy().filter(it -> it.active() && it.listed()).isPresent();
    return new PipelineStatus(
        pipeline.stop().isPresent() ? pipeline.stateLabel() : pipeline.state(),
        pipeline.detail(),
        eventsBefore + pipeline.events(),
        pipeline.lagSeconds().orElse(-1L),
        pipeline.position().map(Position::of).orElse(null),
        known && collections.stream().noneMatch(SnapshotInfo.Collection::hasPendingSnapshot),
        collections.stream().mapToLong(SnapshotInfo.Collection::copied).sum(),
        collections.stream().mapToLong(it -> it.estimated().orElse(0L)).sum());
  }

  private static PipelineStatus starting(long events, long copied, long estimated) {
    return new PipelineStatus("starting", "", events, -1, null, false, copied, estimated);
  }

  private String tail() {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join(
          System.lineSeparator(),
          lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    } catch (IOException e) {
      return "no log: " + e.getMessage();
    }
  }

  @Override
  public String page() {
    return "http://" + address + "/";
  }

  @Override
  public void close() {
    process.stop(STOPPED_WITHIN);
  }
}
