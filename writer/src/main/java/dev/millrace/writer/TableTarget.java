package dev.millrace.writer;

import static dev.millrace.targets.TargetTraits.Flag.KEEPS_DROPPED;
import static dev.millrace.targets.TargetTraits.Flag.SOFT_DELETES;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.internal.Internal;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.owner.OwnedTables;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.RowKey;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableParcel;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetParts.PositionKeeper;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.writer.internal.StorageRecords;
import dev.millrace.writer.records.RowRecords;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableStorage;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A target whose author implements only a {@link TableStorage}. The default methods build the rest
 * on that storage: snapshots, drops, renames, dead letters, the isolation of failing tables, and
 * comparisons with the source. Implement this interface as a Java record that holds the target's
 * settings.
 */
public interface TableTarget extends TargetWithTables {
  /**
   * Returns a storage with connections of its own, which it should open at its first use. Several
   * can be open at once, in several processes.
   *
   * @param pipeline the pipeline's name, which the storage may use to label its connections. The
   *     storage need not separate the data of different pipelines, because Millrace does that
   */
  TableStorage openStorage(String pipeline);

  /**
   * Opens a storage for writing changes. Override this method if the storage chooses its columns
   * from the source's field types or sample documents, which {@code types} provides.
   */
  default TableStorage openStorage(String pipeline, DeclaredTypes types) {
    return openStorage(pipeline);
  }

  /**
   * Opens the storage of a sink. The built-in targets override it to share the pipeline's retries.
   */
  @Internal
  default TableStorage openStorage(SinkContext context) {
    return openStorage(context.pipeline(), context.types());
  }

  /**
   * Returns the settings of the tables, such as their names and soft deletes. A target that lets
   * users configure them reads them with {@link TableOptions#in}, and returns them here.
   */
  @Override
  default TableOptions tables() {
    return TableOptions.USUAL;
  }

  /**
   * Returns the settings for converting documents to rows: the JSON format, whether deletes are
   * soft, whether an invalid document (a "misfit") becomes a dead letter, and how an {@code _id}
   * becomes a row key.
   */
  default TableParcel.Form form(TableStorage storage) {
    return new TableParcel.Form(
        tables().json(),
        tables().softDeletes(),
        tables().misfits() == MisfitPolicy.DEAD_LETTER,
        RowKey.within(storage.maxKeyBytes()));
  }

  @Override
  default Sink open(String pipeline) {
    return open(SinkContext.of(pipeline));
  }

  @Internal
  @Override
  default Sink open(SinkContext context) {
    requireTraitsOfTables();
    TableStorage storage = openStorage(context);
    return new StorageSink(
        storage, tables().with(context.types()), form(storage), context, positionKeeper());
  }

  /**
   * Checks that the storage can be read, by listing its tables. Does not write the sample documents
   * in {@code trial}.
   */
  @Override
  default List<Finding> check(Trial trial) {
    try (TableStorage storage = openStorage(trial.pipeline())) {
      requireTraitsOfTables();
      calls(storage).existingTables();
      return List.of(Finding.ok(storage.name() + " can be read"));
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  /**
   * The writer deletes rows as {@link #tables()} says. With other traits, it would delete rows that
   * the engine and {@code verify} take for kept.
   */
  private void requireTraitsOfTables() {
    TargetTraits traits = traits();
    if (traits.has(KEEPS_DROPPED) != tables().keepOnDrop()
        || traits.has(SOFT_DELETES) != tables().softDeletes()) {
      throw Failure.fatal(
          "MR-CONFIG",
          "the plugin of target %s could delete rows that it should keep, because its traits() contradict its tables(). It must choose soft deletes and kept rows in tables() alone"
              .formatted(type()));
    }
  }

  private DeadLetterStore deadLetters(String pipeline) {
    return RowRecords.of(calls(openStorage(pipeline)), pipeline).deadLetters();
  }

  private OwnedTables openTables(String pipeline) {
    return new StorageView(this, openStorage(pipeline), pipeline);
  }

  private Optional<TargetRecords> recordsToRemove(String pipeline) {
    return StorageRecords.of(
        calls(openStorage(pipeline)), tables().name(), pipeline, positionKeeper());
  }

  private @Nullable PositionKeeper positionKeeper() {
    return parts().positionKeeper().orElse(null);
  }

  /**
   * Wraps the storage so that failed calls are retried or reported, as {@code Escalation} decides.
   */
  private static StorageCalls calls(TableStorage storage) {
    return new StorageCalls(storage, new Escalation());
  }

  @Override
  default TargetTraits traits() {
    TargetTraits traits = TargetWithTables.super.traits();
    Obstacle lateWrites =
        new Obstacle(
            "writes to %s without soft_deletes".formatted(type()),
            "soft_deletes: true (this target cannot reject late writes of a former leader, which could restore deleted rows)");
    return traits.has(SOFT_DELETES) ? traits : traits.withObstacle(Optional.of(lateWrites));
  }

  @Override
  default TargetParts parts() {
    return TargetParts.NONE
        .withDeadLetters(this::deadLetters)
        .withOwners(this::openTables)
        .withRemovals(this::recordsToRemove);
  }
}
