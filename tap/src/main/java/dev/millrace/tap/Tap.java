package dev.millrace.tap;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.source.internal.PagedReads;
import dev.millrace.tap.read.Tables;
import dev.millrace.tap.singer.SingerColumns;
import java.io.OutputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of the Singer tap over the selected streams. */
public final class Tap {
  private static final Logger LOG = LoggerFactory.getLogger(Tap.class);
  private static final long IDLE_STATE_NANOS = 10_000_000_000L;

  /**
   * How long snapshots share one cluster time. Asking for it takes longer than reading a small
   * collection.
   */
  private static final long TIME_REUSE_NANOS = 5_000_000_000L;

  /** How often a following tap looks for the LOG_BASED collections that do not exist yet. */
  private static final long LOOK_FOR_MISSING_NANOS = 2_000_000_000L;

  private final TapContext context;
  private final Describing describing;
  private final List<TapStream> streams;
  private final CountDownLatch stop = new CountDownLatch(1);
  private volatile Thread runner = Thread.currentThread();

  /** The cluster time at which the next snapshot begins. */
  private long recentTime = ClusterTime.NONE;

  private long recentTimeAtNanos;

  /** The streams of which the target lacks data that existed at the start of the run. */
  private final Set<TapStream> undelivered = new HashSet<>();

  private final Set<TapStream> begun = new HashSet<>();

  /**
   * @param pages {@link #run} closes it
   * @param state from the previous run; this run updates it
   * @param out receives the Singer messages
   * @param clock for table versions and {@code time_extracted}
   */
  Tap(
      Tables tables,
      PagedReads pages,
      SourceFactory sources,
      TapState state,
      List<TapStream> streams,
      Describing describing,
      OutputStream out,
      SessionPolicy sessionPolicy,
      InstantSource clock) {
    this.context =
        new TapContext(
            state, new MessageWriter(out), tables, pages, sources, sessionPolicy, clock, stop);
    this.describing = describing;
    this.streams = state.named(SchemaChoice.of(describing, state, streams));
    undelivered.addAll(this.streams);
  }

  /** How the tap treats server sessions and cursors while a slow target leaves them idle. */
  public enum SessionPolicy {
    /** Keeps sessions alive, and reopens a cursor that is lost anyway. */
    KEPT,
    /** Only reopens lost cursors. For the reproduction in {@code repro/session-timeout}. */
    RESUMED,
    /** Fails if a cursor is lost. For the same reproduction. */
    LOST
  }

  /**
   * @throws MillraceException if a stream is {@code LOG_BASED} and the deployment has no change
   *     streams
   */
  public static void requireChangeStreams(Tables tables, List<TapStream> streams) {
    if (streams.stream().anyMatch(it -> it.method() == TapStream.Method.LOG_BASED)) {
      tables
          .noChanges()
          .ifPresent(why -> {
            throw new MillraceException(why, null);
          });
    }
  }

  /** Makes the run write a last state and return. Any thread may call this. */
  public void stop() {
    stop.countDown();
    runner.interrupt();
    LOG.info("stopping");
  }

  /**
   * Emits all selected streams, with their changes up to the cluster time of the start.
   *
   * @param follow whether to continue with later changes until {@link #stop}
   * @throws MillraceException if the run fails; the last emitted state stays valid
   */
  public void run(boolean follow) {
    runner = Thread.currentThread();
    try {
      sync(follow);
      undelivered.clear();
      context.state().syncing(null);
    } catch (InterruptedException e) {
      if (!isStopping()) {
        Thread.currentThread().interrupt();
      }
    } catch (OutOfMemoryError e) {
      throw Failure.outOfMemory(e);
    } finally {
      context.pages().close();
    }
    context.messages().state(context.state());
    LOG.info("{} records written{}", context.messages().records(), isStopping() ? ", stopped" : "");
  }

  /**
   * Whether {@link #run} has emitted all data that existed at its start, and was not stopped while
   * a collection had to be read again.
   */
  public boolean hasDeliveredAll() {
    return undelivered.isEmpty();
  }

  private boolean isStopping() {
    return stop.getCount() == 0;
  }

  private void sync(boolean follow) throws InterruptedException {
    RunPlan plan = context.retries().answer(() -> RunPlan.of(context, streams));
    // The plan may have given a stream another method.
    undelivered.clear();
    undelivered.addAll(plan.streams());
    noteTime(plan.start());
    // The end is fixed before reading, so later changes belong to the next run.
    long end = follow ? ClusterTime.NONE : plan.start().time();
    MissingCollections missing = MissingCollections.among(context, plan.streams());
    for (TapStream stream : plan.streams()) {
      if (!missing.skips(stream)) {
        context.state().syncing(stream);
        begin(stream);
        read(stream, missing);
      }
      if (stream.method() != TapStream.Method.LOG_BASED || missing.skips(stream)) {
        undelivered.remove(stream);
      }
      context.messages().state(context.state());
    }
    context.state().syncing(null);
    Set<TapStream> needingSnapshot = follow(plan, missing, end);
    while (!needingSnapshot.isEmpty()) {
      for (TapStream stream : needingSnapshot) {
        // The snapshot must begin after the event that has caused it.
        readTime(stream);
        if (missing.check(stream)) {
          undelivered.remove(stream);
        } else {
          begin(stream);
          snapshot(stream, missing);
        }
      }
      needingSnapshot = follow ? follow(plan, missing, end) : Set.of();
    }
    missing.requireAny();
  }

  /** Prepares the stream's bookmark and schema, once in a run. */
  private void begin(TapStream stream) throws InterruptedException {
    if (begun.add(stream)) {
      context
          .state()
          .begin(stream)
          .ifPresent(why ->
              LOG.info(
                  "{}: the tap reads the collection again in full, because {}", stream.id(), why));
      describe(stream);
    }
  }

  private void read(TapStream stream, MissingCollections missing) throws InterruptedException {
    switch (stream.method()) {
      case FULL_TABLE -> new FullTableSync(context, missing, stream, recentTime).run();
      case INCREMENTAL -> new IncrementalSync(context, missing, stream).run();
      case LOG_BASED -> {
        if (missing.contains(stream)) {
          // It keeps its position, so that the change stream can report the drop.
          return;
        }
        if (!canResume(stream)) {
          context.state().incomplete(stream);
        }
        if (!context.state().isComplete(stream)) {
          if (System.nanoTime() - recentTimeAtNanos > TIME_REUSE_NANOS) {
            readTime(stream);
          }
          snapshot(stream, missing);
        }

        // A later run reads only changes, whose keys must be compared with an existing one.
        var id = context.retries().answer(() -> context.tables().greatestId(stream.namespace()));
        id.ifPresent(
            it -> context.messages().check(stream, RawValue.of(new BsonDocument("_id", it))));
      }
    }
  }

  /**
   * Whether a LOG_BASED stream can continue its snapshot or its changes. A bookmark that is both
   * complete and within a snapshot is a merge of two that left out keys, and cannot be trusted.
   */
  private boolean canResume(TapStream stream) {
    TapState state = context.state();
    boolean isMixed = state.isComplete(stream) && state.lastId(stream).isPresent();
    return !isMixed && !state.isOutdated(stream) && state.place(stream).isPresent();
  }

  /** Determines the columns before the first schema, if the schema is to have any. */
  private void describe(TapStream stream) throws InterruptedException {
    if (stream.fields().described()) {
      boolean isKnown = context.state().hasColumns(stream);
      SingerColumns columns = context.state().columns(stream);
      if (!isKnown) {
        TypeScan.into(columns, context, stream);
        if (describing == Describing.NEW_STREAMS) {
          columns.useMostFrequentTypes();
        }
      }
      context.messages().describe(stream, columns);
    } else if (DeclaredSchema.exists(stream)) {
      Optional<FoundFields> known = context.state().foundFields(stream);
      context
          .messages()
          .describe(stream, known.isPresent() ? known.get() : TypeScan.sample(context, stream));
    }
  }

  private void readTime(TapStream stream) throws InterruptedException {
    noteTime(context.retries().answer(() -> context.pages().now(stream.namespace())));
  }

  private void noteTime(PagedReads.Present now) {
    recentTime = now.time();
    recentTimeAtNanos = System.nanoTime();
  }

  /**
   * Takes a snapshot. The position is recorded first, so no change during the snapshot is missed.
   */
  private void snapshot(TapStream stream, MissingCollections missing) throws InterruptedException {
    boolean isResumed = context.state().place(stream).isPresent();
    if (!isResumed) {
      String deployment = context.retries().answer(context.tables()::deployment);
      // The snapshot has all writes up to its time, so the changes begin just after it.
      context.state().place(stream, new TapState.LogPosition(recentTime + 1, null, "", deployment));
    }
    new FullTableSync(context, missing, stream, recentTime).run();
    // A resumed snapshot still lacks the changes of the documents that an earlier run has read.
    if (!isResumed) {
      undelivered.remove(stream);
    }
  }

  /** Emits changes up to the end time. Returns the streams that need a new snapshot. */
  private Set<TapStream> follow(RunPlan plan, MissingCollections missing, long end)
      throws InterruptedException {
    List<LogSync> open = new ArrayList<>();
    Set<TapStream> needingSnapshot = new LinkedHashSet<>();
    List<TapStream> awaited = new ArrayList<>();
    try {
      for (List<TapStream> group : plan.changeStreams()) {
        List<TapStream> followed = group.stream().filter(it -> !missing.skips(it)).toList();
        if (!followed.isEmpty()) {
          open.add(new LogSync(context, missing, followed, plan.start().isLastWrite()));
        }
        if (end == ClusterTime.NONE) {
          group.stream().filter(missing::skips).forEach(awaited::add);
        }
      }
      List<LogSync> left = new ArrayList<>(open);
      long statedAt = System.nanoTime();
      long lookedAt = statedAt;
      while (!(left.isEmpty() && awaited.isEmpty())
          && (end != ClusterTime.NONE || needingSnapshot.isEmpty())) {
        boolean idle = true;
        for (LogSync each : List.copyOf(left)) {
          LogSync.Step step = each.step(end, 1_000 / left.size());
          idle &= step == LogSync.Step.IDLE;
          if (step == LogSync.Step.OVER) {
            left.remove(each);
          }
          undelivered.removeAll(each.emittedThrough(plan.start().time()));
          undelivered.addAll(each.needingSnapshot());
          needingSnapshot.addAll(each.needingSnapshot());
        }
        if (left.isEmpty() && needingSnapshot.isEmpty() && !awaited.isEmpty()) {
          stop.await(LOOK_FOR_MISSING_NANOS, TimeUnit.NANOSECONDS);
          context.throwIfStopped();
        }
        if (System.nanoTime() - lookedAt >= LOOK_FOR_MISSING_NANOS) {
          needingSnapshot.addAll(appeared(awaited, missing));
          lookedAt = System.nanoTime();
        }
        if (idle && System.nanoTime() - statedAt > IDLE_STATE_NANOS) {
          context.messages().state(context.state());
          statedAt = System.nanoTime();
        } else if (idle) {
          context.messages().flush();
        }
      }
    } finally {
      open.forEach(LogSync::close);
    }
    return needingSnapshot;
  }

  /** Returns the awaited streams whose collections exist now. */
  private List<TapStream> appeared(List<TapStream> awaited, MissingCollections missing)
      throws InterruptedException {
    List<TapStream> appeared = new ArrayList<>();
    for (TapStream stream : awaited) {
      if (!missing.check(stream)) {
        appeared.add(stream);
      }
    }
    // The change streams come first, because they may still have drops to report.
    if (undelivered.isEmpty()) {
      missing.requireAny();
    }
    undelivered.addAll(appeared);
    return appeared;
  }
}
