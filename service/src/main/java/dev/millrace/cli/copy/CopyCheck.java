package dev.millrace.cli.copy;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.scope.RecordedPrivateFields;
import dev.millrace.checkpoint.internal.scope.RestoredSource;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.HiddenFields;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.cli.common.PrivateOptions;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.Throttling;
import dev.millrace.internal.advice.Messages;
import dev.millrace.internal.log.Remark;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.OwnSource;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.views.ViewOpener;
import dev.millrace.wiring.Checks;
import dev.millrace.wiring.OwnerCheck;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides whether the command {@code millrace copy} may begin. It runs the checks of {@code
 * millrace check}, and stricter checks that protect the target's existing data. Moves no data.
 *
 * <p>A <em>copy</em> is a run of that command. In {@code CopyState}, {@code CollectionCopy} and
 * {@code CopySource}, however, the word means a snapshot.
 */
final class CopyCheck {
  /**
   * Codes of warnings that {@code copy} does not print. Each of them either repeats what the
   * command's summary or log reports, or matters only to a pipeline that runs permanently.
   */
  private static final Set<String> NOT_SHOWN =
      Set.of(
          "MR-SOURCE-NO-STREAM",
          "MR-HISTORY-LOST",
          RestoredSource.CODE,
          "MR-SOURCE-DIRECT",
          "MR-SOURCE-OPLOG-UNKNOWN");

  private static final List<Duration> PAUSES_IF_THROTTLED =
      List.of(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(3));

  /** The maximum number of collections from which {@code secretFields} reads more documents. */
  private static final int SAMPLED_COLLECTIONS = 5;

  /**
   * The maximum number of collections for which the check tries a write. Each trial creates a table
   * that the copy must then create again, which takes time. Problems with the other collections are
   * reported during the copy.
   */
  private static final int TRIED_COLLECTIONS = 25;

  private static final String POSITION_OF_OTHER_SOURCE = "MR-POSITION-FOREIGN";

  private final MillraceConfig config;
  private final PipelineConfig pipeline;
  private final Wiring wiring;
  private final List<Field> revealed;

  /**
   * The result of a check that allows the copy to begin.
   *
   * @param before the snapshot progress of earlier runs
   * @param hiddenBefore the private fields of the last run
   * @param collections the collections or views to copy
   * @param foreign the collections whose tables have rows of another writer
   * @param scans whether the pipeline reads all documents instead of following a change stream
   */
  record Passed(
      CopyState before,
      List<Field> hiddenBefore,
      Set<Namespace> collections,
      Set<Namespace> foreign,
      List<Remark> warnings,
      boolean scans) {}

  /**
   * @param revealed the private fields of the last run that the user gives up
   */
  CopyCheck(MillraceConfig config, List<Field> revealed) {
    this.revealed = revealed;
    this.config = config;
    this.pipeline = config.pipelines().getFirst();
    this.wiring = new Wiring(config);
  }

  /**
   * Runs the checks, and repeats them after a pause if a server throttles the requests.
   *
   * @throws CommandFailure if the copy must not begin
   */
  Passed run(boolean overwrite) {
    for (Duration pause : PAUSES_IF_THROTTLED) {
      try {
        return runOnce(overwrite);
      } catch (CommandFailure e) {
        pauseOrThrow(e, e.code(), pause);
      } catch (MillraceException e) {
        pauseOrThrow(e, e.failure().code(), pause);
      }
    }
    return runOnce(overwrite);
  }

  private static void pauseOrThrow(RuntimeException e, String code, Duration pause) {
    if (!Throttling.isCode(code)) {
      throw e;
    }
    try {
      Thread.sleep(pause);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw e;
    }
  }

  private Passed runOnce(boolean overwrite) {
    Checks checks = new Checks(config);
    Checks.SourceCheck source = checks.sourceOfCopy(pipeline, /* readsAll= */ overwrite);
    refuseErrors(
        source.findings().stream()
            .filter(it -> !overwrite || !it.code().equals(POSITION_OF_OTHER_SOURCE))
            // The pipeline's start refuses that, and stores the evidence for later runs.
            .filter(it -> !it.code().equals(RestoredSource.CODE))
            .toList());
    source.stored().ifPresent(this::refuseIfRunning);
    Optional<Checkpoint> checkpoint = source.stored().flatMap(Stored::checkpoint);
    checkpoint.ifPresent(this::refuseOtherDocuments);
    checkpoint.ifPresent(this::refuseDeletingKeptRows);
    CopyState before = checkpoint.map(Checkpoint::copy).orElse(CopyState.NONE);
    // Reuse the collections that the source check has found, unless it could not read the resume
    // position from the target (ofTarget is that error), or a user has added, removed or paused
    // collections during an earlier run (edits).
    Map<Namespace, UUID> uuids =
        source.ofTarget().isEmpty() && before.edits().equals(CopyState.Edits.NONE)
            ? source.sample().uuids()
            : collections();
    Set<Namespace> collections = uuids.keySet();
    // If reading the resume position from the target has failed too, add that error to the message,
    // so that the user learns of both at once.
    nothingToCopy(collections, overwrite ? before : CopyState.NONE)
        .ifPresent(reason -> {
          throw refusal(
              CopyCodes.NOTHING, reason + source.ofTarget().map(it -> "\n" + line(it)).orElse(""));
        });
    // Skip the check of the target only if an earlier copy's resume position was just read from it,
    // and there are no sample documents to try. The target is then known to be reachable, and the
    // pipeline checks the tables when it starts.
    if (!before.active()
        || !source.sample().documents().isEmpty()
        || pipeline.target().parts().positions().isEmpty()) {
      refuseErrors(
          checks.sink(pipeline, source.withFirst(TRIED_COLLECTIONS)).stream()
              .filter(it -> !overwrite || !it.code().equals(OwnerMessages.FOREIGN))
              .toList());
    }

    Map<Namespace, String> foreign =
        new OwnerCheck(wiring, pipeline).foreignData(uuids, checkpoint);
    Map<Namespace, String> owned =
        overwrite
            ? Map.of()
            : new OwnerCheck(wiring, pipeline).othersAmong(collections, checkpoint);
    owned.keySet().forEach(it -> foreign.putIfAbsent(it, "the table of " + it));
    if (!foreign.isEmpty() && !overwrite) {
      throw refusal(
          CopyCodes.OCCUPIED,
          "this copy would replace or DELETE data that it did not write, in %s.%s To keep the data, choose another target, other names with --set, or %s. To replace it, add --overwrite%s"
              .formatted(
                  String.join(", ", new TreeSet<>(foreign.values())),
                  owned.isEmpty()
                      ? ""
                      : " The owner is %s."
                          .formatted(String.join(" and ", new TreeSet<>(owned.values()))),
                  pipeline.source().views().isNone()
                      ? "--exclude these collections"
                      : "leave out these views",
                  pipeline.source().views().isNone()
                      ? ""
                      : ". If an earlier copy wrote it, add --pipeline with the name of that copy's pipeline"));
    }
    List<Finding> findings = new ArrayList<>(config.warnings());
    findings.addAll(source.findings());
    secretFields(source).ifPresent(findings::add);
    findings.addAll(FieldsWithoutColumns.warnings(pipeline, collections));
    return new Passed(
        before,
        checkpoint.map(RecordedPrivateFields::in).orElse(List.of()),
        collections,
        foreign.keySet(),
        Stream.of(
                // These findings explain how each view is kept current.
                source.ofViews().stream()
                    .filter(ViewOpener::describesWay)
                    .map(it -> Warning.from(it).line()),
                findings.stream()
                    .filter(
                        it -> it.level() == Finding.Level.WARNING && !NOT_SHOWN.contains(it.code()))
                    .map(it -> Warning.from(it).line()))
            .flatMap(lines -> lines)
            .toList(),
        findings.stream().anyMatch(it -> it.code().equals("MR-SCAN")));
  }

  /**
   * Returns a warning if sample documents have fields that look like secrets. It reads more samples
   * from collections whose names suggest user accounts.
   */
  private Optional<Finding> secretFields(Checks.SourceCheck source) {
    SecretFields secrets = new SecretFields(pipeline.source().privateFields().fields());
    source.sample().documents().forEach(it -> secrets.add(it.namespace(), it.document()));
    try (DeclaredTypes samples = wiring.schemaTypes(pipeline)) {
      source.sample().documents().stream()
          .map(Change.Read::namespace)
          .sorted()
          .filter(it -> SecretFields.ACCOUNTS.matcher(it.collection()).find())
          .limit(SAMPLED_COLLECTIONS)
          .forEach(name -> samples.sample(name).forEach(it -> secrets.add(name, it)));
    }
    return secrets.warning().map(text -> Finding.warning(CopyCodes.SECRETS, text));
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
    if (first.code().equals(POSITION_OF_OTHER_SOURCE)) {
      lines.add(
          "The target has a copy from another MongoDB. If MongoDB has lost its data, that may be the last copy, so restore MongoDB first. Otherwise choose another target or schema; other table names are not enough. To replace that copy, add --overwrite. That DELETES its rows, also in the tables of collections that this MongoDB lacks.");
    }
    if (first.code().equals("MR-POSITION-FUTURE")) {
      lines.add(
          "If MongoDB was restored from a backup, correct its clock, or wait until it has reached that time. Then run the same command again.");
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
          "another process already runs pipeline %s into this target (see %s): wait for its end, or stop it. To copy other collections or views beside it, add --pipeline with a new name"
              .formatted(pipeline.name(), stored.owner().orElseThrow().address()));
    }
  }

  /**
   * Refuses to continue a pipeline that had another database or other rules for documents. For
   * example, a copy without its masking rules would replace masked values with the real ones. Only
   * hiding more is allowed, and {@code --overwrite} does not change that: users add it for repairs.
   */
  private void refuseOtherDocuments(Checkpoint stored) {
    if (wiring.hasDocumentSettingsOf(pipeline, stored)) {
      return;
    }
    HiddenFields hidden = new HiddenFields(wiring, pipeline, stored, revealed);
    if (!hidden.fitOptions()) {
      throw refusal(
          CopyCodes.OCCUPIED,
          "pipeline %s has filled this target from another database, or with a filter, a projection or private fields. %s, or add --pipeline with a new name"
              .formatted(pipeline.name(), Messages.CONTINUE_OTHER_PIPELINE.text()));
    }
    if (hidden.areShown()) {
      throw refusal(
          CopyCodes.OCCUPIED,
          "this copy would show private fields that pipeline %s hides in this target. %s\nTo give up one of them on purpose, such as a misspelt one, name it once in --reveal."
              .formatted(pipeline.name(), hidden.remedy()));
    }
    if (hidden.haveOtherKey()) {
      throw refusal(
          CopyCodes.OCCUPIED,
          "this copy would change all hashes in the target, because pipeline %s last ran with another key. Set %s to that key. To change the key on purpose, name the fields of --hash once in --reveal too."
              .formatted(pipeline.name(), PrivateOptions.KEY_VARIABLE));
    }
  }

  /**
   * Refuses to continue a pipeline that deliberately kept the rows of deleted documents or dropped
   * collections, because this copy would delete them. {@code keptBy} names the settings that kept
   * those rows.
   */
  private void refuseDeletingKeptRows(Checkpoint stored) {
    if (!pipeline.keptRows().names().containsAll(stored.copy().keptBy()) || omitsRemovals(stored)) {
      throw refusal(
          CopyCodes.OCCUPIED,
          "this copy would DELETE rows that pipeline %s keeps in this target, with `source.operations` or `on_drop: keep`. %s, or choose another target"
              .formatted(pipeline.name(), Messages.CONTINUE_OTHER_PIPELINE.text()));
    }
  }

  /**
   * Whether a checkpoint's scope shows that the pipeline ignored deletes or drops. Older
   * checkpoints record this nowhere else.
   */
  private static boolean omitsRemovals(Checkpoint stored) {
    return new KeptRows(StoredScope.of(stored).operations(), false).any();
  }

  /**
   * The collections that the arguments select, as if no user had added or removed collections
   * during an earlier run.
   */
  private Map<Namespace, UUID> collections() {
    return OwnSource.uuidsIn(wiring.list(pipeline, CopyState.Edits.NONE));
  }

  /**
   * See {@link NothingToCopy}.
   *
   * @param overwritten with {@code --overwrite}, the snapshot progress of the earlier copy. Its
   *     collections count as found even if they no longer exist, because the user wants their rows
   *     removed
   */
  private Optional<String> nothingToCopy(Set<Namespace> existing, CopyState overwritten) {
    Set<Namespace> found = new TreeSet<>(existing);
    found.addAll(overwritten.collections().keySet());
    return NothingToCopy.reason(pipeline.source(), found);
  }

  private static String line(Finding finding) {
    return finding.code() + ": " + finding.message();
  }

  static CommandFailure refusal(String code, String message) {
    return new CommandFailure(ExitCode.FAILED, code, message + "\nNothing was copied.");
  }
}
