package dev.millrace.targets;

import dev.millrace.deadletters.DeadLetterStore;
import java.util.Optional;

/** A target whose dead letters users can list and replay. */
public interface DeadLetterTarget extends Target {
  /** Opens the dead letters of a pipeline; empty if this configuration stores none. */
  @Override
  Optional<DeadLetterStore> deadLetters(String pipeline);
}
