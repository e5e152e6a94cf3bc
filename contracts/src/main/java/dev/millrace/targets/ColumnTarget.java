package dev.millrace.targets;

import dev.millrace.model.Namespace;
import dev.millrace.table.DeclaredTypes;
import java.util.List;
import java.util.Optional;

/** A target that stores fields in typed columns. */
public interface ColumnTarget extends Target {

  /**
   * Names a setting that would suit these collections better. {@code millrace copy} prints it
   * before a pipeline's first run. It must not contact the target.
   */
  default Optional<String> suggestSetting(List<Namespace> collections, DeclaredTypes source) {
    return Optional.empty();
  }
}
