package dev.millrace.views;

import static dev.millrace.source.SourceTraits.Flag.OF_VIEWS;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Landmark;
import dev.millrace.model.Namespace;
import dev.millrace.model.ViewChanges;
import dev.millrace.model.ViewProgress;
import dev.millrace.source.Source;
import dev.millrace.source.SourceTraits;
import dev.millrace.source.internal.rounds.PollEnd;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.parts.SourceParts;
import dev.millrace.views.ViewFollower.Step;
import dev.millrace.views.plan.View;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.KeyChanges;
import dev.millrace.views.query.KeyReads;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.query.ViewWork;
import dev.millrace.views.remembered.RememberedViews;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Turns the change stream of the collections that views read into the views' rows. Each view works
 * on a thread of its own, so that a slow one delays no other. A view takes its next step only when
 * its last rows were polled, which limits the memory.
 */
public final class ViewSource extends ViewStream {
  /** The stream does not report a redefined view. */
  private static final long CHECK_DEFINITIONS_EVERY = TimeUnit.SECONDS.toNanos(2);

  /** While work is open, a poll turns from the stream to the views, and back, after this long. */
  private static final long TURN_MILLIS = 20;

  /** How long one view with too many changes may keep the others from theirs. */
  private static final long LONGEST_BLOCK = TimeUnit.SECONDS.toNanos(20);

  /** Once an event has waited this long, each view reports an age of its own. */
  private static final long OWN_AGES_AFTER = TimeUnit.SECONDS.toNanos(1);

  private final MongoClient client;
  private final ResolvedViews views;
  private final ViewRules rules;
  private final CopyState stored;
  private final Aggregations aggregations;
  private final RememberedViews remembered;
  private final ViewFollowers factory;
  private final List<ViewFollower> followers;
  private final KeyReads keys;
  private final HeldPosition position;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          LogContext.inheriting(Thread.ofPlatform().daemon().name("millrace-view")));
  private final CompletionService<Step> steps = new ExecutorCompletionService<>(threads);

  private @Nullable Landmark lastEvent;
  private BsonTimestamp sourceTime = new BsonTimestamp();
  private long checkedAt = System.nanoTime();
  private long streamReadAt = System.nanoTime();
  private long stepBeganAt;
  private long nothingOpenAt = System.nanoTime();

  /**
   * @param client is closed with this source, like the stream
   * @param stored the snapshot progress with which the pipeline starts
   * @param compares whether it serves {@code verify}, which only asks which rows have changed
   */
  public ViewSource(
      Source stream, MongoClient client, ResolvedViews views, CopyState stored, boolean compares) {
    this(
        stream,
        client,
        views,
        stored,
        compares,
        compares ? new ViewRules.WithoutPauses() : new ViewRules());
  }

  ViewSource(
      Source stream,
      MongoClient client,
      ResolvedViews views,
      CopyState stored,
      boolean compares,
      ViewRules rules) {
    super(stream, views);
    this.client = client;
    this.views = views;
    this.rules = rules;
    this.stored = stored;
    aggregations = new Aggregations(client, views, rules.queryLimit());
    remembered = new RememberedViews(views, rules, true);
    factory = new ViewFollowers(client, views, rules);
    keys = factory.newKeyReads();
    position = new HeldPosition(stream.opened(), views.topology());
    followers =
        views.usable().values().stream()
            .map(it -> compares ? factory.comparing(it) : factory.delivering(it, remembered))
            .toList();
    followers.stream()
        .filter(it -> it.view.isTimed() || (!compares && hasUnknownRows(it.view)))
        .forEach(it -> it.affectAll(position.streamTime(), ""));
  }

  /**
   * Whether the table can be wrong even if no event follows. An interrupted snapshot continues with
   * another result of the view. And a view that was not remembered has had no numbered rows.
   */
  private boolean hasUnknownRows(View view) {
    CollectionCopy copy = stored.collections().get(view.name());
    return view.isRemembered()
        && copy != null
        && (copy.isPending() || !View.uuid(view.name(), true).equals(copy.uuid()));
  }

  /** Takes over the copies that are still right. Call it before the first poll. */
  public void continueFrom(RememberedViews earlier) {
    earlier.passTo(remembered, stored, opened());
  }

  /** The snapshots of the same start must read these. */
  public RememberedViews remembered() {
    return remembered;
  }

  @Override
  public Batch poll(long waitMillis) {
    return aggregations.translated("reading the rows of views", () -> batch(next(waitMillis)));
  }

  private boolean hasOpenWork() {
    return openSince() != KeyChanges.NONE_OPEN
        || followers.stream().anyMatch(ViewFollower::isRunning);
  }

  private @Nullable Step next(long waitMillis) {
    beginSteps();
    boolean isStreamsTurn = millisSince(streamReadAt) >= TURN_MILLIS;
    Step ended = isStreamsTurn ? null : awaitStep(TURN_MILLIS - millisSince(stepBeganAt));
    if (ended != null) {
      return ended;
    }
    if (isBlocked()) {
      keepAlive();
      return awaitStep(TURN_MILLIS);
    }
    if (followers.stream().anyMatch(it -> it.isRunning() || it.awaitsEndOfTime())) {
      readStream(1);
    } else {
      readStream(
          openSince() == KeyChanges.NONE_OPEN ? waitMillis : Math.min(waitMillis, TURN_MILLIS));
    }
    beginSteps();
    return awaitStep(TURN_MILLIS);
  }

  private static long millisSince(long nanoTime) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanoTime);
  }

  private void beginSteps() {
    for (ViewFollower each : followers) {
      each.nextStep(position.streamTime(), position.frontier(), keys)
          .ifPresent(step -> {
            stepBeganAt = System.nanoTime();
            try {
              steps.submit(step);
            } catch (RejectedExecutionException e) {
              throw MongoFailures.closed("reading the rows of views", null);
            }
          });
    }
  }

  private @Nullable Step awaitStep(long millis) {
    try {
      Future<Step> ended =
          followers.stream().anyMatch(ViewFollower::isRunning)
              ? steps.poll(millis, TimeUnit.MILLISECONDS)
              : null;
      return ended == null ? null : ended.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MongoFailures.closed("reading the rows of views", null);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) Objects.requireNonNull(e.getCause());
    }
  }

  /** Whether the stream must wait, because a view has no room for further changes. */
  private boolean isBlocked() {
    if (followers.size() > 1 && System.nanoTime() - streamReadAt > LONGEST_BLOCK) {
      followers.stream()
          .filter(ViewFollower::isFull)
          .forEach(it ->
              it.affectAll(
                  position.streamTime(),
                  "its changes arrive faster than MongoDB computes its rows"));
    }
    return followers.stream().anyMatch(ViewFollower::isFull);
  }

  private void readStream(long waitMillis) {
    Batch reply = super.poll(waitMillis);
    DecodedReply decoded = new DecodedReply(reply);
    List<Change.Streamed> events = decoded.events();
    if (System.nanoTime() - checkedAt > CHECK_DEFINITIONS_EVERY
        || !events.stream().allMatch(Change.OnDocument.class::isInstance)) {
      views.requireCurrent(client);
      checkMissingIndexes();
      checkedAt = System.nanoTime();
    }
    streamReadAt = System.nanoTime();
    nothingOpenAt = openSince() == KeyChanges.NONE_OPEN ? streamReadAt : nothingOpenAt;
    if (!events.isEmpty()) {
      lastEvent = Landmark.of(events.getLast().event());
      followers.forEach(it -> it.add(decoded));
    }
    position.read(reply, lastEvent == null ? ClusterTime.NONE : lastEvent.time());
    sourceTime = reply.sourceTime();
  }

  /** Ends the advice for an index once the user has created it. */
  private void checkMissingIndexes() {
    if (super.viewStates().stream().anyMatch(it -> !it.missingIndexes().isEmpty())) {
      try {
        checked(new ViewCheck(client, views).states());
      } catch (MongoCommandException e) {
        // A refused listing must not end the stream. The advice stays until the next check.
      }
    }
  }

  @Override
  List<ViewState> viewStates() {
    return super.viewStates().stream().map(this::described).toList();
  }

  private ViewState described(ViewState view) {
    return followers.stream()
        .filter(it -> it.view.name().equals(view.name()))
        .findAny()
        .map(it -> it.described(view))
        .orElse(view);
  }

  private long openSince() {
    return followers.stream()
        .mapToLong(ViewFollower::openSince)
        .reduce(KeyChanges.NONE_OPEN, KeyChanges::earlier);
  }

  private Batch batch(@Nullable Step ended) {
    if (ended != null) {
      ended.follower().stepEnded(ended, position.last());
    }
    followers.forEach(it -> it.noteFrontier(position.frontier()));
    long openSince = rules.holdsPositionAt(openSince());
    return new ViewBatch(
        new ViewChanges(
            lastEvent,
            ended == null ? List.of() : rows(ended),
            needing(ViewWork.Snapshot.NEW, ended),
            new ViewProgress(
                position.frontier(), needing(ViewWork.Snapshot.OF_THIS_START, ended), ownTimes())),
        position.before(openSince),
        KeyChanges.earlier(position.frontier(), openSince),
        sourceTime);
  }

  private static Set<Namespace> needing(ViewWork.Snapshot snapshot, @Nullable Step ended) {
    return ended != null && ended.result().snapshot() == snapshot
        ? Set.of(ended.follower().view.name())
        : Set.of();
  }

  /**
   * Dates rows by the stream, not by their events. They can replace rows of a snapshot that began
   * after those events, also before a restart, and its sweep would remove older versions.
   */
  private List<Change.Renewed> rows(Step ended) {
    Namespace view = ended.follower().view.name();
    long notBefore = ClusterTime.later(ended.result().notBefore(), stored.since(view) + 1);
    long time = ClusterTime.later(position.streamTime(), notBefore);
    return ended.result().rows().stream()
        .map(it -> new Change.Renewed(view, it.id(), it.document(), time, true))
        .toList();
  }

  private Map<Namespace, Long> ownTimes() {
    boolean isHeld =
        openSince() != KeyChanges.NONE_OPEN && System.nanoTime() - nothingOpenAt > OWN_AGES_AFTER;
    return followers.stream()
        .filter(it -> isHeld || it.view.isTimed())
        .collect(
            Collectors.toMap(it -> it.view.name(), it -> it.completeUpTo(position.frontier())));
  }

  @Override
  public SourceTraits traits() {
    return super.traits().with(OF_VIEWS);
  }

  /** Views take their steps only during polls, so a pause would delay their open work. */
  @Override
  public SourceParts parts() {
    SourceParts ofStream = super.parts();
    return ofStream.withPollReport(
        () -> hasOpenWork() ? PollEnd.UNFINISHED : ofStream.lastPollEnd());
  }

  @Override
  public void close() {
    if (views.isOutdated()) {
      // An interrupt would close the files of the copies, so take them first.
      remembered.keepForRestart(stored, opened(), position.last());
    }
    threads.shutdownNow();
    followers.forEach(ViewFollower::close);
    super.close();
    MongoClients.closePromptly(this::disconnect);
  }

  private void disconnect() {
    try (client;
        remembered) {
      factory.close();
    }
  }
}
