package dev.millrace.sim;

import static dev.millrace.sink.SinkTraits.Flag.HANDLES_KEPT_ROWS;
import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_EMPTY_COLLECTIONS;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_ORDERED_SNAPSHOTS;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_SNAPSHOT_MARKERS;
import static dev.millrace.sink.SinkTraits.Flag.STREAMS_DURING_LATER_SNAPSHOTS;
import static dev.millrace.sink.SinkTraits.Flag.SWEEPS;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import dev.millrace.sim.SimSinkServer.Request;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.internal.sweep.Verdict;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.Commits;
import dev.millrace.sink.parts.Rejections;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.sink.parts.Suspending;
import dev.millrace.sink.parts.TableConstraints;
import dev.millrace.targets.SinkContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** One connection to the simulated sink, with everything that can go wrong with one. */
class SimSink implements Sink, TableConstraints, Rejections, Suspending {
  static final long ITEM_BYTES = 20;

  /** A log's unit holds so many, be it full before that. */
  private static final int MOST_IN_LOG = 12;

  private final World world;
  private final SimSinkServer server;
  private final Instance instance;
  private final Emissions emissions;

  /** Sent, and told to be durable before it is: only where that is the fault to be found. */
  private final Deque<Request> unacknowledged = new ArrayDeque<>();

  private long expected;
  private boolean closed;
  private final SweepCheck sweepCheck;
  private @Nullable Checkpoint stored;
  private @Nullable Checkpoint committed;
  private final Set<Namespace> resumed = new HashSet<>();

  SimSink(World world, Instance instance, SinkContext context) {
    this.sweepCheck = context.sweeps();
    world.chaos.logIn(Chaos.Server.SINK);
    this.world = world;
    this.server = world.sink;
    this.instance = instance;
    this.emissions = new Emissions(world, instance);
  }

  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    world.baton.pause("fence");
    world.chaos.logIn(Chaos.Server.SINK);
    world.chaos.maybeFail("fence", null);
    Optional<Checkpoint> holds = server.fence(term, stored);
    expected = world.kind.fence == SinkKind.Fence.SEQUENCE ? mark(holds) : 0;
    world.trace.say(() ->
        world.who()
            + " has the fence in term "
            + term
            + ", goes on from "
            + holds.map(it -> Trace.of(it.position())).orElse("the beginning"));
    instance.startFrom(holds.orElse(null));
    world.baton.pause("fenced");
    return holds;
  }

  private long mark(Optional<Checkpoint> holds) {
    return holds.map(it -> Long.parseLong(it.mark())).orElse(server.sequence());
  }

  @Override
  public SinkTraits traits() {
    return SinkTraits.NONE
        .with(SWEEPS)
        .withIf(world.kind.keepsCheckpoint, KEEPS_CHECKPOINT)
        .withIf(world.kind.keepsCheckpoint && !world.has(Variation.COPIES_RENAMED), MOVES_RENAMED)
        .withIf(world.has(Variation.HANDLES_KEPT_ROWS), HANDLES_KEPT_ROWS)
        .withIf(world.has(Variation.SNAPSHOT_MARKERS), NEEDS_SNAPSHOT_MARKERS)
        .withIf(world.has(Variation.EMPTY_COLLECTIONS), NEEDS_EMPTY_COLLECTIONS)
        .withIf(world.has(Variation.ORDERED_SNAPSHOTS), NEEDS_ORDERED_SNAPSHOTS)
        .withIf(world.has(Variation.STREAMS_DURING_LATER_SNAPSHOTS), STREAMS_DURING_LATER_SNAPSHOTS)
        .withBatchInterval(Duration.ofMillis(world.has(Variation.BATCH_INTERVAL) ? 150 : 0));
  }

  @Override
  public SinkParts parts() {
    return SinkParts.NONE
        .withListing(CollectionListing.of(this::collections))
        .withEmptinessCheck(this::areEmpty)
        .withConstraints(this)
        .withRejections(this)
        .withSuspending(this);
  }

  @Override
  public boolean allowsChangesDuringSnapshot(Namespace namespace) {
    return !world.has(Variation.COPIES_FIRST);
  }

  @Override
  public Set<Namespace> needingSnapshotFirst(Set<Namespace> collections) {
    return world.has(Variation.COPIES_FIRST) ? collections : Set.of();
  }

  @Override
  public Map<Namespace, Set<Namespace>> parents(Set<Namespace> collections) {
    return world.has(Variation.FOREIGN_KEYS)
        ? Map.of(World.A, Set.of(World.B), World.B, Set.of(World.C))
        : Map.of();
  }

  @Override
  public boolean needsParcel() {
    return world.has(Variation.EMPTY_BATCHES) && world.random.nextInt(20) == 0;
  }

  @Override
  public long deadLetters() {
    return world.has(Variation.DEAD_LETTERS) ? 1 : 0;
  }

  @Override
  public Map<Namespace, List<BsonValue>> rejected() {
    return world.has(Variation.DEAD_LETTERS)
        ? Map.of(World.A, List.of(world.mongo.keys.anySpelling(0, world.random)))
        : Map.of();
  }

  private Set<Namespace> collections() {
    return world.kind.isLog() ? Set.of() : server.view.collections();
  }

  private Map<Namespace, Boolean> areEmpty(Set<Namespace> collections) {
    if (!world.emptiesTables) {
      return Map.of();
    }
    Set<Namespace> empty =
        collections.stream().filter(server.view::isEmpty).collect(Collectors.toSet());
    // The instance may read these collections again, although they are stored as copied.
    Checkpoint from = instance.startedFrom();
    if (from != null) {
      instance.startFrom(from.with(from.copy().again(empty)));
    }
    return collections.stream().collect(Collectors.toMap(it -> it, empty::contains));
  }

  @Override
  public Map<Namespace, Reason> suspended() {
    return world.mutant.tellsOfSuspended() ? server.suspended() : Map.of();
  }

  @Override
  public Map<Namespace, String> bookmarks() {
    return world.storesBookmarks ? server.bookmarks() : Map.of();
  }

  @Override
  public void continuesFrom(Checkpoint checkpoint, Set<Namespace> collections) {
    stored = checkpoint;
    resumed.addAll(collections);
  }

  @Override
  public Parcel newParcel() {
    return new SimParcel();
  }

  @Override
  public void close() {
    closed = true;
  }

  private final class SimParcel implements Parcel {
    private final List<Item> items = new ArrayList<>();

    @Override
    public void add(Change change) {
      Item item = Item.of(change, world);
      // A stage of an attempt that is over may still fill a parcel, which nobody can send.
      if (!closed) {
        emissions.check(item);
      }
      items.add(item);
    }

    @Override
    public int changes() {
      return items.size();
    }

    @Override
    public long bytes() {
      return ITEM_BYTES * items.size();
    }

    @Override
    public boolean isFull() {
      return items.size() >= world.parcelItems;
    }

    @Override
    public int room() {
      if (world.mutant.endsParcelsAnywhere()) {
        return isFull() ? 0 : Integer.MAX_VALUE;
      }
      return world.kind.isLog() ? MOST_IN_LOG - items.size() : Integer.MAX_VALUE;
    }

    @Override
    public Delivery send(Checkpoint through) {
      return write(items, through);
    }
  }

  /** Keeps the batches to itself, and sends them as one request at a commit. */
  static final class Buffering extends SimSink implements Commits {
    private final List<Item> written = new ArrayList<>();
    private final int full;
    private @Nullable Checkpoint last;

    Buffering(World world, Instance instance, SinkContext context) {
      super(world, instance, context);
      this.full = 3 * world.parcelItems;
    }

    @Override
    public SinkParts parts() {
      return super.parts().withCommits(this);
    }

    @Override
    Delivery write(List<Item> items, Checkpoint through) {
      written.addAll(items);
      last = through;
      return () -> through;
    }

    @Override
    public Duration commitInterval() {
      return Duration.ofMillis(300);
    }

    @Override
    public boolean needsCommit() {
      return written.size() >= full;
    }

    @Override
    public Checkpoint commit() {
      List<Item> items = List.copyOf(written);
      written.clear();
      return super.write(items, Objects.requireNonNull(last)).await();
    }
  }

  Delivery write(List<Item> items, Checkpoint through) {
    instance.sends(true);
    world.baton.pause("send");
    world.trace.say(() ->
        world.who()
            + " sends "
            + items.size()
            + " through "
            + Trace.of(through.position())
            + " "
            + Auditor.describe(through.copy()));
    world.witness.sends(instance, items);
    Request request =
        new Request(
            List.copyOf(items),
            through,
            expected,
            world.who(),
            Objects.requireNonNull(stored),
            Set.copyOf(resumed));
    resumed.clear();
    world.baton.pause("sent");
    return () -> {
      try {
        check();
        requireRightSweepsToPass(request);
        committed = await(afterSideWrites(request));
        return committed;
      } finally {
        instance.sends(false);
      }
    };
  }

  /**
   * The snapshots of the simulation are right, so a second opinion must not contradict them,
   * whatever the writers insert meanwhile.
   */
  private void requireRightSweepsToPass(Request request) {
    if (world.kind.fence != SinkKind.Fence.TERM
        || world.mutant != Mutant.NONE
        || request.items().isEmpty()
        || !(request.items().getLast() instanceof Item.Swept swept)
        || swept.keepsRows()
        || world.has(Variation.COPIES_FIRST)
        || server.suspended().containsKey(swept.namespace())
        || request.items().stream().filter(it -> !(it instanceof Item.Row)).count() > 1) {
      return;
    }
    Set<Integer> stale = server.view.staleKeys(swept).boxed().collect(Collectors.toSet());
    for (Item item : request.items()) {
      if (item instanceof Item.Row row && row.namespace().equals(swept.namespace())) {
        stale.remove(row.key());
      }
    }
    Verdict verdict =
        sweepCheck.review(
            swept.namespace(),
            request.through(),
            keys -> stale.stream().sorted().map(world.mongo.keys::canonical).forEach(keys));
    if (verdict instanceof Verdict.Refused(Reason reason)
        && reason.toString().contains("still has")) {
      // A former leader may read rows that its successor has written. It cannot commit anyway.
      server.check(request.through().term());
      check();
      throw new Violation("a right sweep was refused: " + reason);
    }
  }

  private Request afterSideWrites(Request request) {
    return world.hasSideConnections && committed != null
        ? server.sides.write(request, committed, () -> !closed)
        : request;
  }

  private void check() {
    if (closed) {
      throw Failure.transientFailure("MR-SINK", "the connection was closed", null);
    }
  }

  private Checkpoint await(Request request) {
    world.baton.pause("await");
    if (world.mutant.acknowledgesEarly()) {
      return early(request);
    }
    if (world.kind.fence == SinkKind.Fence.QUESTION) {
      server.check(request.through().term());
      world.baton.pause("asked");
    }
    world.chaos.logIn(Chaos.Server.SINK);
    Chaos.SinkFault fault = world.chaos.sinkFault();
    switch (fault) {
      case REFUSED -> throw failed("refused");
      case TIMED_OUT -> {
        if (world.kind.outlivesItsWriter()) {
          server.leaveOnTheWay(request);
        }
        throw failed("timed out");
      }
      case CUT -> {
        boolean whole = world.kind.isAtomic();
        int most = whole ? 0 : world.random.nextInt(request.items().size() + 1);
        if (!whole) {
          apply(request, most);
        }
        throw failed("cut after " + most);
      }
      case LOST_ACK, NONE -> apply(request, request.items().size());
    }
    world.baton.pause("acknowledging");
    if (fault == Chaos.SinkFault.LOST_ACK) {
      throw failed("acknowledgement lost");
    }
    check();
    return acknowledged(request);
  }

  private void apply(Request request, int most) {
    // What a closed connection did not bring to its end is undone.
    if (world.kind.fence == SinkKind.Fence.TERM) {
      check();
    }
    try {
      server.apply(request, most);
    } catch (MillraceException e) {
      world.trace.say(() -> world.who() + " is refused: " + e.getMessage());
      throw e;
    }
  }

  private Checkpoint acknowledged(Request request) {
    world.trace.say(() -> world.who() + " has the acknowledgement");
    if (world.kind.fence == SinkKind.Fence.SEQUENCE) {
      expected = request.expected() + Math.max(1, request.items().size());
      return request.through().marked(Long.toString(expected));
    }
    return request.through();
  }

  private Checkpoint early(Request request) {
    unacknowledged.add(request);
    if (unacknowledged.size() > 2) {
      Request first = unacknowledged.remove();
      apply(first, first.items().size());
    }
    world.baton.pause("acknowledging");
    return acknowledged(request);
  }

  private MillraceException failed(String what) {
    world.trace.say(() -> world.who() + " fault of the sink: " + what);
    return Failure.transientFailure("MR-SINK", what, null);
  }

  @Override
  public String toString() {
    return "sink of " + instance;
  }
}
