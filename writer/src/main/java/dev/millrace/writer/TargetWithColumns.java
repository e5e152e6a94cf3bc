package dev.millrace.writer;

import static dev.millrace.targets.TargetTraits.Flag.SHOWS_COLUMN_GAPS;

import dev.millrace.model.Finding;
import dev.millrace.sink.Sink;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.internal.rules.ColumnSettings;
import dev.millrace.targets.ColumnTarget;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import java.util.List;

/**
 * A target that stores fields in typed columns. {@code DeclaredTypes} supplies the types of the
 * source's fields. Each default method that receives them creates a copy of this target using
 * {@link #with}, and calls the copy's overload that has no such parameter.
 */
public interface TargetWithColumns extends TargetWithTables, ColumnTarget, ColumnSettings {
  /** Returns a copy of this target whose table settings, {@link #tables()}, include these types. */
  Target with(DeclaredTypes types);

  @Override
  default TargetTraits traits() {
    return TargetWithTables.super.traits().with(SHOWS_COLUMN_GAPS);
  }

  @Override
  default Sink open(String pipeline) {
    return open(SinkContext.of(pipeline).withTypes(tables().columns().declared()));
  }

  @Override
  Sink open(SinkContext context);

  /** Tests the target with the sample documents in {@code trial}, for {@code millrace check}. */
  @Override
  default List<Finding> check(Trial trial, DeclaredTypes types) {
    return with(types).check(trial);
  }
}
