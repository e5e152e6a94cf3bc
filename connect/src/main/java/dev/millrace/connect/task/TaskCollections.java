package dev.millrace.connect.task;

import dev.millrace.connect.offsets.NamesJson;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.NameExpressions;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The collections that are assigned to a task. The last task is the catch-all task: it follows all
 * unassigned collections, and so each new collection from its first document.
 *
 * @param names the task's collections; for the catch-all task, those of all other tasks
 */
public record TaskCollections(boolean isCatchAll, Set<Namespace> names) implements PipelineScope {
  /** For a task that follows all collections. */
  public static final TaskCollections ALL = new TaskCollections(true, Set.of());

  /** For a task that has only ranges of divided collections. */
  public static final TaskCollections NONE = new TaskCollections(false, Set.of());

  private static final String ONLY = "task.collections";
  private static final String WITHOUT = "task.collections.without";
  private static final String NAMES = "names";

  public TaskCollections {
    names = Set.copyOf(names);
  }

  /** Returns the task configuration with this assignment added. */
  public Map<String, String> in(Map<String, String> config) {
    Map<String, String> with = new HashMap<>(config);
    with.put(isCatchAll ? WITHOUT : ONLY, NamesJson.write(NAMES, names));
    return with;
  }

  public static TaskCollections of(Map<String, String> config) {
    String only = config.get(ONLY);
    String names = only == null ? config.get(WITHOUT) : only;
    if (names == null) {
      return ALL;
    }
    return new TaskCollections(only == null, NamesJson.read(NAMES, names));
  }

  /** Returns this assignment without the divided collections. */
  TaskCollections without(Set<Namespace> divided) {
    Set<Namespace> changed = new HashSet<>(names);
    if (isCatchAll) {
      changed.addAll(divided);
    } else {
      changed.removeAll(divided);
    }
    return new TaskCollections(isCatchAll, changed);
  }

  /** Returns this assignment without the collections that the connector does not follow. */
  TaskCollections within(Scope scope) {
    return isCatchAll
        ? this
        : new TaskCollections(
            false, names.stream().filter(scope::includes).collect(Collectors.toSet()));
  }

  @Override
  public MongoSourceOptions of(MongoSourceOptions all) {
    Scope scope = all.scope();
    List<String> texts =
        names.stream()
            .sorted()
            .map(name -> scope.database() == null ? name.toString() : name.collection())
            .toList();
    Set<String> removed = new HashSet<>(scope.removed());
    if (isCatchAll) {
      removed.addAll(texts);
    }
    return all.with(
        new Scope(scope.database(), isCatchAll ? scope.patterns() : texts, scope.own(), removed)
            .selecting(isCatchAll ? scope.expressions() : NameExpressions.ALL),
        all.range());
  }
}
