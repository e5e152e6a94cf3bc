package dev.millrace.views.remembered;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.DividedStages;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.AffectedRowsUnknownException;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.IndexCover;
import dev.millrace.views.query.KeyChanges;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.query.ViewRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Moves the {@link Totals} of a view from one cluster time to the next. A change must count exactly
 * once, so any {@link Setback} discards them, and they are loaded again after the next whole read.
 * They are only an optimization: totals that differ from the view end their use for good.
 *
 * <p>Any thread may call the public methods, and those that only ask. The others need the lock of
 * the {@link RememberedView}.
 */
public final class Differences implements AutoCloseable {

  /**
   * If a whole read takes longer, the totals are not loaded. The load reads as of one cluster time,
   * which MongoDB keeps for only five minutes.
   */
  private static final long SLOWEST_READ_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final View view;
  private final Way.ByDifferences way;
  private final ResolvedViews views;
  private final Aggregations aggregations;
  private final ViewRules rules;
  private final IndexCover cover;
  private final Bursts bursts;
  private final LoadAttempts attempts = new LoadAttempts();
  private final WarnOnce warnings = new WarnOnce(Differences.class);
  private volatile @Nullable Totals totals;

  /** Why MongoDB reads all documents for the view's changes at present; null if it does not. */
  private volatile @Nullable Setback setback;

  /** The cluster time that the rows and the totals show. */
  private long at = ClusterTime.NONE;

  /** The {@link IndexCover#stages} with which the totals were loaded. */
  private List<BsonDocument> loadedCover = List.of();

  private volatile boolean isLoadDue;
  private volatile boolean isLoading;
  private int wholeReadsInARow;
  private long wholeNanos;

  /** The least that the next load will download, as far as that is known. */
  private long expectedResults;

  private volatile long appliedUpTo = ClusterTime.NONE;
  private volatile boolean isClosed;

  Differences(
      View view,
      Way.ByDifferences way,
      ResolvedViews views,
      Aggregations aggregations,
      ViewRules rules) {
    this.view = view;
    this.way = way;
    this.views = views;
    this.aggregations = aggregations;
    this.rules = rules;
    this.bursts = new Bursts(rules);
    this.cover = new IndexCover(view, aggregations);
  }

  /** Adds to the status what the view does at present. */
  public ViewState described(ViewState planned) {
    Setback it = setback;
    if (it == null) {
      return planned;
    }
    return it.kind() == Setback.Kind.FINAL
        ? planned.readWholeForGood(it.reason())
        : planned.readWhole(it.reason());
  }

  /** Whether a round can soon take the place of whole reads, if it has not yet. */
  public boolean expectsCheapRounds() {
    Setback it = setback;
    return it == null || it.kind() == Setback.Kind.POSTPONED;
  }

  /** Whether the next changes need only a round: neither a load nor a whole read. */
  public boolean isReadyForRounds() {
    return totals != null && !isLoading && setback == null && !bursts.awaitsWholeRead();
  }

  public Bursts bursts() {
    return bursts;
  }

  /** Notes that no event up to this cluster time waits for a round. */
  public void noteApplied(long time) {
    appliedUpTo = time;
  }

  /**
   * Notes a repeated whole read in the status. Restarts the pipeline if reading by group is better
   * than further attempts.
   */
  void beforeWholeReadOfChanges() {
    Setback last = setback;
    if ((isAbandoned() || attempts.keepFailing())
        && way.otherwise() instanceof Way.ByGroup
        && queries(() -> {}).indexedKey().isPresent()) {
      boolean isExplained = last != null && last.kind() != Setback.Kind.POSTPONED;
      throw views.readByGroup(
          view, Objects.requireNonNull(isExplained ? last : Setback.SLOW_LOADS).reason());
    }
    if (++wholeReadsInARow > 1 && last == null) {
      setback = Setback.BURST;
    }
  }

  private boolean isAbandoned() {
    Setback it = setback;
    return it != null && it.kind() == Setback.Kind.FINAL;
  }

  /**
   * @param exactlyAt the cluster time of a whole read; 0 if it had none
   */
  void afterWholeRead(long exactlyAt, long nanos) {
    at = ClusterTime.later(at, exactlyAt);
    wholeNanos = nanos;
    if (isAbandoned() || !attempts.allowsLoad()) {
      return;
    }
    if (nanos > SLOWEST_READ_NANOS) {
      // A load would be slower still, so one such read counts as two failures.
      attempts.afterFailure();
    }
    if (exactlyAt == ClusterTime.NONE || nanos > SLOWEST_READ_NANOS) {
      suffer(Setback.failure("MongoDB cannot read all its documents as of one time"));
    } else {
      isLoadDue = true;
    }
  }

  /** Whether the next changes would have to wait for a load that follows a burst. */
  boolean isLoadDueAfterBurst() {
    return isLoadDue && bursts.mayHaveRest();
  }

  /** Whether a load is due, but has to let those of other views end first. */
  boolean awaitsTurn() {
    return isLoadDue && Setback.OTHER_LOADS.equals(setback);
  }

  /**
   * Whether to load the totals before the next change. If no change has caused a whole read yet,
   * the view may never change, and the load would be wasted.
   */
  boolean wantsLoadInAdvance() {
    return awaitsTurn() || (isLoadDue && wholeReadsInARow > 0 && attempts.allowsLoadInAdvance());
  }

  void loadInAdvance(Totals.Rows rows) {
    at = isLoadDue ? ClusterTime.later(at, appliedUpTo) : at;
    load(rows);
  }

  /** Loads the totals if a whole read has called for that, and compares them with its rows. */
  void load(Totals.Rows rows) {
    if (!isLoadDue) {
      return;
    }
    isLoadDue = false;
    isLoading = true;
    long began = rules.nanoTime();
    try (LoadTurn turn = new LoadTurn(rules.memory())) {
      Optional<Setback> outcome =
          attempt(() -> {
            turn.expect(expectedResults);
            loadedCover = cover.stages();
            TotalQueries queries =
                queries(() -> {
                  requireStillWanted();
                  turn.countResult();
                });
            Totals loaded = newTotals();
            totals = loaded;
            loaded.load(queries);
            noteSize(loaded);
            // A new index can change the view without an event, so the rows may be the wrong ones.
            if (!loaded.give(rows, queries)) {
              compareWithView(loaded, queries, rows);
            }
          });
      isLoadDue = outcome.equals(Optional.of(Setback.OTHER_LOADS));
      if (isLoadDue) {
        expectedResults = turn.results();
      } else {
        attempts.afterLoad(
            rules.nanoTime() - began,
            turn.results() > 1 && outcome.equals(Optional.of(Setback.LOST_HISTORY)));
      }
      outcome.ifPresentOrElse(this::suffer, () -> setback = null);
    } finally {
      isLoading = false;
    }
  }

  private void noteSize(Totals loaded) {
    expectedResults = loaded.documents();
    bursts.noteTotals(expectedResults);
  }

  /** Ends work whose result is of no use any more. */
  private void requireStillWanted() {
    if (isClosed || bursts.awaitsWholeRead()) {
      throw new Setback.Signal(Setback.BURST);
    }
  }

  private TotalQueries queries(Runnable watch) {
    return new TotalQueries(view, aggregations, rules, loadedCover, at, watch);
  }

  private Totals newTotals() {
    return switch (way.stages()) {
      case DividedStages.TopList it -> new TopDocuments(it, new Leaders(it, rules));
      case DividedStages.Grouping it ->
          new GroupTotals(
              view,
              it,
              way.topGroups().map(list -> new Leaders(list, rules)).orElse(null),
              new GroupStore(it, rules, !views.options().privateFields().isNone()),
              wholeNanos);
    };
  }

  /** Replaces the rows with those of the view itself, which the totals must give too. */
  private static void compareWithView(Totals loaded, TotalQueries queries, Totals.Rows rows) {
    rows.replace(null, queries::wholeView);
    if (!loaded.give(rows, queries) && !loaded.differOnlyInTies(queries)) {
      throw new Setback.Signal(Setback.WRONG_TOTALS);
    }
  }

  /**
   * For a repair: replaces the rows with those of the view itself, as of the time of the totals,
   * and checks the totals. Returns false if the view must be read whole instead.
   */
  boolean readForRepair(Totals.Rows rows) {
    Totals loaded = totals;
    if (loaded == null) {
      return false;
    }
    at = ClusterTime.later(at, appliedUpTo);
    Optional<Setback> outcome =
        attempt(() -> {
          requireSameCover();
          compareWithView(loaded, queries(this::requireStillWanted), rows);
        });
    outcome.ifPresent(this::suffer);
    return outcome.stream().allMatch(Setback.WRONG_TOTALS::equals);
  }

  /**
   * Brings the totals to the time of the last of these changes.
   *
   * @param changes all since the last call or whole read, including all events of their last time
   * @throws AffectedRowsUnknownException if the view must be read whole
   */
  void update(KeyChanges changes, Totals.Rows rows) {
    if (totals != null || isLoadDue) {
      at = rules.timeOfFormerTerms(at, changes.since);
    }
    load(rows);
    Totals loaded = totals;
    if (loaded != null) {
      attempt(() -> round(loaded, changes, rows)).ifPresent(this::suffer);
    }
    if (totals == null) {
      Setback it = setback;
      throw new AffectedRowsUnknownException(
          it != null && it.kind() == Setback.Kind.FAILED ? it.reason() : "");
    }
  }

  private void round(Totals loaded, KeyChanges changes, Totals.Rows rows) {
    requireSameCover();
    TotalQueries former = queries(this::requireStillWanted);
    TotalQueries present = former.asOf(changes.until);
    String scanReason;
    try (AffectedIds roots = new AffectedIds(rules.memory())) {
      Consumer<BsonValue> addRoot =
          id -> {
            roots.add(id);
            if (bursts.isBurst(roots.size())) {
              bursts.noteBurst(changes.until);
              throw new Setback.Signal(Setback.BURST);
            }
          };
      ChangedRoots walk = new ChangedRoots(present, filter -> present.idsOf(filter, addRoot));
      Map<Input, List<BsonValue>> joinedLater = new LinkedHashMap<>();
      for (Input input : view.inputs()) {
        Stream<BsonValue> ids =
            changes.keys().stream()
                .filter(it -> it.input() == input)
                .map(it -> Bson.id(it.fields()));
        if (!way.inputs().contains(input)) {
          joinedLater.put(input, ids.toList());
        } else if (input.link == null) {
          ids.forEach(roots::add);
        } else {
          walk.follow(input, ids.toList(), at);
        }
      }
      joinedLater.values().removeIf(List::isEmpty);
      scanReason = loaded.update(new Totals.Round(former, present, roots, joinedLater), rows);
    }
    at = changes.until;
    noteSize(loaded);
    attempts.afterRound();
    wholeReadsInARow = 0;
    setback = scanReason.isEmpty() ? null : Setback.failure(scanReason);
    if (!scanReason.isEmpty()) {
      warnings.warn(
          view.name(),
          () ->
              Warning.of(
                  "MR-VIEW-WHOLE",
                  "MongoDB reads all documents of view {view} for some changes, because {}",
                  view.name(),
                  scanReason));
    }
  }

  private void requireSameCover() {
    if (!cover.stages().equals(loadedCover)) {
      throw new AffectedRowsUnknownException("MongoDB has chosen another index for it");
    }
  }

  private Optional<Setback> attempt(Runnable work) {
    try {
      work.run();
      return Optional.empty();
    } catch (RuntimeException e) {
      discard();
      if (isClosed) {
        // Closing takes the files away from work that still runs, which may then fail in any way.
        throw MongoFailures.closed("reading view " + view.name(), null);
      }
      return Optional.of(Setback.of(e));
    }
  }

  private void suffer(Setback cause) {
    if (cause.kind() == Setback.Kind.FAILED) {
      attempts.afterFailure();
    } else if (cause.equals(Setback.BURST)) {
      attempts.afterBurst();
    }
    boolean hasWastedWork = cause.kind() == Setback.Kind.FAILED || cause.equals(Setback.BURST);
    Setback outcome = (hasWastedWork && attempts.areHopeless()) ? Setback.SLOW_LOADS : cause;
    setback = outcome;
    if (outcome.kind() == Setback.Kind.FINAL) {
      discard();
      views.abandonTotals(view, outcome.reason());
      Warning.of(
              "MR-VIEW-TOTALS",
              "the table of view {view} stays right, but Millrace no longer reads it by differences, because {}",
              view.name(),
              outcome.reason())
          .log(Differences.class);
    }
  }

  /** See {@link ScratchFile#beginIdling}. */
  void beginIdling() {
    Totals loaded = totals;
    if (loaded != null) {
      attempt(loaded::beginIdling).ifPresent(this::suffer);
    }
  }

  /** The next whole read can call for another load. */
  void discard() {
    Optional.ofNullable(totals).ifPresent(Totals::close);
    totals = null;
    isLoadDue = false;
  }

  @Override
  public void close() {
    isClosed = true;
    discard();
  }
}
