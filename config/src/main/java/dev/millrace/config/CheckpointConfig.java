package dev.millrace.config;

import dev.millrace.model.Namespace;
import java.nio.file.Path;

/** Where a pipeline keeps its position. */
public sealed interface CheckpointConfig {
  /** The position is stored in a collection of the source. */
  record Source(Namespace namespace) implements CheckpointConfig {}

  /** The position is stored in the target, in the same transaction as the rows. */
  record InSink() implements CheckpointConfig {}

  /** The position is stored in a local SQLite file. */
  record File(Path path) implements CheckpointConfig {}
}
