package dev.millrace.cli.copy;

import static dev.millrace.targets.TargetTraits.Flag.SHOWS_COLUMN_GAPS;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.NoDeadLetters;
import dev.millrace.deadletters.admin.DeadLetterReplay;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.SettingChanges;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.FollowedDefinitions;
import dev.millrace.table.TableView;
import dev.millrace.wiring.Wiring;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Performs {@code millrace copy} on a started pipeline, until the target has all data that the
 * source had at the start.
 */
final class CopySteps {
  private final Wiring wiring;
  private final PipelineConfig config;
  private final Supervisor pipeline;

  /** Waits for the pipeline and shows its progress. {@code ask} waits for a request's result. */
  private final CopyWatch watch;

  CopySteps(MillraceConfig config, Supervisor pipeline, CopyWatch watch) {
    this.wiring = new Wiring(config);
    this.config = config.pipelines().getFirst();
    this.pipeline = pipeline;
    this.watch = watch;
  }

  /**
   * Waits for the pending changes and the snapshots, retries the dead letters, and waits for the
   * columns that the target has yet to add or to retype.
   *
   * @param began a time before the pipeline's start
   */
  CopySummary run(
      CopyCheck.Passed checked, boolean overwrite, Instant began, Consumer<String> warn) {
    watch.ask(pipeline::catchUp);
    // Warn if a setting has changed that applies to existing rows only after a new snapshot (a
    // "lasting" setting). The former values are in the checkpoint. This check cannot run before
    // the pipeline has started: some targets, such as NATS, keep the checkpoint in their messages,
    // where only a starting pipeline reads it.
    if (!overwrite
        && !new SettingChanges(storedCheckpoint(), config.lastingSettings())
            .needSnapshot()
            .isEmpty()) {
      warn.accept(
          SettingChanges.CODE
              + ": an earlier copy had other settings. To take the new snapshot with this command, add --overwrite");
    }
    CopyView progress = watch.awaitSnapshots();
    Set<Namespace> withDeadLetters = withDeadLetters();
    Map<Namespace, CopySummary.Rejected> rejected = new HashMap<>();
    if (!withDeadLetters.isEmpty()) {
      for (CopyView.Collection each : progress.collections()) {
        if (each.status() == CollectionCopy.Status.DONE
            && withDeadLetters.contains(each.namespace())) {
          replay(each.namespace(), rejected);
        }
      }
      progress = watch.awaitSnapshots();
    }
    FollowedDefinitions.Report definitions = watch.awaitDefinitions();
    watch.awaitColumnTypes();
    CopiedTypes types = CopiedTypes.since(began, pipeline.typeNotices());
    return new CopySummary(
        config,
        progress,
        checked.before(),
        storedProgress(),
        pipeline.metrics().collections(),
        rejected,
        columnGaps(progress),
        types,
        definitions);
  }

  /** Finds the values that the target's typed columns lack, although their rows were copied. */
  private ColumnGaps columnGaps(CopyView progress) {
    if (!config.target().traits().has(SHOWS_COLUMN_GAPS)) {
      return new ColumnGaps(pipeline.missingValues(), Map.of());
    }
    Set<Namespace> complete =
        progress.collections().stream()
            .filter(it -> it.status() == CollectionCopy.Status.DONE && !it.suspended())
            .map(CopyView.Collection::namespace)
            .collect(Collectors.toSet());
    try (TableView tables = wiring.tables(config)) {
      return ColumnGaps.read(tables, complete, pipeline.missingValues());
    }
  }

  private Set<Namespace> withDeadLetters() {
    try (DeadLetterStore store =
        config
            .target()
            .parts()
            .deadLetters()
            .map(it -> it.open(config.name()))
            .orElseGet(NoDeadLetters::new)) {
      return store.countByCollection().keySet();
    }
  }

  /**
   * Retries the dead letters of a collection page by page, by making the pipeline read their
   * documents again ({@code Renew}). A retry can succeed because the user may have fixed the cause
   * of the rejection since the last run, or a conflicting row may have changed.
   *
   * @param remaining receives the count of the documents that are still rejected, with an example
   */
  private void replay(Namespace collection, Map<Namespace, CopySummary.Rejected> remaining) {
    DeadLetterReplay replay =
        new DeadLetterReplay(
            () -> wiring.letters(config),
            (name, ids) -> pipeline.request(new CopyRequest.Renew(name, ids)),
            Thread::startVirtualThread);
    DeadLetterFilter filter = new DeadLetterFilter(Set.of(collection), Optional.empty());
    Optional<DeadLetterId> next = Optional.empty();
    do {
      Optional<DeadLetterId> after = next;
      DeadLetterReplay.Outcome outcome =
          watch.ask(() -> replay.portion(filter, after, DeadLetterStore.PAGE));
      for (DeadLetter deadLetter : outcome.remaining()) {
        remaining.merge(
            collection, new CopySummary.Rejected(1, deadLetter), CopySummary.Rejected::plus);
      }
      next = outcome.next();
    } while (next.isPresent());
  }

  private CopyState storedProgress() {
    return storedCheckpoint().map(Checkpoint::copy).orElse(CopyState.NONE);
  }

  private Optional<Checkpoint> storedCheckpoint() {
    try (CheckpointStore store = wiring.store(config)) {
      return store.read().flatMap(CheckpointStore.Stored::checkpoint);
    }
  }
}
