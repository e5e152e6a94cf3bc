package dev.millrace.targets;

import dev.millrace.sink.Sink;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableUpgrade;
import java.util.Optional;

/** A target that stores fields in typed columns. */
public interface ColumnTarget extends Target {
  @Override
  Sink open(String pipeline, DeclaredTypes types);

  /** Opens the migration that adds columns to tables of whole documents; empty if there is none. */
  @Override
  Optional<TableUpgrade> upgrade(String pipeline);
}
