package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.scope.RecordedPrivateFields;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.NamePattern;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.wiring.Wiring;
import java.util.List;
import java.util.Optional;

/**
 * The private fields of a pipeline's last start, compared with those of a command that has {@code
 * SOURCE TARGET}. It compares rules and not tables, so it also protects collections that are new.
 */
public final class HiddenFields {
  /** A hash shows which values are equal, and a mask shows which documents have the field. */
  private static final List<Treatment> WEAKEST_FIRST =
      List.of(Treatment.HASH, Treatment.MASK, Treatment.EXCLUDE);

  private final Wiring wiring;
  private final PipelineConfig pipeline;
  private final Checkpoint stored;
  private final List<Field> before;

  /** The rules of the last start that the user has not given up. */
  private final List<Field> required;

  public HiddenFields(Wiring wiring, PipelineConfig pipeline, Checkpoint stored) {
    this(wiring, pipeline, stored, List.of());
  }

  /**
   * @param revealed the fields of {@code --reveal}, whatever their treatment
   */
  public HiddenFields(
      Wiring wiring, PipelineConfig pipeline, Checkpoint stored, List<Field> revealed) {
    this.wiring = wiring;
    this.pipeline = pipeline;
    this.stored = stored;
    this.before = RecordedPrivateFields.in(stored);
    this.required =
        before.stream()
            .filter(rule ->
                revealed.stream()
                    .noneMatch(
                        it -> it.includes(rule) || it.includes(withDatabase(rule, pipeline))))
            .toList();
  }

  private static Field withDatabase(Field rule, PipelineConfig pipeline) {
    String name = pipeline.source().database().map(it -> it + ".").orElse("") + rule.collections();
    return new Field(name, rule.path(), rule.treatment());
  }

  /** Reads the checkpoint of the configuration's first pipeline; empty if that never ran. */
  public static Optional<HiddenFields> of(MillraceConfig config) {
    Wiring wiring = new Wiring(config);
    PipelineConfig pipeline = config.pipelines().getFirst();
    try (CheckpointStore store = wiring.store(pipeline)) {
      return store
          .read()
          .flatMap(Stored::checkpoint)
          .map(it -> new HiddenFields(wiring, pipeline, it));
    }
  }

  /**
   * Whether options can continue the pipeline: it had this database, no filter and no projection,
   * and its checkpoint records all its private fields.
   */
  public boolean fitOptions() {
    return StoredScope.hasOnlyPrivateRules(stored)
        && (!before.isEmpty() || StoredScope.of(stored).rules().others().isEmpty())
        && StoredScope.of(stored)
            .hasDatabaseOf(new StoredScope(wiring.scope(pipeline, CopyState.Edits.NONE)));
  }

  /** Whether the command would show something that the last start has hidden. */
  public boolean areShown() {
    return !required.stream().allMatch(this::isStillHidden);
  }

  private boolean isStillHidden(Field earlier) {
    return pipeline.source().privateFields().fields().stream()
        .filter(it -> it.includes(earlier))
        .anyMatch(it ->
            WEAKEST_FIRST.indexOf(it.treatment()) >= WEAKEST_FIRST.indexOf(earlier.treatment()));
  }

  /** Whether both have hashes, but with different keys. Requires {@link #fitOptions}. */
  public boolean haveOtherKey() {
    String key = pipeline.source().privateFields().hashKey();
    return hadKey()
        && !key.isEmpty()
        && !wiring
            .fingerprintOf(pipeline, new PrivateFields(before, key))
            .equals(StoredScope.of(stored).rules().others());
  }

  private boolean hadKey() {
    return required.stream().anyMatch(it -> it.treatment() == Treatment.HASH);
  }

  /** Refuses a command whose options have other private fields, or another key. */
  public void requireSame() {
    if (!wiring.hasDocumentSettingsOf(pipeline, stored) && fitOptions()) {
      throw Failure.fatal(
          OwnerSettings.CODE,
          "pipeline %s last ran with other private fields or another key, so this command could take correct rows for wrong ones. %s"
              .formatted(pipeline.name(), remedy()));
    }
  }

  /** Tells the user how to repeat the rules of the last start. */
  public String remedy() {
    if (before.isEmpty()) {
      return "Leave out --mask, --hash and --omit, or first run `millrace copy`";
    }
    List<String> selected = pipeline.source().patterns();
    List<String> outside =
        spelledOnce().stream()
            .map(Field::collections)
            .filter(it -> !selected.isEmpty() && pipeline.source().views().isNone())
            .filter(it -> selected.stream().noneMatch(each -> NamePattern.meet(each, it)))
            .distinct()
            .toList();
    return "Give these options%s: %s%s"
        .formatted(
            hadKey() ? ", with the same " + PrivateOptions.KEY_VARIABLE : "",
            FieldArgument.options(spelledOnce()),
            outside.isEmpty()
                ? ""
                : " (also add %s to --collections, or use --exclude instead of that option)"
                    .formatted(String.join(", ", outside)));
  }

  /** A rule for {@code shop.users} is recorded for {@code users} too, and must be given once. */
  private List<Field> spelledOnce() {
    return pipeline.source().database().isEmpty()
        ? required
        : required.stream().filter(it -> !required.contains(withDatabase(it, pipeline))).toList();
  }
}
