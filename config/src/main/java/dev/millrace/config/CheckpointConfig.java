package dev.millrace.config;

import dev.millrace.model.Namespace;
import dev.millrace.targets.Target;
import java.nio.file.Path;
import java.util.Optional;

/** Where a pipeline keeps its position. */
public sealed interface CheckpointConfig {
  /** The position is stored in a collection of the source. */
  record Source(Namespace namespace) implements CheckpointConfig {}

  /**
   * The position is stored in the target, in the same transaction as the rows if it has any.
   *
   * @param earlier the store whose position the target takes over, if it has one
   */
  record InSink(Optional<CheckpointConfig> earlier) implements CheckpointConfig {
    public InSink() {
      this(Optional.empty());
    }
  }

  /**
   * The store of a pipeline that names none. A target without transactions has not always stored
   * the position, so the source may still have it.
   */
  static CheckpointConfig byDefault(Target target, Source inSource) {
    if (target.parts().positions().isPresent()) {
      return new InSink();
    }
    return target.parts().positionKeeper().isPresent()
        ? new InSink(Optional.of(inSource))
        : inSource;
  }

  /** The collection of the source that has the position, or may have it from an earlier run. */
  default Optional<Namespace> collectionInSource() {
    return switch (this) {
      case Source source -> Optional.of(source.namespace());
      case InSink inSink -> inSink.earlier().flatMap(CheckpointConfig::collectionInSource);
      case File _ -> Optional.empty();
    };
  }

  /** The position is stored in a local SQLite file. */
  record File(Path path) implements CheckpointConfig {}
}
