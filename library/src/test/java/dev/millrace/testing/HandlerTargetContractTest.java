package dev.millrace.testing;

import dev.millrace.embedded.HandlerSink;
import java.util.EnumSet;
import java.util.Set;

/**
 * The contract of a target that keeps documents with a {@link HandlerSink}. A subclass implements
 * {@link #openSink}, {@link #documents} and {@link #loseAll}.
 */
public abstract class HandlerTargetContractTest extends SinkContractTest {
  @Override
  protected final Kind kind() {
    return Kind.TABLES;
  }

  /** What no handler can have; a subclass may add to the set. */
  @Override
  protected Set<Trait> lacks() {
    return EnumSet.of(
        Trait.KEEPS_POSITION,
        Trait.FENCES,
        Trait.FENCES_AT_ONCE,
        Trait.NOTICES_LOSS,
        Trait.TAKES_PATCHES,
        Trait.GUARDS_VERSIONS,
        Trait.KEEPS_MISFITS,
        Trait.TELLS_COMMIT_POINTS,
        Trait.STALLS);
  }
}
