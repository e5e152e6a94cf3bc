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
  KEEPS_UPDATES;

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
