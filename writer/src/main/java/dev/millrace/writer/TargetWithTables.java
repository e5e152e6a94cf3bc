package dev.millrace.writer;

import dev.millrace.model.LastingSetting;
import dev.millrace.table.TableOptions;
import dev.millrace.table.internal.rules.RowSettings;
import dev.millrace.targets.Target;
import java.util.List;
import java.util.Map;

/**
 * A target that stores collections in tables. The default methods derive its properties, such as
 * whether it uses soft deletes, from the settings in {@link #tables()}.
 */
public interface TargetWithTables extends Target {
  /** Returns the settings of the tables, such as their names and soft deletes. */
  TableOptions tables();

  /** Whether a pipeline may compare this target with the source in the background. */
  @Override
  default boolean canBeAudited() {
    return true;
  }

  /**
   * Returns the settings whose effect lasts in the stored data: if a user changes such a setting,
   * the existing rows stay as they were written under the old value.
   */
  @Override
  default Map<String, String> rowSettings() {
    return RowSettings.of(tables(), Map.of());
  }

  @Override
  default List<LastingSetting> lastingSettings() {
    return tables().lastingSettings();
  }

  /**
   * Whether the target can receive only one collection. That is so if the configured table name has
   * no placeholder for the collection, so that all collections would get the same table.
   */
  @Override
  default boolean takesOneCollection() {
    return !tables().name().isOfEachCollection();
  }

  @Override
  default boolean softDeletes() {
    return tables().softDeletes();
  }

  /** Whether rows stay when their collection is dropped. */
  @Override
  default boolean keepsDropped() {
    return tables().keepOnDrop();
  }

  @Override
  default boolean gathersChanges() {
    return true;
  }
}
