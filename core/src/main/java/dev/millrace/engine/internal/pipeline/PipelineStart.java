package dev.millrace.engine.internal.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.engine.CopyPlan.Overwrite;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.SettingChanges;
import dev.millrace.engine.internal.pipeline.StartFacts.History;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.PrivateFingerprints;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Landmark;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.internal.ExclusiveSink;
import dev.millrace.owner.internal.Ownership;
import dev.millrace.owner.internal.PipelineIdentity;
import dev.millrace.owner.internal.SeizingSink;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.sink.internal.sweep.SecondOpinion;
import dev.millrace.sink.internal.sweep.SweepingSink;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener.Connecting;
import dev.millrace.source.StartFrom;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.source.internal.exact.TimedSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections and the first checkpoint of one start of a pipeline.
 *
 * <p>A former leader must not write at the same time as this one. So a start has this order:
 * acquire the term, fence the target and read its checkpoint, save the start position, and only
 * then deliver.
 *
 * @param lead this instance's leadership, which is checked before each batch is sent
 * @param copySource reads the documents for snapshots; null if the pipeline takes no snapshots
 * @param start the target has everything up to this checkpoint
 * @param documentTimes controls the past cluster times as of which the source looks up the
 *     documents of update events; empty if the source or the target does not support such lookups
 * @param ownership empty if the target records no owners of tables
 */
public record PipelineStart(
    Lead lead,
    Term term,
    CheckpointStore store,
    Sink sink,
    Source source,
    @Nullable CopySource copySource,
    Checkpoint start,
    Optional<DocumentTimes> documentTimes,
    Optional<Ownership> ownership) {
  private static final Logger LOG = LoggerFactory.getLogger(PipelineStart.class);

  /**
   * Opens the connections, inspects source and target, applies the {@link StartDecision} on which
   * snapshots to take, and saves the first checkpoint.
   *
   * @param resources receives each connection, so that the caller can close it after an error
   */
  static PipelineStart open(
      PipelinePlan plan,
      LeadershipTerm leadershipTerm,
      MetricsRecorder metrics,
      Beginning beginning,
      ResourceStack resources) {
    // Connect to the source early. This is safe before fencing, because it reads no change.
    try (Connecting connecting = plan.source().connect()) {
      CheckpointStore store = resources.keep(plan.store().get());
      Sink sink = resources.keep(openSink(plan, leadershipTerm, store));
      if (sink instanceof SweepingSink sweeping) {
        // Before a sweep deletes rows, SecondOpinion checks in the source that a sample of their
        // documents no longer exists.
        sweeping.checkSweepsWith(resources.keep(new SecondOpinion(plan.source()::copying)));
      }

      Overwrite overwrite = leadershipTerm.hasStarted ? null : plan.copy().overwrite();
      if (sink instanceof ExclusiveSink exclusive) {
        exclusive.identify(
            new PipelineIdentity(plan.source(), plan.operations(), overwrite != null));
        if (overwrite == null) {
          leadershipTerm.refuseOtherPipeline(exclusive, store);
        }
      }
      Begun begun =
          leadershipTerm.acquireAndFence(
              store,
              sink,
              beginning != Beginning.STORED,
              () -> StartOwners.refuseNamesakeBeforeFence(plan, sink));
      Optional<Checkpoint> stored = begun.checkpoint();
      // Record the position now, so that the status shows it even if the source cannot be opened.
      stored.ifPresent(checkpoint -> metrics.resumesFrom(checkpoint.position()));
      // Find out up to which time each table has all changes. A suspended table is complete at most
      // up to its bookmark.
      Optional<Freshness> times =
          stored.map(it -> Freshness.of(it, sink.suspended().keySet(), sink.bookmarks()));
      times.ifPresent(metrics::tablesReached);

      CopyState progress = progress(plan, stored, sink);

      Source source =
          resources.keep(
              beginning == Beginning.STORED
                  ? resume(connecting, stored, plan.startFrom(), progress, overwrite != null)
                  : connecting.open(Optional.empty(), new StartFrom.Now(), progress.edits()));
      CopySource reader =
          progress.active() ? resources.keep(plan.source().copying(progress.edits())) : null;
      History history = history(stored, beginning, source);
      Optional<StartOwners> owners =
          StartOwners.register(
              plan,
              leadershipTerm.run(),
              sink,
              source,
              stored,
              progress.edits(),
              overwrite != null);
      if (owners.isPresent()) {
        progress = owners.get().withoutForeignTables(progress);
        overwrite = overwrite == null ? null : owners.get().including(overwrite);
      }
      if (overwrite != null && reader != null && sink instanceof SeizingSink seizing) {
        StartOwners.Seizure seizure =
            StartOwners.seizeRows(
                seizing, StartOwners.keepsRows(plan, sink), reader, progress, overwrite);
        progress = seizure.progress();
        overwrite = seizure.request();
      }
      SettingChanges settings = settingChanges(plan, history);
      Set<Namespace> outdated = new HashSet<>(settings.needSnapshot());
      owners.ifPresent(it -> outdated.removeIf(it::inheritsKeptRows));
      StartFacts facts =
          reader == null
              ? StartSurvey.withoutSnapshots(history)
              : new StartSurvey(history, progress, sink, reader).gather(overwrite, outdated);

      CopyState decided =
          ChangedFilters.mark(
              applyDecision(plan, StartDecision.of(facts), settings),
              facts,
              plan.settings(),
              sink,
              reader);
      CopyState snapshots = times.map(it -> StartTimes.storeIn(decided, it, facts)).orElse(decided);
      if (reader != null && history.hasOtherScope()) {
        // A changed filter can exclude documents that the target already has. The new snapshot
        // must remove their rows, but it removes only rows with a cluster time before its own
        // start. On an idle server the cluster time stands still, so such rows could stay. Calling
        // now() advances the cluster time.
        reader.now();
      }
      Checkpoint start = firstCheckpoint(history, begun.term(), source, snapshots, settings);
      Optional<DocumentTimes> documentTimes =
          TimedSource.timesOf(source).filter(any -> ExactStart.suits(sink));
      if (documentTimes.isPresent()) {
        // A document that was looked up can be newer than its event. The target is "exact", which
        // means in a state that the source really had, only when the stream has caught up with the
        // newest such document. The checkpoint tracks this, and the target shows it to its readers.
        start = start.withExactness(ExactStart.begin(documentTimes.get(), history));
      }
      save(start, stored, store, metrics);
      Optional<Ownership> ownership = owners.map(it -> it.complete(snapshots));
      leadershipTerm.hasStarted = true;
      logStart(plan, history, begun.term());
      return new PipelineStart(
          leadershipTerm.lead(),
          begun.term(),
          store,
          sink,
          source,
          reader,
          start,
          documentTimes,
          ownership);
    }
  }

  private static History history(Optional<Checkpoint> stored, Beginning beginning, Source source) {
    return new History(
        stored,
        beginning,
        source.opened(),
        source.deployment(),
        source.scope(),
        PrivateFingerprints.of(source),
        source.skipsChanges());
  }

  private static SettingChanges settingChanges(PipelinePlan plan, History history) {
    List<LastingSetting> all = new ArrayList<>(plan.settings());
    all.addAll(history.privateFields().toSettings());
    return new SettingChanges(history.stored(), all);
  }

  /** Returns the snapshot progress to start with, or throws if the pipeline must not start. */
  private static CopyState applyDecision(
      PipelinePlan plan, StartDecision decision, SettingChanges settings) {
    return switch (decision) {
      case StartDecision.Stop(Failure.Fatal reason) -> throw new MillraceException(reason, null);
      case StartDecision.Wait(Failure.Transient reason) ->
          throw new MillraceException(reason, null);
      case StartDecision.Begin(CopyState snapshots, List<Finding> notices) -> {
        notices.forEach(it -> log(plan, it));
        settings.warnings().forEach(it -> log(plan, it));
        yield snapshots;
      }
    };
  }

  private static void log(PipelinePlan plan, Finding notice) {
    if (notice.level() == Finding.Level.OK) {
      LOG.info("pipeline {}: {}", plan.name(), notice.message());
    } else {
      Warning.from(notice).in("pipeline " + plan.name()).log(PipelineStart.class);
    }
  }

  private static Checkpoint firstCheckpoint(
      History history, Term term, Source source, CopyState snapshots, SettingChanges settings) {
    return new Checkpoint(
        history.opened(),
        term,
        history.deployment(),
        history.scope(),
        history.stored().map(Checkpoint::mark).orElse(""),
        snapshots,
        settings.toStore(),
        landmark(source, history.stored().filter(any -> history.continues()), snapshots.active()));
  }

  private static void save(
      Checkpoint start,
      Optional<Checkpoint> stored,
      CheckpointStore store,
      MetricsRecorder metrics) {
    metrics.resumesFrom(start.position());
    if (!stored.equals(Optional.of(start))) {
      // After a crash before the first batch, the next start must resume from here.
      store.save(start);
      metrics.saved(start.position());
    }
  }

  private static void logStart(PipelinePlan plan, History history, Term term) {
    String reason = history.stored().isPresent() ? "stored position" : "first start";
    LOG.info(
        "pipeline {}: term {}, starting from position {} ({})",
        plan.name(),
        term,
        history.opened(),
        history.isLost() ? "changes were lost, new snapshot of all collections" : reason);
  }

  /**
   * Opens the change stream at the stored position or, without one, at {@code startFrom}. A
   * position of another MongoDB deployment normally stops the pipeline. With {@code --overwrite} it
   * is reported as a lost position instead, so that the pipeline can restart with new snapshots.
   */
  private static Source resume(
      Connecting connecting,
      Optional<Checkpoint> stored,
      StartFrom startFrom,
      CopyState copy,
      boolean overwrites) {
    try {
      return connecting.open(stored, startFrom, copy.edits());
    } catch (MillraceException e) {
      if (overwrites && e.failure().code().equals(ReplacedSource.CODE)) {
        throw new MillraceException(
            new Failure.PositionLost(e.failure().code(), e.failure().message()), e);
      }
      throw e;
    }
  }

  /**
   * Returns the landmark for the first checkpoint. The stored one is not enough if the pipeline
   * takes snapshots: snapshots and lookups can see writes whose events are not delivered yet, or
   * that have no event. So this asks the source for a newer one. Afterwards, each later event that
   * is delivered becomes the landmark.
   */
  private static @Nullable Landmark landmark(
      Source source, Optional<Checkpoint> stored, boolean takesSnapshots) {
    Landmark previous = stored.map(Checkpoint::landmark).orElse(null);
    if (!takesSnapshots) {
      return previous;
    }
    // The source need not search the writes before this cluster time.
    long searchFrom =
        stored
            .filter(it -> previous != null && it.scope().equals(source.scope()))
            .map(it -> it.position().clusterTime())
            .orElse(ClusterTime.NONE);
    return source
        .landmark(searchFrom)
        .map(it -> previous == null ? it : previous.orLater(it))
        .orElse(previous);
  }

  private static Sink openSink(
      PipelinePlan plan, LeadershipTerm leadershipTerm, CheckpointStore store) {
    try {
      return plan.sink().get();
    } catch (MillraceException e) {
      leadershipTerm.lookForStoredPosition(store, e);
      throw e;
    }
  }

  /** The database and the collections of the source, for messages. */
  String followed() {
    return new StoredScope(source.scope()).selection();
  }

  /** Whether a filter excludes some documents of this collection from snapshots. */
  boolean filters(Namespace collection) {
    return copySource != null && copySource.filters(collection);
  }

  /**
   * Returns the stored snapshot progress; {@code NONE} if snapshots are off. If the stored
   * checkpoint has no progress, the first snapshot begins with this start. The result also records
   * which settings keep the rows of deleted documents ({@code KeptRows}).
   */
  private static CopyState progress(PipelinePlan plan, Optional<Checkpoint> stored, Sink sink) {
    if (!plan.copy().isOn()) {
      return CopyState.NONE;
    }
    return stored
        .map(Checkpoint::copy)
        .filter(CopyState::active)
        .orElseGet(() -> CopyState.over(sink.collections()))
        .keeping(new KeptRows(plan.operations(), sink.keepsDropped()).names());
  }
}
