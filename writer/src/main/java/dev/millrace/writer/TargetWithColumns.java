package dev.millrace.writer;

import static dev.millrace.targets.TargetTraits.Flag.SHOWS_COLUMN_GAPS;

import dev.millrace.model.Finding;
import dev.millrace.sink.Sink;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.internal.rules.ColumnFields;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import java.util.List;

/**
 * A target whose settings choose columns for fields. It also considers what the source knows of
 * them.
 */
public interface TargetWithColumns extends TargetWithTables {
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

  /** The fields that the settings name. A target with further such settings adds theirs. */
  default List<NamedField> namedFields() {
    return ColumnFields.of(tables().columns());
  }

  @Override
  default TargetParts parts() {
    return TargetParts.NONE.withColumns(
        new TargetParts.Columns() {
          @Override
          public ColumnOptions options() {
            return tables().columns();
          }

          @Override
          public List<NamedField> namedFields() {
            return TargetWithColumns.this.namedFields();
          }

          @Override
          public List<Finding> check(Trial trial, DeclaredTypes types) {
            return with(types).check(trial);
          }
        });
  }
}
