package dev.millrace.targets.iceberg.table;

import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/**
 * The settings that chose a column. Tables store only their hash.
 *
 * @param name from {@code rename}
 * @param numbers from {@code numbers}
 */
record ColumnOrigin(
    boolean hasColumn,
    ColumnType type,
    @Nullable String name,
    @Nullable String numbers,
    boolean flattens,
    boolean isPrivate) {
  static ColumnOrigin configured(
      IcebergSettings settings,
      Namespace collection,
      String field,
      ColumnType type,
      boolean isPrivate) {
    FieldRules rules = settings.tables().columns().rules().of(collection);
    return new ColumnOrigin(
        settings.hasTypedColumns() && rules.hasColumn(field),
        rules.type(field, type),
        rules.names().get(field),
        settings.lake().layout(collection).numbers().get(field),
        type == ColumnType.JSON && rules.flattens(field),
        isPrivate);
  }

  /**
   * Finds the settings with a column's hash; empty if more than name and type differ from these.
   */
  Optional<ColumnOrigin> recover(RowFormat.Column column, Types.NestedField stored) {
    return Stream.of(name, null, stored.name())
        .flatMap(oldName ->
            Stream.of(null, stored.type().toString().replace(" ", ""), numbers)
                .flatMap(oldNumbers ->
                    Stream.of(false, true)
                        .map(wasPrivate ->
                            new ColumnOrigin(
                                hasColumn,
                                column.type(),
                                oldName,
                                oldNumbers,
                                flattens,
                                wasPrivate))))
        .filter(it -> it.hash().equals(column.settings()))
        .findFirst();
  }

  String hash() {
    return IcebergNames.hash(
        Arrays.asList(hasColumn, type, name, numbers, flattens, isPrivate).toString());
  }
}
