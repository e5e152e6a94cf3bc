package dev.millrace.cli.copy;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.config.CollectionNames;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.DocumentFingerprints;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.table.TableView;
import dev.millrace.wiring.Checks;
import dev.millrace.wiring.Wiring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Runs the checks of {@code millrace check}, and the stricter ones of {@code copy}. Moves no data.
 */
final class CopyCheck {
  /**
   * Codes of warnings that {@code copy} does not print. Its summary or log reports the same, or
   * they matter only to a permanent service.
   */
  private static final Set<String> NOT_SHOWN =
      Set.of(
          "MR-SOURCE-NO-STREAM", "MR-HISTORY-LOST", "MR-SOURCE-DIRECT", "MR-SOURCE-OPLOG-UNKNOWN");

  private final MillraceConfig config;
  private final PipelineConfig pipeline;
  private final Wiring wiring;

  /**
   * @param before the snapshot progress of earlier runs
   * @param needSnapshot the collections whose tables have rows of another writer, or were emptied
   */
  record Passed(CopyState before, Set<Namespace> needSnapshot, List<String> warnings) {}

  CopyCheck(MillraceConfig config) {
    this.config = config;
    this.pipeline = config.pipelines().getFirst();
    this.wiring = new Wiring(config);
  }

  /**
   * @throws CommandFailure if the copy must not begin
   */
  Passed run(boolean overwrite) {
    Checks checks = new Checks(config);
    Checks.SourceCheck source = checks.source(pipeline);
    refuseErrors(source.findings());
    source.stored().ifPresent(this::refuseIfRunning);
    Optional<Checkpoint> checkpoint = source.stored().flatMap(Stored::checkpoint);
    checkpoint.ifPresent(this::refuseOtherDocuments);
    checkpoint.ifPresent(this::refuseDeletingKeptRows);
    Map<Namespace, Entry.Copyable> collections = collections();
    refuseErrors(checks.sink(pipeline, source));

    CopyState before = checkpoint.map(Checkpoint::copy).orElse(CopyState.NONE);
    Map<Namespace, String> foreign =
        pipeline.target().foreignRows(pipeline.name(), collections.keySet(), recordedIn(before));
    if (!foreign.isEmpty() && !overwrite) {
      throw refusal(
          CopyCodes.OCCUPIED,
          "this copy would replace or DELETE data that it did not write, in %s. To keep the data, choose another target, other names with --set, or --exclude these collections. To replace it, add --overwrite"
              .formatted(String.join(", ", new TreeSet<>(foreign.values()))));
    }
    Set<Namespace> needSnapshot = new TreeSet<>(foreign.keySet());
    needSnapshot.addAll(emptied(collections, before));
    List<Finding> findings = new ArrayList<>(config.warnings());
    findings.addAll(source.findings());
    return new Passed(
        before,
        needSnapshot,
        findings.stream()
            .filter(it -> it.level() == Finding.Level.WARNING && !NOT_SHOWN.contains(it.code()))
            .map(CopyCheck::line)
            .toList());
  }

  /**
   * Finds copied collections whose tables are now empty, as after TRUNCATE. Streaming alone would
   * not restore their rows.
   */
  private List<Namespace> emptied(Map<Namespace, Entry.Copyable> collections, CopyState before) {
    List<Namespace> filled = new ArrayList<>();
    collections.forEach((name, entry) -> {
      CollectionCopy earlier = before.collections().get(name);
      if (entry.rows() != 0 && earlier != null && earlier.status() == CollectionCopy.Status.DONE) {
        filled.add(name);
      }
    });
    // Skip targets that commit files, such as Iceberg: counting rows would read all their files.
    if (filled.isEmpty()
        || !pipeline.target().canBeAudited()
        || !pipeline.target().commitDelay().isZero()) {
      return List.of();
    }
    try (TableView tables = pipeline.target().tables(pipeline.name()).orElseThrow()) {
      return filled.stream().filter(it -> tables.count(it, 1).orElse(1) == 0).toList();
    }
  }

  private static Set<Namespace> recordedIn(CopyState state) {
    return state.collections().entrySet().stream()
        .filter(it ->
            !it.getValue().isFound()
                && it.getValue().status() != CollectionCopy.Status.NOT_COPYABLE)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private void refuseErrors(List<Finding> findings) {
    List<Finding> errors =
        findings.stream().filter(it -> it.level() == Finding.Level.FAULT).toList();
    if (errors.isEmpty()) {
      return;
    }
    Finding first = errors.getFirst();
    List<String> lines = new ArrayList<>(List.of(first.message()));
    errors.stream().skip(1).map(CopyCheck::line).forEach(lines::add);
    if (first.code().equals("MR-POSITION-FOREIGN")) {
      lines.add(
          "The target has a copy from another MongoDB. Choose another target. To replace that copy, add --pipeline with a new name, and --overwrite.");
    }
    if (lines.stream().anyMatch(it -> it.contains("`sink."))) {
      lines.add("In this command, write a setting `sink.KEY` as --set KEY=VALUE.");
    }
    throw refusal(first.code(), String.join("\n", lines));
  }

  private void refuseIfRunning(Stored stored) {
    if (new PipelineOwners(config.http()).isActive(stored, pipeline.name())) {
      throw new CommandFailure(
          ExitCode.RUNNING,
          "MR-RUNNING",
          "another process already runs pipeline %s into this target (see %s): wait for its end, or stop it"
              .formatted(pipeline.name(), stored.owner().orElseThrow().address()));
    }
  }

  /**
   * Refuses to continue a pipeline that had another database or other rules for documents. For
   * example, a copy without its masking rules would replace masked values with the real ones.
   */
  private void refuseOtherDocuments(Checkpoint stored) {
    if (!stored.scope().isEmpty()
        && !DocumentFingerprints.describeSameDocuments(
            stored.scope(), wiring.scope(pipeline, CopyState.Edits.NONE))) {
      throw refusal(
          CopyCodes.OCCUPIED,
          "pipeline %s has filled this target from another database, or with a filter, a projection or private fields. Continue it with `millrace run` and its file, or add --pipeline with a new name"
              .formatted(pipeline.name()));
    }
  }

  private void refuseDeletingKeptRows(Checkpoint stored) {
    if (!pipeline.keptRows().names().containsAll(stored.copy().keptBy())
        || omitsRemovals(stored.scope())) {
      throw refusal(
          CopyCodes.OCCUPIED,
          "this copy would DELETE rows that pipeline %s keeps in this target, with `source.operations` or `on_drop: keep`. Continue it with `millrace run` and its file, or choose another target"
              .formatted(pipeline.name()));
    }
  }

  /**
   * Whether a checkpoint's scope shows that the pipeline ignored deletes or drops. Older
   * checkpoints record this nowhere else. The scope ends with the list of replicated operations,
   * unless all are replicated.
   */
  private static boolean omitsRemovals(String scope) {
    List<String> parts = List.of(scope.split("/", -1));
    List<String> words = List.of(parts.getLast().split(",", -1));
    Set<Operation> operations =
        words.stream().map(Operation::named).flatMap(Optional::stream).collect(Collectors.toSet());
    return parts.size() > 2
        && operations.size() == words.size()
        && new KeptRows(operations, false).any();
  }

  /** Lists the collections to copy. Unlike {@code run}, a copy does not wait for missing ones. */
  private Map<Namespace, Entry.Copyable> collections() {
    Map<Namespace, Entry.Copyable> found = new TreeMap<>();
    try (CopySource source = wiring.source(pipeline).copying(CopyState.Edits.NONE)) {
      source
          .list(source.now())
          .collections()
          .forEach((name, entry) -> {
            if (entry instanceof Entry.Copyable copyable) {
              found.put(name, copyable);
            }
          });
    }
    Optional<String> database = pipeline.source().database();
    for (String wanted : pipeline.source().collections()) {
      List<String> spellings = CollectionNames.withAndWithoutDatabase(List.of(wanted), database);
      if (found.keySet().stream()
          .noneMatch(it -> NamePattern.matchesAny(spellings, it.collection()))) {
        throw refusal(
            CopyCodes.NOTHING,
            "database %s has no collection to copy that matches %s: correct --collections"
                .formatted(database.orElseThrow(), wanted));
      }
    }
    if (found.isEmpty()) {
      throw refusal(
          CopyCodes.NOTHING,
          "database %s does not exist, or has only views, time series and excluded collections: correct its name or --exclude"
              .formatted(database.orElseThrow()));
    }
    return found;
  }

  private static String line(Finding finding) {
    return finding.code() + ": " + finding.message();
  }

  private static CommandFailure refusal(String code, String message) {
    return new CommandFailure(ExitCode.FAILED, code, message + "\nNothing was copied.");
  }
}
