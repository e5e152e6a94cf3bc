package dev.millrace.sql.catalog;

import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.NamesakeColumns;
import dev.millrace.writer.columns.TableColumns;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The names that columns will have after {@code tables upgrade}, for all tables of one collection
 * name. If two fields ask for the same name, each tenant must resolve that in the same way.
 */
final class SharedColumnNames {
  private final ColumnRules rules;
  private final Map<Group, Map<Naming, NamesakeColumns.Table>> groups = new HashMap<>();

  /**
   * @param prefix for a child table, the array's path and a dot; otherwise empty
   */
  private record Group(String collection, String prefix) {}

  /** A thousand tenants that name a field alike need only one entry. */
  private record Naming(FieldRules rules, String field, String name) {}

  SharedColumnNames(ColumnRules rules) {
    this.rules = rules;
  }

  void add(Namespace collection, String prefix, String field, String name) {
    group(collection, prefix)
        .putIfAbsent(
            new Naming(rules.of(collection), field, name),
            new NamesakeColumns.Table(
                collection,
                rules.of(collection),
                List.of(new FieldColumn(field, name, ColumnType.TEXT))));
  }

  NamesakeColumns of(Namespace collection, String table, String prefix) {
    return new NamesakeColumns(
        new TableColumns(collection, table, prefix, rules.of(collection), List.of(), Set.of()),
        List.copyOf(group(collection, prefix).values()));
  }

  private Map<Naming, NamesakeColumns.Table> group(Namespace collection, String prefix) {
    return groups.computeIfAbsent(
        new Group(collection.collection(), prefix), _ -> new LinkedHashMap<>());
  }
}
