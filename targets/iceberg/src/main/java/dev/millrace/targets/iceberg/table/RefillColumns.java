package dev.millrace.targets.iceberg.table;

import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.types.Types;

/**
 * Gives a table the columns for the rows of another one. For the sake of readers, a column stays
 * unless its field has another type in the new rows.
 */
public final class RefillColumns {
  private final Transaction transaction;
  private final Table source;
  private final RowFormat sourceFormat;
  private final RowFormat targetFormat;
  private final FieldRules rules;

  public RefillColumns(Transaction transaction, Table source, FieldRules rules) {
    this.transaction = transaction;
    this.source = source;
    this.rules = rules;
    this.sourceFormat = new RowFormat(source);
    this.targetFormat = new RowFormat(transaction.table());
  }

  /**
   * Changes the schema and its label. Call it once.
   *
   * @param hasOtherColumns whether the source can have values in columns that belong to no field,
   *     such as those of kept rows
   * @return the id of the source's column for each column that takes its values unchanged, by id
   */
  public Map<Integer, Integer> apply(boolean hasOtherColumns) {
    Map<String, RowFormat.Column> arriving = new LinkedHashMap<>();
    sourceFormat.columns().forEach(it -> arriving.put(it.field(), it));
    boolean hasRoom =
        Stream.concat(targetFormat.columns().stream(), sourceFormat.columns().stream())
                .map(RowFormat.Column::field)
                .distinct()
                .count()
            <= rules.maxColumns();
    List<RowFormat.Column> kept =
        targetFormat.columns().stream()
            .filter(it ->
                arriving.containsKey(it.field())
                    ? canStay(it, arriving.get(it.field()))
                    : hasRoom && !isObsolete(it))
            .toList();
    List<RowFormat.Column> removed =
        targetFormat.columns().stream()
            .filter(it -> targetFormat.exists(it) && !kept.contains(it))
            .toList();
    RetiredColumns retired = new RetiredColumns(transaction);
    retired.retire(removed);

    Map<Integer, Integer> copied = new HashMap<>();
    for (RowFormat.Column column : kept) {
      RowFormat.Column other = arriving.remove(column.field());
      if (other != null && isAlike(column, other)) {
        copied.put(column.id(), other.id());
      }
    }
    List<RowFormat.Column> columns = new ArrayList<>(kept);
    Map<Integer, Integer> added = add(arriving.values(), removed);
    // A column that a person has dropped stays listed, so that no later row adds it half empty.
    arriving.values().forEach(it -> columns.add(it.withId(added.getOrDefault(it.id(), -1))));
    added.forEach((from, to) -> copied.put(to, from));
    for (Types.NestedField other : source.schema().columns()) {
      boolean isOwn =
          RowFormat.OWN_COLUMNS.findField(other.name()) != null
              || other.name().equals(RowFormat.DELETED_AT);
      if ((isOwn || hasOtherColumns)
          && sourceFormat.columns().stream().noneMatch(it -> it.id() == other.fieldId())) {
        copied.put(findOrAdd(other, columns), other.fieldId());
      }
    }
    transaction
        .updateProperties()
        .set(TableLabel.COLUMNS.key(), StoredJson.write(new RowFormat.Columns(columns)))
        .commit();
    retired.moveToSuccessors();
    return copied;
  }

  /**
   * A collection that is created again can give a field another type in any later commit. So the
   * columns of the dropped one stay only for arriving values, partitions and the sort order.
   */
  private boolean isObsolete(RowFormat.Column column) {
    Table table = transaction.table();
    return TableLabel.hasLostCollection(table)
        && !Arrangement.partitionsUse(table, column.id())
        && !Arrangement.sortOrderUses(table, column.id());
  }

  private boolean isAlike(RowFormat.Column column, RowFormat.Column other) {
    return column.type() == other.type()
        && column.map() == other.map()
        && Objects.equals(
            targetFormat.schema().findType(column.id()),
            sourceFormat.schema().findType(other.id()));
  }

  /** A column of doubles does not become {@code long} because tonight's numbers are whole. */
  private boolean canStay(RowFormat.Column column, RowFormat.Column other) {
    if (!sourceFormat.exists(other) || !targetFormat.exists(column)) {
      return targetFormat.exists(column);
    }
    if (column.untyped() && !other.untyped()) {
      // The next value would replace an untyped column, and the copied values would be lost.
      return false;
    }
    return isAlike(column, other)
        || (column.type() == ColumnType.NUMBER
            && other.type() == ColumnType.NUMBER
            && column.settings().equals(other.settings())
            && NumberSurvey.firstHoldingAll(
                    List.of(targetFormat.schema().findType(column.id())), source, other.id())
                .isPresent());
  }

  /** Returns the new ids by those in the source. A column takes the name of the one it replaces. */
  private Map<Integer, Integer> add(
      Collection<RowFormat.Column> columns, List<RowFormat.Column> removed) {
    Set<String> taken = new HashSet<>(SchemaEvolution.takenNames(transaction.table()));
    Map<Integer, String> names = new HashMap<>();
    UpdateSchema update = transaction.updateSchema();
    for (RowFormat.Column column : columns.stream().filter(sourceFormat::exists).toList()) {
      Types.NestedField field = sourceFormat.schema().findField(column.id());
      Types.NestedField model =
          removed.stream()
              .filter(it -> it.field().equals(column.field()))
              .map(it -> targetFormat.schema().findField(it.id()))
              .findFirst()
              .orElse(field);
      String name = freeName(model.name(), taken);
      update.addColumn(null, name, field.type(), model.doc()).moveBefore(name, RowFormat.DOCUMENT);
      taken.add(name);
      names.put(column.id(), name);
    }
    update.commit();
    Schema schema = transaction.table().schema();
    return names.entrySet().stream()
        .collect(
            Collectors.toMap(Map.Entry::getKey, it -> schema.findField(it.getValue()).fieldId()));
  }

  private int findOrAdd(Types.NestedField other, List<RowFormat.Column> ofFields) {
    Types.NestedField same = transaction.table().schema().findField(other.name());
    if (same != null
        && same.type().equals(other.type())
        && ofFields.stream().noneMatch(it -> it.id() == same.fieldId())) {
      return same.fieldId();
    }
    String name = freeName(other.name(), SchemaEvolution.takenNames(transaction.table()));
    transaction.updateSchema().addColumn(null, name, other.type(), other.doc()).commit();
    return transaction.table().schema().findField(name).fieldId();
  }

  private static String freeName(String wanted, Set<String> taken) {
    String name = wanted;
    for (int number = 2; taken.stream().anyMatch(name::equalsIgnoreCase); number++) {
      name = wanted + "_" + number;
    }
    return name;
  }
}
