package dev.millrace.writer;

import static dev.millrace.targets.TargetTraits.Flag.CAN_BE_AUDITED;
import static dev.millrace.targets.TargetTraits.Flag.GATHERS_CHANGES;
import static dev.millrace.targets.TargetTraits.Flag.KEEPS_DROPPED;
import static dev.millrace.targets.TargetTraits.Flag.MIRRORS_DOCUMENTS;
import static dev.millrace.targets.TargetTraits.Flag.SOFT_DELETES;
import static dev.millrace.targets.TargetTraits.Flag.TAKES_ONE_COLLECTION;

import dev.millrace.table.TableOptions;
import dev.millrace.table.internal.rules.RowSettings;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetTraits;
import java.util.Map;

/**
 * A target that stores collections in tables. Its traits follow from the settings in {@link
 * #tables()}.
 */
public interface TargetWithTables extends Target {
  /** Returns the settings of the tables, such as their names and soft deletes. */
  TableOptions tables();

  @Override
  default TargetTraits traits() {
    TableOptions tables = tables();
    return TargetTraits.USUAL
        .with(MIRRORS_DOCUMENTS, CAN_BE_AUDITED, GATHERS_CHANGES)
        .withIf(tables.softDeletes(), SOFT_DELETES)
        .withIf(tables.keepOnDrop(), KEEPS_DROPPED)
        .withIf(!tables.name().isOfEachCollection(), TAKES_ONE_COLLECTION)
        .withLastingSettings(tables.lastingSettings())
        .withRowSettings(RowSettings.of(tables, Map.of()));
  }
}
