package dev.millrace.connect;

import dev.millrace.connect.offsets.DividedCollections;
import dev.millrace.connect.offsets.Pointer;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.task.ConnectorState;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.connect.task.TaskShare;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns collections to tasks, and asks the worker to reconfigure the tasks if the load becomes
 * uneven. A new collection needs no reconfiguration, because the last task follows it immediately.
 */
final class CollectionWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionWatch.class);
  private static final long EVERY_SECONDS = 60;

  private final CapturePlan plan;
  private final SourceConnectorContext context;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("millrace-collections").factory());

  /** The last assignment that the worker received; null before the first. */
  private @Nullable Assignment assignment;

  private record Assignment(int tasks, List<TaskShare> shares) {}

  /** The collections divided so far. The tasks may not have stored them in the offsets yet. */
  private DividedCollections divided = DividedCollections.NONE;

  CollectionWatch(CapturePlan plan, SourceConnectorContext context) {
    this.plan = plan;
    this.context = context;
    thread.scheduleWithFixedDelay(
        this::rebalanceIfUneven, EVERY_SECONDS, EVERY_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Returns the assignment of each task.
   *
   * @throws MillraceException if the collections cannot be listed
   */
  synchronized List<TaskShare> spread(int tasks) {
    List<TaskShare> found = computeShares(tasks);
    assignment = new Assignment(tasks, found);
    return found;
  }

  private List<TaskShare> computeShares(int tasks) {
    List<TaskShare> one = TaskShare.of(List.of(TaskCollections.ALL), DividedCollections.NONE);
    if (tasks == 1) {
      return one;
    }
    ConnectorState state = new ConnectorState(plan, context.offsetStorageReader());
    OffsetStorageReader offsets = state.offsets();
    MongoSourceOptions followed = state.appliedTo(plan).source();
    Pointer.CatchAll catchAll =
        Pointer.parseCatchAll(offsets.offset(Pointer.partition(Pointer.CATCH_ALL)));
    if (catchAll == null && hasOffsetOfReplacedConnector(offsets)) {
      // The replaced connector has one offset for all collections, so start with one task. The
      // periodic rebalancing adds tasks later if the load requires them.
      return one;
    }
    Map<Namespace, Long> sizes = new HashMap<>();
    try (CopySource source = new MongoSourceOpener(followed).copying(CopyState.Edits.NONE)) {
      Map<Namespace, Entry> collections = source.list(ClusterTime.NONE).collections();
      collections.forEach((name, entry) -> {
        if (entry instanceof Entry.Copyable it) {
          sizes.put(name, it.bytes());
        }
      });
      divided = divided.effective(offsets);
      if (plan.snapshot()) {
        divided =
            divided.and(divide(source, collections, CollectionSpread.rangeCounts(sizes, tasks)));
      }
    }
    Set<Namespace> together =
        plan.predecessor().isEmpty()
            ? Set.of()
            : new SharedTopics(plan.format()::topic, plan.heartbeat().worker())
                .among(sizes.keySet(), followed.scope());
    if (!together.isEmpty() && assignment == null) {
      LOG.info(
          "{} of {} collections stay in one task, because they can share a topic, whose records must be in order",
          together.size(),
          sizes.size());
    }
    return TaskShare.of(
        new CollectionSpread(sizes, divided, together)
            .assign(
                tasks, catchAll == null ? List.of() : groups(offsets, catchAll, followed.scope())),
        divided);
  }

  /**
   * Chooses {@code _id} ranges for large collections that are not divided yet and that no task has
   * followed as a whole. Skips capped collections and those with a collation.
   *
   * @param parts the number of ranges for each collection
   */
  private DividedCollections divide(
      CopySource source, Map<Namespace, Entry> collections, Map<Namespace, Integer> parts) {
    Set<Namespace> large = new HashSet<>();
    parts.forEach((name, count) -> {
      if (count > 1
          && !divided.names().contains(name)
          && collections.get(name) instanceof Entry.Copyable it
          && it.bytes() >= plan.divideFrom()
          && it.exact()
          && !it.hasCollation()) {
        large.add(name);
      }
    });
    large.removeAll(DividedCollections.readUndivided(large, context.offsetStorageReader()));
    Map<Namespace, List<BsonValue>> boundaries = new HashMap<>();
    for (Namespace name : large) {
      Span all = new Span(null, null, null);
      // The boundaries come from a random sample. Remove repeated ones, which would give empty
      // ranges.
      List<BsonValue> keys =
          source.cuts(name, all, parts.getOrDefault(name, 1)).stream().distinct().toList();
      if (!keys.isEmpty()) {
        LOG.info("tasks share collection {} in {} ranges", name, keys.size() + 1);
        boundaries.put(name, keys);
      }
    }
    return new DividedCollections(boundaries);
  }

  private boolean hasOffsetOfReplacedConnector(OffsetStorageReader offsets) {
    return plan.predecessor()
        .filter(it -> !it.find(offsets, plan.source().uri()).isEmpty())
        .isPresent();
  }

  /** Reconstructs from the stored offsets which of the followed collections shared a task. */
  private List<Set<Namespace>> groups(
      OffsetStorageReader offsets, Pointer.CatchAll catchAll, Scope followed) {
    Set<Namespace> names = new HashSet<>(catchAll.excluded());
    names.removeAll(divided.names());
    names.removeIf(name -> !followed.includes(name));
    Map<Map<String, String>, Map<String, Object>> found =
        offsets.offsets(names.stream().map(Pointer::partition).toList());
    Map<String, Set<Namespace>> groups = new TreeMap<>();
    for (Namespace name : names) {
      Pointer pointer = Pointer.of(found.get(Pointer.partition(name)));
      if (pointer != null) {
        groups.computeIfAbsent(pointer.run(), any -> new HashSet<>()).add(name);
      }
    }
    return new ArrayList<>(groups.values());
  }

  private synchronized void rebalanceIfUneven() {
    Assignment last = assignment;
    if (last == null || last.tasks() == 1) {
      return;
    }
    try {
      if (!computeShares(last.tasks()).equals(last.shares())) {
        LOG.info("the collections have changed: other tasks will share them");
        context.requestTaskReconfiguration();
      }
    } catch (RuntimeException e) {
      Warning.of(
              "MR-CONNECT-COLLECTIONS",
              "cannot list the collections, and tries again in a minute: {}",
              e.toString())
          .log(CollectionWatch.class);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
