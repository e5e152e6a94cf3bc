package dev.millrace.verify;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.CopyState;
import dev.millrace.owner.Owners;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.SourceOpener;
import dev.millrace.table.TableView;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The parts of a pipeline that a verification reads.
 *
 * @param store has the position up to which the target is complete
 * @param opener opens the source's collections and change stream
 * @param scope computes a checkpoint's scope from the configuration and these edits
 * @param tables the target's rows
 * @param kept the rows that are no difference although they have no document
 * @param owners reads the present owners of the tables; empty if the target records none
 * @param commitDelay how long a change normally waits for its commit. A comparison waits that much
 *     longer
 * @param isRunning whether an instance runs the pipeline, so that its position will advance
 */
public record VerificationParts(
    CheckpointStore store,
    SourceOpener opener,
    Function<CopyState.Edits, String> scope,
    TableView tables,
    Supplier<Optional<Owners>> owners,
    KeptRows kept,
    Duration commitDelay,
    Predicate<Stored> isRunning) {}
