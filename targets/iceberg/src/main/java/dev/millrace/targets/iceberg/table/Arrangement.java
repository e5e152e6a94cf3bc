package dev.millrace.targets.iceberg.table;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.ReplaceSortOrder;
import org.apache.iceberg.SortDirection;
import org.apache.iceberg.SortField;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.expressions.UnboundTerm;
import org.apache.iceberg.transforms.Transform;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.transforms.UnknownTransform;
import org.apache.iceberg.types.Types;

/**
 * The partitions and the sort order of a table, which other engines may have set. Both refer to
 * columns by id, so they must move when a field gets another column or another table.
 */
public final class Arrangement {
  static final String CODE = "MR-ICEBERG-LAYOUT";

  private Arrangement() {}

  /** Whether present or former partitions use a column. Older files then need it for ever. */
  public static boolean partitionsUse(Table table, int columnId) {
    return table.specs().values().stream()
        .anyMatch(it -> !it.getFieldsBySourceId(columnId).isEmpty());
  }

  /** Whether the present sort order uses a column. A former one does not prevent its removal. */
  static boolean sortOrderUses(Table table, int columnId) {
    return table.sortOrder().fields().stream().anyMatch(it -> it.sourceId() == columnId);
  }

  /** Whether a present or former partition has this name. No new column can have it then. */
  static boolean hasPartitionNamed(Table table, String name) {
    return table.specs().values().stream()
        .flatMap(it -> it.fields().stream())
        .anyMatch(it -> it.name().equals(name));
  }

  /** With the column's id in it, the name stays free for a column that replaces this one. */
  static String partitionName(String column, String transform, int columnId) {
    return "%s_%s_%s".formatted(column, transform.replaceAll("\\W", ""), columnId);
  }

  /** Whether Millrace has added this partition. Its column may have had another name then. */
  static boolean isOwn(PartitionField partition) {
    return partition
        .name()
        .endsWith(partitionName("", partition.transform().toString(), partition.sourceId()));
  }

  /**
   * Moves the partitions and the sort order to other columns.
   *
   * @param successors the ids of the new columns, by those of the old ones
   */
  static void move(Table table, Map<Integer, Integer> successors) {
    List<PartitionField> moved =
        table.spec().fields().stream().filter(it -> successors.containsKey(it.sourceId())).toList();
    if (!moved.isEmpty()) {
      UpdatePartitionSpec update = table.updateSpec();
      moved.forEach(it -> update.removeField(it.name()));
      addPartitions(table, update, moved, successors);
    }
    List<SortField> order = table.sortOrder().fields();
    if (order.stream().anyMatch(it -> successors.containsKey(it.sourceId()))) {
      sortBy(table, order, successors);
    }
  }

  /**
   * Gives a table the partitions and the sort order of another one, unless it has its own.
   *
   * @param columns the ids of the table's columns, by those of the model's
   */
  public static void copy(Table model, Table table, Map<Integer, Integer> columns) {
    List<PartitionField> partitions =
        model.spec().fields().stream().filter(it -> columns.containsKey(it.sourceId())).toList();
    if (!partitions.isEmpty() && table.spec().isUnpartitioned()) {
      addPartitions(table, table.updateSpec(), partitions, columns);
    }
    List<SortField> order =
        model.sortOrder().fields().stream()
            .filter(it -> columns.containsKey(it.sourceId()))
            .toList();
    if (!order.isEmpty() && table.sortOrder().isUnsorted()) {
      sortBy(table, order, columns);
    }
  }

  /** Takes a column out of the sort order, so that it can be dropped at once. */
  static void stopSortingBy(Table table, int columnId) {
    sortBy(
        table,
        table.sortOrder().fields().stream().filter(it -> it.sourceId() != columnId).toList(),
        Map.of());
  }

  private static void addPartitions(
      Table table,
      UpdatePartitionSpec update,
      List<PartitionField> models,
      Map<Integer, Integer> columns) {
    Set<String> present = keys(table.spec());
    for (PartitionField model : models) {
      int id = columns.getOrDefault(model.sourceId(), model.sourceId());
      String transform = model.transform().toString();
      if (present.add(transform + id)) {
        String name = partitionName(table.schema().findColumnName(id), transform, id);
        term(table, "partitioned", model.transform(), id)
            .ifPresent(it -> update.addField(name, it));
      }
    }
    update.commit();
  }

  private static Set<String> keys(PartitionSpec spec) {
    Set<String> keys = new HashSet<>();
    spec.fields().forEach(it -> keys.add(it.transform().toString() + it.sourceId()));
    return keys;
  }

  private static void sortBy(Table table, List<SortField> models, Map<Integer, Integer> columns) {
    ReplaceSortOrder order = table.replaceSortOrder();
    for (SortField model : models) {
      int id = columns.getOrDefault(model.sourceId(), model.sourceId());
      term(table, "sorted", model.transform(), id)
          .ifPresent(it -> {
            if (model.direction() == SortDirection.ASC) {
              order.asc(it, model.nullOrder());
            } else {
              order.desc(it, model.nullOrder());
            }
          });
    }
    order.commit();
  }

  /** Empty, with a warning, if Iceberg cannot apply the transform to the column's type. */
  private static Optional<UnboundTerm<?>> term(
      Table table, String purpose, Transform<?, ?> model, int columnId) {
    Types.NestedField column = table.schema().findField(columnId);
    String name = table.schema().findColumnName(columnId);
    // The model can be bound to the type of its former column.
    Transform<?, ?> transform = Transforms.fromString(model.toString());
    if (!(transform instanceof UnknownTransform) && transform.canTransform(column.type())) {
      return Optional.of(Expressions.transform(name, transform));
    }
    warn(
        table,
        Phrase.of(
            "is no longer {} by {} of column {column}, because Iceberg cannot compute that for the column's new type {type}",
            purpose,
            transform,
            name,
            column.type()),
        "Choose a function that suits this type, in your query engine or in `partition_by`");
    return Optional.empty();
  }

  static void warn(Table table, Phrase fact, String advice) {
    Warning.of(CODE, "table {table} {}", TableLabel.NAME.of(table), fact)
        .advice("{}", advice)
        .about(TableLabel.collectionOf(table))
        .log(Arrangement.class);
  }
}
