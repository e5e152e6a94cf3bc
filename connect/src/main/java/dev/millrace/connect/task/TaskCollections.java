package dev.millrace.connect.task;

import dev.millrace.connect.offsets.NamesJson;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.Scope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which of a connector's collections a task has. The last task follows all that the others do not
 * have, and so each new collection from its first document on.
 *
 * @param names of the task, or if it follows others, of all other tasks
 */
public record TaskCollections(boolean followsOthers, Set<Namespace> names)
    implements PipelineScope {
  /** All of them. */
  public static final TaskCollections ALL = new TaskCollections(true, Set.of());

  /** Of a task that has only ranges of divided collections. */
  public static final TaskCollections NONE = new TaskCollections(false, Set.of());

  private static final String ONLY = "task.collections";
  private static final String WITHOUT = "task.collections.without";
  private static final String NAMES = "names";

  public TaskCollections {
    names = Set.copyOf(names);
  }

  /** Adds them to the configuration of a task. */
  public Map<String, String> in(Map<String, String> config) {
    Map<String, String> with = new HashMap<>(config);
    with.put(followsOthers ? WITHOUT : ONLY, NamesJson.write(NAMES, names));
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

  /** These, but for collections that are divided. */
  TaskCollections without(Set<Namespace> divided) {
    Set<Namespace> changed = new HashSet<>(names);
    if (followsOthers) {
      changed.addAll(divided);
    } else {
      changed.removeAll(divided);
    }
    return new TaskCollections(followsOthers, changed);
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
    if (followsOthers) {
      removed.addAll(texts);
    }
    return all.with(
        new Scope(scope.database(), followsOthers ? scope.patterns() : texts, scope.own(), removed),
        all.range());
  }
}
