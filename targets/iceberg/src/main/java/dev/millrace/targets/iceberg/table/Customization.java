package dev.millrace.targets.iceberg.table;

import java.util.Arrays;
import java.util.List;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types;

/** Finds what other programs have set on a table, which a drop of the table would destroy. */
public final class Customization {
  private Customization() {}

  public static boolean hasTagOrBranch(Table table) {
    return table.refs().keySet().stream().anyMatch(it -> !it.equals(SnapshotRef.MAIN_BRANCH));
  }

  /** A property that the catalog has added counts too, because it looks like one of a user. */
  public static boolean exists(Table table) {
    return hasTagOrBranch(table)
        || !new DeclaredRetention(table).retention().equals(Retention.NONE)
        || !table.properties().entrySet().stream()
            .allMatch(it -> isLabel(it.getKey()) || Tuning.includes(it.getKey(), it.getValue()))
        || table.sortOrder().isSorted()
        || !table.spec().fields().stream().allMatch(Arrangement::isOwn)
        || !table.schema().identifierFieldIds().isEmpty()
        || hasCustomColumn(table);
  }

  private static boolean isLabel(String property) {
    return Arrays.stream(TableLabel.values()).anyMatch(it -> it.key().equals(property));
  }

  private static boolean hasCustomColumn(Table table) {
    List<Integer> ofFields =
        new RowFormat(table).columns().stream().map(RowFormat.Column::id).toList();
    return table.schema().columns().stream()
        .anyMatch(it -> it.doc() != null || !(ofFields.contains(it.fieldId()) || isOwn(it)));
  }

  private static boolean isOwn(Types.NestedField column) {
    return RowFormat.OWN_COLUMNS.findField(column.name()) != null
        || column.name().equals(RowFormat.DELETED_AT)
        || column.name().endsWith(RetiredColumns.retiredName("", column.fieldId()));
  }
}
