package dev.millrace.source.mongo.internal.views.remembered;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import dev.millrace.source.mongo.internal.views.plan.Bson;
import dev.millrace.source.mongo.internal.views.plan.DividedStages;
import dev.millrace.source.mongo.internal.views.plan.Input;
import dev.millrace.source.mongo.internal.views.plan.View;
import dev.millrace.source.mongo.internal.views.plan.Way;
import dev.millrace.source.mongo.internal.views.query.AffectedRowsUnknownException;
import dev.millrace.source.mongo.internal.views.query.Aggregations;
import dev.millrace.source.mongo.internal.views.query.IndexCover;
import dev.millrace.source.mongo.internal.views.query.KeyChanges;
import dev.millrace.source.mongo.internal.views.query.ResolvedViews;
import dev.millrace.source.mongo.internal.views.query.ViewRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.bson.BsonMaximumSizeExceededException;
import org.bson.BsonValue;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;

/**
 * Moves the {@link Totals} of a view from one cluster time to the next. A change must count exactly
 * once, so any failure discards them, and they are loaded again after the next whole read. One
 * thread at a time may use it, apart from {@link #wholeBecause} and {@link #close}.
 */
final class Differences implements AutoCloseable {
  /** Limits the memory of a round. */
  private static final int MAX_IDS = 100_000;

  private static final int MOST_SKIPPED_LOADS = 64;

  /**
   * If a whole read takes longer, the totals are not loaded. The load reads as of the same cluster
   * time, which MongoDB keeps for only five minutes.
   */
  private static final long SLOWEST_READ_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** During a slower load, so many changes may gather that they need the next whole read. */
  private static final long SLOW_LOAD_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final View view;
  private final Way.ByDifferences way;
  private final ResolvedViews views;
  private final ViewRules rules;
  private final IndexCover cover;
  private volatile @Nullable Totals totals;
  private volatile String wholeBecause = "";

  /** Reads at the time that the totals show. */
  private TotalQueries queries;

  /** Counts the failures and the slow loads since the last round that has succeeded. */
  private int setbacks;

  private int loadsToSkip;
  private boolean isLoadDue;
  private int wholeReadsInARow;
  private final WarnOnce warnings = new WarnOnce(Differences.class);

  Differences(
      View view,
      Way.ByDifferences way,
      ResolvedViews views,
      Aggregations aggregations,
      ViewRules rules) {
    this.view = view;
    this.way = way;
    this.views = views;
    this.rules = rules;
    this.cover = new IndexCover(view, aggregations);
    this.queries = new TotalQueries(view, aggregations, rules, List.of(), ClusterTime.NONE);
  }

  /** Why MongoDB reads all documents for the view's changes at present; empty if it does not. */
  String wholeBecause() {
    return wholeBecause;
  }

  /**
   * Notes a repeated whole read in the status. Restarts the pipeline if reading by group is better
   * than further attempts.
   */
  void beforeWholeReadOfChanges() {
    if (setbacks > 1
        && way.otherwise() instanceof Way.ByGroup
        && queries.indexedKey().isPresent()) {
      throw views.readByGroup(
          view, wholeBecause.isEmpty() ? "loading its totals takes too long" : wholeBecause);
    }
    if (++wholeReadsInARow > 1 && setbacks == 0) {
      wholeBecause = "its collections are replaced, or change in large bursts";
    }
  }

  /**
   * @param at the exact cluster time of a whole read; 0 if it had none
   */
  void afterWholeRead(long at, long wholeNanos) {
    if (loadsToSkip > 0) {
      loadsToSkip--;
    } else if (at == ClusterTime.NONE || wholeNanos > SLOWEST_READ_NANOS) {
      setbacks += wholeNanos > SLOWEST_READ_NANOS ? 1 : 0;
      giveUp("MongoDB cannot read all its documents as of one time");
    } else {
      queries = queries.asOf(at);
      isLoadDue = true;
    }
  }

  /** Loads the totals, if a whole read has called for that. */
  void load() {
    if (isLoadDue) {
      isLoadDue = false;
      long began = rules.nanoTime();
      attempt(() -> {
        queries =
            new TotalQueries(view, queries.aggregations(), rules, cover.stages(), queries.at());
        Totals loaded = newTotals();
        totals = loaded;
        loaded.load(queries);
        wholeBecause = wholeReadsInARow > 1 ? wholeBecause : "";
      });
      setbacks += rules.nanoTime() - began > SLOW_LOAD_NANOS ? 1 : 0;
    }
  }

  private Totals newTotals() {
    return switch (way.stages()) {
      case DividedStages.TopList it -> new TopDocuments(it, new Leaders(it, rules));
      case DividedStages.Grouping it ->
          new GroupTotals(
              view,
              it,
              way.topGroups().map(list -> new Leaders(list, rules)).orElse(null),
              new GroupStore(it, rules, !views.options().privateFields().isNone()));
    };
  }

  /**
   * Brings the totals to the time of the last of these changes.
   *
   * @param changes all since the last call or load, including all events of their last time
   * @throws AffectedRowsUnknownException if the view must be read whole
   */
  void update(KeyChanges changes, Totals.Rows rows) {
    queries = queries.asOf(rules.timeOfFormerTerms(queries.at(), changes.since));
    load();
    Totals loaded = totals;
    if (loaded != null) {
      attempt(() -> {
        if (!cover.stages().equals(queries.cover())) {
          throw new AffectedRowsUnknownException("MongoDB has chosen another index for it");
        }
        Totals.Round round = round(changes, loaded.size());
        wholeBecause = loaded.update(round, rows);
        if (!wholeBecause.isEmpty()) {
          warnings.warn(
              view.name(),
              () ->
                  Warning.of(
                      "MR-VIEW-WHOLE",
                      "MongoDB reads all documents of view {view} for some changes, because {}",
                      view.name(),
                      wholeBecause));
        }
        queries = round.present();
        setbacks = 0;
        wholeReadsInARow = 0;
      });
    }
    if (totals == null) {
      throw new AffectedRowsUnknownException(wholeBecause);
    }
  }

  private Totals.Round round(KeyChanges changes, long groups) {
    Map<String, BsonValue> roots = new LinkedHashMap<>();
    ChangedRoots walk =
        new ChangedRoots(
            view, queries.aggregations(), rules, changes.until, id -> addBounded(roots, id));
    boolean affectsAllRows = false;
    for (Input input : view.inputs()) {
      List<BsonValue> ids =
          changes.keys.stream()
              .filter(it -> it.input() == input)
              .map(it -> Bson.id(it.fields()))
              .toList();
      if (way.inputs().contains(input) || (input.link != null && rules.followsLaterJoins(groups))) {
        walk.follow(input, ids, queries.at());
      } else {
        affectsAllRows |= !ids.isEmpty();
      }
    }
    return new Totals.Round(queries, queries.asOf(changes.until), roots, affectsAllRows);
  }

  /** Adds the id of a document or a group. Equal ids, such as 1 and 1.0, must count once. */
  static void addBounded(Map<String, BsonValue> ids, BsonValue id) {
    ids.put(CanonicalKey.of(id), id);
    if (ids.size() > MAX_IDS) {
      throw new AffectedRowsUnknownException("its last changes affected too many documents");
    }
  }

  /** Gives up if the work fails. Only a whole read shows whether the view itself fails. */
  private void attempt(Runnable work) {
    try {
      work.run();
    } catch (AffectedRowsUnknownException e) {
      giveUp(e.reason());
    } catch (MVStoreException e) {
      giveUp(
          "Millrace cannot write its groups to %s. Free space there"
              .formatted(ScratchFile.folder()));
    } catch (BsonMaximumSizeExceededException e) {
      giveUp("a query for its differences exceeds 16 MB");
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      close();
      boolean isTooOld = e instanceof MongoCommandException it && MongoFailures.isNotAtThatTime(it);
      if (!isTooOld && e.getCode() != Aggregations.PLAN_KILLED) {
        MongoFailures.throwIfWorthRetrying(e);
      }
      if (isTooOld) {
        giveUp("MongoDB no longer has the former state of its documents");
      } else if (String.valueOf(e.getMessage()).contains(JoinOrder.IS_OPEN)) {
        giveUp(JoinOrder.REASON);
      } else {
        giveUp("MongoDB cannot compute its differences (code %d)".formatted(e.getCode()));
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** After repeated failures, ever more whole reads leave out the costly load. */
  private void giveUp(String reason) {
    close();
    wholeBecause = reason;
    loadsToSkip = (int) Math.min(Math.pow(2, setbacks++) - 1, MOST_SKIPPED_LOADS);
  }

  /** Discards the totals. The next whole read can load them again. */
  @Override
  public void close() {
    Optional.ofNullable(totals).ifPresent(Totals::close);
    totals = null;
    isLoadDue = false;
  }
}
