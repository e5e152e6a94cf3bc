package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.CopyPlan.Overwrite;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at a start which tables need a new snapshot because of what they contain. The start
 * stores the result before it writes a row, which would hide that a table was empty.
 */
final class Refills {
  private static final Logger LOG = LoggerFactory.getLogger(Refills.class);
  private static final int MAX_NAMES = 20;

  private final String pipeline;
  private final Sink sink;
  private final CopySource source;

  Refills(String pipeline, Sink sink, CopySource source) {
    this.pipeline = pipeline;
    this.sink = sink;
    this.source = source;
  }

  /**
   * Schedules snapshots of the tables that are empty although they have received rows. If deletes
   * have emptied one, its snapshot finds nothing, and later starts leave it alone.
   *
   * @param isOld whether the checkpoint may be of a version that did not record rows from events
   */
  CopyState ofEmptyTables(CopyState copy, boolean isOld) {
    Map<Namespace, CollectionCopy> begun = new HashMap<>(copy.collections());
    begun.entrySet().removeIf(it -> !hasBegun(it.getValue()) || !source.follows(it.getKey()));
    Map<Namespace, Boolean> areEmpty = begun.isEmpty() ? Map.of() : sink.areEmpty(begun.keySet());
    Map<Namespace, CollectionCopy> changed = new HashMap<>();
    Set<Namespace> emptied = new TreeSet<>();
    Set<Namespace> unknown = new TreeSet<>();
    begun.forEach((name, it) -> {
      if (areEmpty.getOrDefault(name, false)) {
        (it.hasDelivered() ? emptied : unknown).add(name);
      } else if (areEmpty.containsKey(name)) {
        changed.put(name, it.filled());
      }
    });
    if (isOld && !unknown.isEmpty()) {
      Map<Namespace, Entry> listed = source.list(ClusterTime.NONE).collections();
      unknown.removeIf(it -> !(listed.get(it) instanceof Entry.Copyable has) || has.rows() == 0);
      emptied.addAll(unknown);
    }
    if (emptied.isEmpty()) {
      return copy.updating(changed);
    }
    LOG.warn(
        "MR-SINK-EMPTY: pipeline {}: Millrace takes a new snapshot of {}, because the target has an empty table that has had rows",
        pipeline,
        names(emptied));
    return copy.updating(changed).again(emptied);
  }

  private static boolean hasBegun(CollectionCopy it) {
    return it.uuid() != null || it.recovery().gap() != null;
  }

  /**
   * Schedules the snapshots that make the target equal to the source.
   *
   * @param outdated the collections whose rows were written with other settings
   */
  CopyState overwriting(CopyState copy, Overwrite request, Set<Namespace> outdated) {
    Map<Namespace, CollectionCopy> changed = new HashMap<>();
    if (request.all()) {
      Set<Namespace> all = new TreeSet<>(sink.writtenCollections());
      copy.collections()
          .forEach((name, it) -> {
            if (!it.isFound()) {
              all.add(name);
            }
          });
      for (Namespace name : all) {
        if (source.follows(name) && needsOverwriting(copy, name)) {
          changed.put(name, again(copy, name));
        }
      }
    }
    for (Set<Namespace> names : List.of(request.foreign(), outdated)) {
      names.forEach(name -> {
        CollectionCopy next = again(copy, name);
        changed.put(name, next.with(next.recovery().withRemovalRequested(true)));
      });
    }
    return copy.updating(changed);
  }

  /** A snapshot that is replacing the rows continues, so that repeated attempts reach the end. */
  private static boolean needsOverwriting(CopyState copy, Namespace name) {
    CollectionCopy it = copy.collections().get(name);
    return it == null
        || !(it.status() == Status.NOT_COPYABLE || (it.replaces() && it.uuid() != null));
  }

  private static CollectionCopy again(CopyState copy, Namespace name) {
    CollectionCopy it = copy.collections().get(name);
    return it == null ? CollectionCopy.pending(null, Generation.NONE, true) : it.again();
  }

  /** Lists collections for a message. */
  static String names(Collection<Namespace> collections) {
    return collections.size() > MAX_NAMES
        ? collections.size() + " collections"
        : collections.stream().map(Namespace::toString).collect(Collectors.joining(", "));
  }
}
