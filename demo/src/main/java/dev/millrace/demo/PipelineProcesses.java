package dev.millrace.demo;

import dev.millrace.lab.Poll;
import dev.millrace.lab.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Several relays of which one leads, each in a process of its own. They end with this JVM. */
public final class PipelineProcesses implements WatchedPipeline, AutoCloseable {
  private static final Duration ELECTED_WITHIN = Duration.ofMinutes(2);

  private final List<PipelineProcess> all;

  /** Who ran the pipeline when last heard of; nobody else is asked while it does. */
  private PipelineProcess leader;

  private PipelineProcesses(List<PipelineProcess> all) {
    this.all = all;
    this.leader = all.getFirst();
  }

  /**
   * Starts them.
   *
   * @param file written for so many
   * @param port of the first one's HTTP; 0 takes a free one
   */
  public static PipelineProcesses start(DemoFile file, int instances, int port) {
    List<PipelineProcess> all = new ArrayList<>();
    for (int i = 0; i < instances; i++) {
      all.add(PipelineProcess.start(file, i == 0 && port > 0 ? port : Ports.free()));
    }
    return new PipelineProcesses(all);
  }

  /** SIGKILL to the one that leads, as soon as one does, and a new start at once. */
  void killLeaderAndStart() {
    Poll.until(
        ELECTED_WITHIN,
        this::isLeaderKilled,
        () -> new IllegalStateException("no leader was elected within two minutes"));
  }

  /** Does it, if there is one. */
  private boolean isLeaderKilled() {
    Optional<PipelineProcess> elected = all.stream().filter(PipelineProcess::leads).findFirst();
    elected.ifPresent(PipelineProcess::killAndStart);
    return elected.isPresent();
  }

  /** The leader's, with what all of them delivered. */
  @Override
  public Standing standing() {
    if (!leader.standing().isRunning()) {
      leader =
          all.stream()
              .filter(one -> one.standing().isRunning() || one.standing().isStopped())
              .findFirst()
              .orElse(leader);
    }
    return leader.standing().having(all.stream().mapToLong(PipelineProcess::events).sum());
  }

  @Override
  public String page() {
    return leader.page();
  }

  /** At once: in good order each would hand the lead to the next one. */
  @Override
  public void close() {
    all.forEach(PipelineProcess::kill);
  }
}
