package dev.millrace.engine.pipeline;

import static dev.millrace.source.SourceTraits.Flag.SKIPS_CHANGES;

import dev.millrace.checkpoint.internal.scope.RestoredSource;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.pipeline.StartFacts.History;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.Sink;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener.Connecting;
import dev.millrace.source.StartFrom;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The second phase of a {@link PipelineStart}. The change stream is open at its start position, and
 * nothing has been read from it.
 *
 * @param reader reads the documents for snapshots; null if the pipeline takes no snapshots
 * @param progress the stored snapshot progress, before this start changes it
 */
record OpenedSource(
    Source stream, @Nullable CopySource reader, CopyState progress, History history) {

  static OpenedSource open(
      PipelinePlan plan,
      Connecting connecting,
      FencedTarget target,
      Beginning beginning,
      ResourceStack resources) {
    CopyState progress = progress(plan, target.stored(), target.sink());
    Source stream =
        resources.keep(
            beginning == Beginning.STORED
                ? resume(
                    connecting,
                    target.stored(),
                    plan.startFrom(),
                    progress,
                    target.owners().overwrites())
                : connecting.open(Optional.empty(), new StartFrom.Now(), progress.edits()));
    CopySource reader =
        progress.active() ? resources.keep(plan.source().copying(progress.edits())) : null;
    return new OpenedSource(stream, reader, progress, history(target.stored(), beginning, stream));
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
        .orElseGet(() -> CopyState.over(sink.parts().collections()))
        .keeping(plan.keptRows().names());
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
    if (overwrites && stored.filter(RestoredSource::isNotedIn).isPresent()) {
      // The stream could open at an expired position, and that start would use up the consent.
      throw new MillraceException(
          new Failure.PositionLost(RestoredSource.CODE, "MongoDB was restored from a backup"),
          null);
    }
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

  private static History history(Optional<Checkpoint> stored, Beginning beginning, Source source) {
    return new History(
        stored,
        beginning,
        source.opened(),
        source.deployment(),
        source.scope(),
        source.traits().privateFields(),
        source.traits().has(SKIPS_CHANGES));
  }
}
