package dev.millrace.cli.remove;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Term;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The records of a plugin that cannot list them. Millrace can only fence such a target.
 *
 * @param stored the state of the pipeline's checkpoint store
 */
public record UnknownRecords(Target target, Supplier<Sink> opener, Optional<Stored> stored)
    implements TargetRecords {
  @Override
  public String name() {
    return "the target " + target.type();
  }

  @Override
  public Optional<Stored> read() {
    return stored.map(it -> new Stored(it.term(), Optional.empty(), Optional.empty()));
  }

  @Override
  public boolean keepsPosition() {
    return target.parts().positions().isPresent();
  }

  /** The sink may resume from a checkpoint of its own, and must then know what it lacks. */
  @Override
  public boolean keepsDeadLetters() {
    return true;
  }

  @Override
  public List<String> notes() {
    return List.of(
        "all that the plugin has stored in %s, because Millrace cannot list it. The plugin's manual says how to delete it"
            .formatted(name()));
  }

  @Override
  public void fence(Term term) {
    try (Sink sink = opener.get()) {
      sink.fence(term, Optional.empty());
    }
  }
}
