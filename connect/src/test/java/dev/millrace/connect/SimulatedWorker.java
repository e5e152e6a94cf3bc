package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.connect.offsets.DividedCollections;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.connect.task.TaskPipelines;
import dev.millrace.connect.task.TaskShare;
import dev.millrace.lab.OtherConnector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * Runs tasks as a worker with exactly-once support does: the records of a batch are stored with
 * their offsets, or neither is.
 */
final class SimulatedWorker implements OffsetStorageReader, AutoCloseable {
  private final Map<Map<String, ?>, Map<String, ?>> offsets = new ConcurrentHashMap<>();
  private final List<SourceRecord> records = new ArrayList<>();
  private final List<TaskPipelines> tasks = new ArrayList<>();

  private UnaryOperator<SourceRecord> steps = UnaryOperator.identity();

  /** Starts the only task of a connector, with its transforms and converters. */
  void start(MillraceSourceConnector connector, Map<String, String> config) {
    steps = new WorkerSteps(config);
    start(() -> connector.plan(config), List.of(TaskCollections.ALL));
  }

  /** Polls until the condition holds. */
  void pollUntil(BooleanSupplier condition) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          poll();
          return condition.getAsBoolean();
        });
  }

  /** Ends all tasks, with whatever they have not handed over, and starts others. */
  void start(Supplier<CapturePlan> plan, List<TaskCollections> collections) {
    start(plan, collections, DividedCollections.NONE);
  }

  /** The same, and the tasks share the divided collections. */
  void start(
      Supplier<CapturePlan> plan, List<TaskCollections> collections, DividedCollections divided) {
    startConfigured(
        plan, TaskShare.of(collections, divided).stream().map(each -> each.in(Map.of())).toList());
  }

  /** Starts tasks with the configurations that a connector made. */
  void startConfigured(Supplier<CapturePlan> plan, List<Map<String, String>> configs) {
    close();
    for (Map<String, String> each : configs) {
      tasks.add(new TaskPipelines("task", TaskShare.of(each), plan, this));
    }
  }

  /** Takes what each task has. */
  void poll() throws InterruptedException {
    for (TaskPipelines task : tasks) {
      for (SourceRecord record : task.poll(20)) {
        SourceRecord sent = steps.apply(record);
        if (sent == null) {
          continue;
        }
        records.add(sent);
        // A real worker compares them as text, and maps with several keys have no order.
        assertThat(record.sourcePartition()).hasSize(1);
        offsets.put(record.sourcePartition(), record.sourceOffset());
      }
    }
  }

  /** Takes a batch of a task, and dies before it is stored. */
  void loseBatch(int task) throws InterruptedException {
    tasks.get(task % tasks.size()).poll(20);
  }

  List<SourceRecord> records() {
    return records;
  }

  Map<Map<String, ?>, Map<String, ?>> offsets() {
    return offsets;
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> Map<String, Object> offset(Map<String, T> partition) {
    return (Map<String, Object>) offsets.get(partition);
  }

  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(
      Collection<Map<String, T>> partitions) {
    Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
    partitions.forEach(each -> found.put(each, offset(each)));
    return found;
  }

  @Override
  public void close() {
    stopTasks();
  }

  void stopTasks() {
    tasks.forEach(TaskPipelines::close);
    tasks.clear();
  }

  /**
   * Starts the only task of a connector so that it writes the records and offsets of release 1.2.
   */
  void startAsRelease12(MillraceSourceConnector connector, Map<String, String> config) {
    CapturePlan plan = connector.plan(config);
    start(
        () ->
            new CapturePlan(
                plan.patternReading().orElseThrow().source(),
                plan.snapshot(),
                plan.first(),
                plan.format(),
                plan.heartbeat().asText(),
                Optional.empty()),
        List.of(TaskCollections.ALL));
  }

  /** Starts the tasks that the connector chooses, and returns their number. */
  int startTasks(MillraceSourceConnector connector, Map<String, String> config, int maxTasks) {
    close();
    connector.initialize(new OtherConnector.OfConnector(this));
    connector.start(config);
    try {
      startConfigured(() -> connector.plan(config), connector.taskConfigs(maxTasks));
      return tasks.size();
    } finally {
      connector.stop();
    }
  }
}
