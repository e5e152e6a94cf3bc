package dev.millrace.sim;

import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A setting of the source or a trait of the sink that a seed can draw, in any combination. */
enum Variation {
  /** Every update is a patch, as with {@code full_document: delta}. */
  DELTA,
  /** Some updates lack their document, and arrive as patches. */
  KEEPS_UPDATES,
  /**
   * The stream waits for snapshots, and the consumer ignores updates of documents that it lacks.
   */
  ORDERED_SNAPSHOTS,
  /** The tables have no versions, so each snapshot empties its table and holds the stream. */
  COPIES_FIRST,
  SNAPSHOT_MARKERS,
  EMPTY_COLLECTIONS,
  /** Collection a refers to b, and b to c. */
  FOREIGN_KEYS,
  BATCH_INTERVAL,
  EMPTY_BATCHES,
  /** The sink leaves a renamed collection to a new snapshot. */
  COPIES_RENAMED,
  KEEPS_DROPPED,
  HANDLES_KEPT_ROWS,
  /** The sink always has a dead letter to retry. */
  DEAD_LETTERS,

  /** With ordered snapshots, the stream waits only for the first ones. */
  STREAMS_DURING_LATER_SNAPSHOTS;

  /** Whether a target like this world's can have it. */
  boolean fits(World world) {
    return switch (this) {
      // Only PostgreSQL has side connections, and it takes no patches.
      case DELTA, KEEPS_UPDATES -> !world.hasSideConnections;
      case ORDERED_SNAPSHOTS -> world.kind.isLog();
      case COPIES_FIRST -> world.kind == SinkKind.TABLE_WITH_STATE && !world.keepsRows();
      case KEEPS_DROPPED, EMPTY_COLLECTIONS -> !world.kind.isLog();
      default -> true;
    };
  }

  /** Uses a generator of its own, so that a new variation leaves the seeds of the mutants valid. */
  static Set<Variation> draw(long seed, Mutant mutant) {
    Set<Variation> drawn = EnumSet.noneOf(Variation.class);
    if (mutant.needsPatches()) {
      drawn.add(DELTA);
    } else if (mutant == Mutant.NONE) {
      SplittableRandom random = new SplittableRandom(seed).split();
      Stream.of(values()).filter(any -> random.nextInt(6) == 0).forEach(drawn::add);
    }
    return drawn;
  }
}
