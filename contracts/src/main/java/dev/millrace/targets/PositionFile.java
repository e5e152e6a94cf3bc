package dev.millrace.targets;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.plugins.Plugins;
import java.nio.file.Path;
import java.util.List;

/**
 * Stores resume positions in a local file, for {@code checkpoint: file:…}. The implementation
 * registers itself in {@code META-INF/services}, like a {@link TargetType}.
 */
public interface PositionFile {
  /** Opens the store; the file is created when the first position is saved. */
  CheckpointStore open(Path file, String pipeline);

  /** Tests the file without leaving data in it, and returns the problems. */
  List<Finding> check(Path file, Trial trial);

  /** Returns the installed implementation. */
  static PositionFile format() {
    return Plugins.all(PositionFile.class).stream()
        .findFirst()
        .orElseThrow(() ->
            Failure.fatal(
                "MR-CONFIG", "this installation cannot store resume positions in a file"));
  }
}
