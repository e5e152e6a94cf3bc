package dev.millrace.writer.internal;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.PositionRecords;
import dev.millrace.checkpoint.internal.TargetPositions;
import dev.millrace.model.Term;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.targets.Target;

/** Opens the positions in a target whose {@code Removals} show the term of its data. */
public final class StoragePositions {
  private StoragePositions() {}

  public static TargetPositions open(Target target, String pipeline, PositionRecords records) {
    return new TargetPositions(records, pipeline, () -> termOfData(target, pipeline));
  }

  private static Term termOfData(Target target, String pipeline) {
    try (TargetRecords data =
        target.parts().removals().flatMap(it -> it.open(pipeline)).orElse(TargetRecords.NONE)) {
      return data.read().map(Stored::term).orElse(Term.NONE);
    }
  }
}
