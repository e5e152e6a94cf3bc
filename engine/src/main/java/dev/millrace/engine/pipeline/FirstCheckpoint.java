package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.scope.RestoredSource;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.SettingChanges;
import dev.millrace.engine.pipeline.StartFacts.History;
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
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.internal.exact.DocumentTimes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last phase of a {@link PipelineStart}. It gathers the facts for the {@link StartDecision},
 * and saves the decision before any row is written.
 *
 * @param checkpoint the target has everything up to it, and its new snapshots are pending
 * @param documentTimes see {@link PipelineStart}
 */
record FirstCheckpoint(Checkpoint checkpoint, Optional<DocumentTimes> documentTimes) {
  /** All lines of a start have one logger. */
  private static final Logger LOG = LoggerFactory.getLogger(PipelineStart.class);

  static FirstCheckpoint decideAndSave(
      PipelinePlan plan,
      FencedTarget target,
      OpenedSource source,
      StartOwners.Settlement settled,
      MetricsRecorder metrics) {
    History history = source.history();
    SettingChanges settings = settingChanges(plan, history);
    CopyState snapshots = decide(plan, target, source, settled, settings);
    CopySource reader = source.reader();
    if (reader != null && history.hasOtherScope()) {
      // A changed filter can exclude documents that the target already has. The new snapshot
      // must remove their rows, but it removes only rows with a cluster time before its own
      // start. On an idle server the cluster time stands still, so such rows could stay. Calling
      // now() advances the cluster time.
      reader.now();
    }
    Checkpoint start = checkpoint(history, target.term(), source.stream(), snapshots, settings);
    if (!history.isLost() && target.stored().filter(RestoredSource::isNotedIn).isPresent()) {
      start = RestoredSource.notedIn(start);
    }
    start = StartRenames.find(plan.holds(), source, settled.ownership()).notedIn(start);
    Optional<DocumentTimes> documentTimes =
        source.stream().parts().documentTimes().filter(any -> ExactStart.suits(target.sink()));
    if (documentTimes.isPresent()) {
      // A document that was looked up can be newer than its event. The target is "exact", which
      // means in a state that the source really had, only when the stream has caught up with the
      // newest such document. The checkpoint tracks this, and the target shows it to its readers.
      start = start.withExactness(ExactStart.begin(documentTimes.get(), history));
    }
    save(start, target.stored(), target.store(), metrics);
    return new FirstCheckpoint(start, documentTimes);
  }

  /** Returns the snapshot progress to start with, or throws if the pipeline must not start. */
  private static CopyState decide(
      PipelinePlan plan,
      FencedTarget target,
      OpenedSource source,
      StartOwners.Settlement settled,
      SettingChanges settings) {
    Set<Namespace> outdated = new HashSet<>(settings.needSnapshot());
    outdated.removeIf(settled::inheritsKeptRows);
    CopySource reader = source.reader();
    StartFacts facts =
        reader == null
            ? StartSurvey.withoutSnapshots(source.history())
            : new StartSurvey(source.history(), settled.progress(), target.sink(), reader)
                .gather(settled.overwrite(), outdated);

    StartDecision decision = StartDecision.of(facts, plan.copy().historyLost());
    if (decision instanceof StartDecision.Stop && source.history().isRestored()) {
      target
          .stored()
          .filter(it -> !RestoredSource.isNotedIn(it))
          .ifPresent(it -> target.store().save(RestoredSource.notedIn(it.in(target.term()))));
    }
    CopyState decided = applyDecision(plan, decision, settings);
    CopyState marked = ChangedFilters.mark(decided, facts, plan.settings(), target.sink(), reader);
    return target.times().map(it -> StartTimes.storeIn(marked, it, facts)).orElse(marked);
  }

  private static SettingChanges settingChanges(PipelinePlan plan, History history) {
    List<LastingSetting> all = new ArrayList<>(plan.settings());
    all.addAll(history.privateFields().toSettings());
    return new SettingChanges(history.stored(), all);
  }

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

  private static Checkpoint checkpoint(
      History history, Term term, Source source, CopyState snapshots, SettingChanges settings) {
    return new Checkpoint(
        history.opened(),
        term,
        history.deployment(),
        history.scope(),
        history.stored().map(Checkpoint::mark).orElse(""),
        snapshots,
        settings.toStore(),
        landmark(source, history.stored().filter(any -> history.continues()), snapshots.active()),
        null);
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
        .parts()
        .restoreCheck()
        .map(it -> it.landmark(searchFrom))
        .map(it -> previous == null ? it : previous.orLater(it))
        .orElse(previous);
  }
}
