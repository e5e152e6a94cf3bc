package dev.millrace.connect.task;

import dev.millrace.connect.offsets.CollectionRange;
import dev.millrace.connect.offsets.DividedCollections;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * The work that the connector assigns to one task.
 *
 * @param number the task's number, from 0
 * @param tasks the number of tasks
 * @param collections the task's undivided collections
 * @param divided all divided collections; their ranges are assigned round-robin
 */
public record TaskShare(
    int number, int tasks, TaskCollections collections, DividedCollections divided) {
  private static final String NUMBER = "task.number";
  private static final String TASKS = "task.count";
  private static final String DIVIDED = "task.collections.divided";

  public static List<TaskShare> of(List<TaskCollections> tasks, DividedCollections divided) {
    List<TaskShare> shares = new ArrayList<>();
    for (TaskCollections each : tasks) {
      shares.add(new TaskShare(shares.size(), tasks.size(), each, divided));
    }
    return shares;
  }

  /** Returns the task configuration with this assignment added. */
  public Map<String, String> in(Map<String, String> config) {
    Map<String, String> with = new HashMap<>(collections.in(config));
    with.put(NUMBER, Integer.toString(number));
    with.put(TASKS, Integer.toString(tasks));
    with.put(DIVIDED, divided.toJson());
    return with;
  }

  public static TaskShare of(Map<String, String> config) {
    return new TaskShare(
        Integer.parseInt(config.getOrDefault(NUMBER, "0")),
        Integer.parseInt(config.getOrDefault(TASKS, "1")),
        TaskCollections.of(config),
        DividedCollections.ofJson(config.getOrDefault(DIVIDED, "{}")));
  }

  /**
   * Returns the scope of each pipeline of this task. The connector may have read the offsets before
   * the previous tasks stored theirs, so the current offsets decide which collections are divided.
   *
   * @param scope what the connector follows
   */
  List<PipelineScope> pipelines(Scope scope, OffsetStorageReader offsets) {
    DividedCollections effective = divided.effective(offsets);
    Set<Namespace> names =
        effective.names().stream().filter(scope::includes).collect(Collectors.toSet());
    List<PipelineScope> pipelines = new ArrayList<>();
    TaskCollections whole = collections.without(names).within(scope);
    if (whole.isCatchAll() || !whole.names().isEmpty()) {
      pipelines.add(whole);
    }
    List<CollectionRange> ranges = effective.ranges();
    for (int i = number; i < ranges.size(); i += tasks) {
      if (names.contains(ranges.get(i).namespace())) {
        pipelines.add(new PipelineScope.OfRange(effective, ranges.get(i)));
      }
    }
    return pipelines;
  }
}
