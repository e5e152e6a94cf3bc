package dev.millrace.sql;

import dev.millrace.table.ColumnRules;
import dev.millrace.targets.TargetTraits;
import dev.millrace.writer.TargetWithColumns;
import java.util.Map;

/** A SQL database as a target. */
public interface SqlTarget extends TargetWithColumns {
  @Override
  default TargetTraits traits() {
    ColumnRules rules = tables().columns().rules();
    TargetTraits traits =
        TargetWithColumns.super
            .traits()
            .with(TargetTraits.Flag.RETYPES_WHILE_RUNNING)
            .withNamedCollections(Map.of("sink.collections", rules.named().keySet()));
    return rules.hasHistory() ? traits.withHistories(it -> rules.of(it).history()) : traits;
  }
}
