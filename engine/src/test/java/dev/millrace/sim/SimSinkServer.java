package dev.millrace.sim;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.Bookmark;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What all instances write to. */
final class SimSinkServer {
  /**
   * What one parcel asks for.
   *
   * @param expected the log's last sequence as the writer knows it
   */
  record Request(
      List<Item> items,
      Checkpoint through,
      long expected,
      String from,
      Checkpoint after,
      Set<Namespace> resumed) {}

  final View view;
  final SimSideWrites sides;
  private final World world;
  private final SinkKind kind;
  private final List<Request> onTheWay = new ArrayList<>();
  private final Set<String> copied = new HashSet<>();
  private final Set<Position> known = new HashSet<>();

  /** Collections that are left out, each with the position of what was left out first. */
  private final Map<Namespace, Long> suspended = new TreeMap<>();

  private final Map<Namespace, String> bookmarks = new TreeMap<>();
  private final Map<Namespace, Position> lastEvents = new TreeMap<>();

  /** All that were suspended at any time. */
  private final Set<Namespace> everSuspended = new HashSet<>();

  private @Nullable Checkpoint state;
  private @Nullable Position lastToken;
  private Term fencedBy = Term.NONE;
  private long sequence;
  private long latestPoint;
  private Term pointOf = Term.NONE;

  SimSinkServer(World world, SinkKind kind) {
    this.world = world;
    this.kind = kind;
    this.sides = new SimSideWrites(world);
    this.view = new View(world);
  }

  @Nullable Checkpoint state() {
    return state;
  }

  long sequence() {
    return sequence;
  }

  Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return switch (kind.fence) {
      case NONE -> stored;
      case TERM -> fenceByTerm(term, stored);
      case QUESTION -> {
        raise(term);
        yield stored;
      }
      case SEQUENCE -> fenceBySequence(term, stored);
    };
  }

  private void raise(Term term) {
    if (fencedBy.compareTo(term) > 0) {
      throw shutOut();
    }
    fencedBy = term;
  }

  private MillraceException shutOut() {
    return Failure.fenced("the table was fenced by term " + fencedBy, fencedBy);
  }

  Map<Namespace, Reason> suspended() {
    Map<Namespace, Reason> reasons = new TreeMap<>();
    suspended.keySet().forEach(name -> reasons.put(name, Reason.other("its table rejects writes")));
    return reasons;
  }

  Map<Namespace, String> bookmarks() {
    return Map.copyOf(bookmarks);
  }

  private Optional<Checkpoint> fenceByTerm(Term term, Optional<Checkpoint> stored) {
    raise(term);
    sides.fence();
    if (world.mutant.forgetsSuspended()) {
      suspended.clear();
    }
    // Taking the fence waits for the transactions of this term that are under way, or ends them.
    onTheWay.removeIf(request -> request.through().term().equals(term));
    Checkpoint own = copyOf(state);
    return own != null && (stored.isEmpty() || own.supersedes(stored.get()))
        ? Optional.of(own)
        : stored;
  }

  /** As JetStream's sink decides: by the last message, the stored checkpoint and its mark. */
  private Optional<Checkpoint> fenceBySequence(Term term, Optional<Checkpoint> stored) {
    Checkpoint own = copyOf(state);
    long last = world.mutant.lastSequence(world, this);
    if (own != null && own.term().compareTo(term) > 0) {
      throw Failure.fenced("the log was written by term " + own.term(), own.term());
    }
    boolean ownHolds =
        own != null
            && (stored.isEmpty()
                || own.supersedes(stored.get())
                || last > Long.parseLong(orZero(stored.get().mark())));
    Optional<Checkpoint> holds = ownHolds ? Optional.ofNullable(own) : stored;
    return holds.map(it -> it.marked(Long.toString(last)));
  }

  private static String orZero(String mark) {
    return mark.isEmpty() ? "0" : mark;
  }

  /** Through bytes and back, as everything stored goes. */
  private static @Nullable Checkpoint copyOf(@Nullable Checkpoint checkpoint) {
    return checkpoint == null ? null : Checkpoint.of(checkpoint.toDocument());
  }

  /** A user empties a table, after the requests of the stopped instances have ended. */
  void empty(Namespace name) {
    onTheWay.clear();
    sides.fence();
    if (!view.isEmpty(name)) {
      world.trace.say(() -> "  TRUNCATE " + name);
      view.empty(name);
      world.auditor.emptied();
    }
  }

  /** The writer gave up waiting; it may still come, or never. */
  void leaveOnTheWay(Request request) {
    onTheWay.add(request);
  }

  /** Something that was on the way arrives, or is lost. */
  void lateArrival() {
    sides.lateArrival();
    if (onTheWay.isEmpty()) {
      return;
    }
    Request request = onTheWay.remove(world.random.nextInt(onTheWay.size()));
    if (world.random.nextInt(3) == 0) {
      return;
    }
    // Whoever waits no longer tells nobody of commit points: they are a row of an open connection.
    List<Item> items =
        kind.hasVersions
            ? request.items().stream().filter(item -> !(item instanceof Item.Committed)).toList()
            : request.items();
    try {
      world.trace.say(() -> "  late, of " + request.from() + ":");
      apply(
          new Request(
              items,
              request.through(),
              request.expected(),
              request.from(),
              request.after(),
              request.resumed()),
          items.size());
    } catch (MillraceException refused) {
      world.trace.say(() -> "  refused: " + refused.getMessage());
    }
  }

  /**
   * Writes.
   *
   * @param most how many items of it, where it is not all or nothing
   * @throws MillraceException where the writer is shut out
   */
  void apply(Request request, int most) {
    checkFence(request);
    if (kind.isAtomic()) {
      request.resumed().stream().filter(bookmarks::containsKey).forEach(suspended::remove);
      bookmarks.keySet().retainAll(suspended.keySet());
      Set<Namespace> before = Set.copyOf(suspended.keySet());
      for (Item item : request.items()) {
        if (!kind.suspends() || isAccepted(item, request.through())) {
          write(item, request);
        }
      }
      suspended.keySet().stream()
          .filter(name -> !before.contains(name))
          .forEach(name -> bookmarks.put(name, Bookmark.after(request.after(), name)));
      bookmarks.values().removeIf(Bookmark.NONE::equals);
      // Rows, checkpoint and commit point are one unit: none is to be seen without the others.
      sequence += Math.max(1, request.items().size());
      Checkpoint through =
          kind.fence == SinkKind.Fence.SEQUENCE
              ? request.through().marked(Long.toString(sequence))
              : request.through();
      state = through;
      world.auditor.durable(through, "sink");
      world.auditor.unit(request.items(), through.scope());
      if (kind.suspends() && through.copy().isAnyPending()) {
        withdraw(through);
      }
      request.items().forEach(item -> publish(item, request));
      if (isAnyIncomplete(through.copy())) {
        withdraw(through);
      }
      world.auditor.applied();
    } else {
      for (int n = 0; n < most; n++) {
        write(request.items().get(n), request);
        publish(request.items().get(n), request);
        world.auditor.applied();
        if (n < most - 1) {
          world.baton.pause("writing");
        }
      }
    }
  }

  /** Whether it is written; what is left out is remembered with the rows. */
  private boolean isAccepted(Item item, Checkpoint through) {
    Namespace name = item.namespace();
    long at = through.position().clusterTime();
    return switch (item) {
      case Item.Row row -> !isLeftOut(name, at);
      case Item.Swept swept -> !isLeftOut(name, at);
      case Item.Reset reset -> {
        Long behind = suspended.get(name);
        if (behind == null || !ClusterTime.isAfter(behind, reset.generation().since())) {
          suspended.remove(name);
        }
        yield !isLeftOut(name, at);
      }
      case Item.Cleared cleared -> {
        if (name.collection().isEmpty()) {
          yield true;
        }
        suspended.remove(name);
        yield !isLeftOut(name, at);
      }
      case Item.Moved moved -> {
        Long behind = suspended.remove(name);
        suspended.remove(moved.to());
        if (world.chaos.isUnwritable(name) || world.chaos.isUnwritable(moved.to())) {
          suspend(name, at);
          suspend(moved.to(), at);
          yield false;
        }
        if (behind != null) {
          suspend(moved.to(), behind);
        }
        yield true;
      }
      case Item.Told told -> true;
      case Item.Committed committed -> true;
    };
  }

  private boolean isLeftOut(Namespace name, long at) {
    if (world.chaos.isUnwritable(name)) {
      suspend(name, at);
    } else if (!world.mutant.staysSuspended()) {
      suspended.remove(name);
    }
    return suspended.containsKey(name);
  }

  private void suspend(Namespace name, long at) {
    everSuspended.add(name);
    if (suspended.putIfAbsent(name, at) == null) {
      world.trace.say(() -> "    SUSPENDED " + name);
    }
  }

  boolean wasSuspended(Namespace name) {
    return everSuspended.contains(name);
  }

  boolean isAnyIncomplete(CopyState copy) {
    return suspended.keySet().stream().anyMatch(name -> isIncomplete(name, copy));
  }

  /** Whether the tables lack changes that this checkpoint counts as delivered. */
  boolean isIncomplete(Namespace name, CopyState copy) {
    CollectionCopy it = copy.collections().get(name);
    return suspended.containsKey(name)
        && (it == null || it.isPending() || it.status() == CollectionCopy.Status.DONE);
  }

  /** Whether somebody who writes in this term may. */
  void check(Term term) {
    if (!fencedBy.equals(term) && world.mutant.checksTermOfParcel()) {
      throw shutOut();
    }
  }

  private void checkFence(Request request) {
    if (kind.fence == SinkKind.Fence.TERM) {
      check(request.through().term());
    }
    if (kind.fence == SinkKind.Fence.SEQUENCE && request.expected() != sequence) {
      Checkpoint own = state;
      if (own != null && own.term().compareTo(request.through().term()) > 0) {
        throw Failure.fenced("the log was written by term " + own.term(), own.term());
      }
      throw Failure.transientFailure("MR-SEQUENCE", "the log ends at " + sequence, null);
    }
  }

  void write(Item item, Request request) {
    world.trace.say(() -> "    sink " + item + " from " + request.from());
    world.witness.wrote(item);
    if (kind == SinkKind.LOG_WITH_STATE) {
      checkOnce(item);
    }
    Position token = Item.tokenOf(item);
    if (token != null && wasSuspended(item.namespace())) {
      Position last = lastEvents.put(item.namespace(), token);
      if (last != null && token.compareTo(last) <= 0) {
        throw new Violation("catching up: " + item + " follows " + Trace.of(last));
      }
    }
    if (kind == SinkKind.LOG_WITHOUT_DUPLICATES && token != null && !known.add(token)) {
      return;
    }
    if (item instanceof Item.Row row && row.isCopied()) {
      world.rowsCopied++;
      world.rowsRenewed += row.isRenewed() ? 1 : 0;
    }
    view.apply(item, request.through().scope());
  }

  /** In the transaction that makes the tables incomplete: the engine may say so much later. */
  private void withdraw(Checkpoint through) {
    if (!world.mutant.keepsCommitPoint()) {
      world.auditor.published(new CommitPoint(0, false, "incomplete", List.of()), through.scope());
    }
  }

  private void publish(Item item, Request request) {
    if (item instanceof Item.Committed committed && !isOvertaken(committed, request)) {
      CopyState copy = request.through().copy();
      boolean holds = !isAnyIncomplete(copy) || world.mutant.commitsWhileSuspended();
      CommitPoint point = committed.point();
      world.auditor.published(
          holds ? point : new CommitPoint(point.time(), false, "suspended", List.of()),
          request.through().scope());
    }
  }

  /** Who shuts nobody out keeps the point of the latest term, and of that the latest. */
  private boolean isOvertaken(Item.Committed committed, Request request) {
    int order = request.through().term().compareTo(pointOf);
    long time = committed.point().time();
    if (kind.hasVersions
        && (order < 0 || (order == 0 && committed.point().consistent() && time < latestPoint))) {
      return true;
    }
    pointOf = request.through().term();
    latestPoint = time;
    return false;
  }

  /** Such a log has every event once and in order, and every row once per generation. */
  private void checkOnce(Item item) {
    Position token = Item.tokenOf(item);
    if (token != null) {
      Position last = lastToken;
      if (last != null && token.compareTo(last) <= 0) {
        throw new Violation("exactly once: " + item + " comes behind " + Trace.of(last));
      }
      lastToken = token;
    }
    if (item instanceof Item.Row row && row.copiedIn() != null && !row.isRenewed()) {
      Namespace namespace = row.namespace();
      if (!copied.add(namespace + " " + row.copiedIn().id() + " " + row.key())) {
        throw new Violation("a row twice in one generation: " + row);
      }
    }
  }
}
