package dev.millrace.sql.retype;

import dev.millrace.model.Namespace;
import dev.millrace.sql.catalog.CatalogParts;
import dev.millrace.sql.catalog.TableOwner;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.ConfiguredTypes;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A column as the open transaction sees it, in a collection's table or a child table.
 *
 * @param column has the column's present type
 */
record StoredColumn(
    CatalogParts parts, TableOwner owner, FieldColumn column, DocumentCells documents) {

  /** Empty if the table or the column no longer exists. */
  static Optional<StoredColumn> of(CatalogParts parts, TypeNotes.Key key, DocumentCells documents)
      throws SQLException {
    TableOwner owner = TableOwner.of(parts, key.table()).orElse(null);
    if (owner == null || !parts.dialect().metadata().exists(parts.connection(), owner.parent())) {
      return Optional.empty();
    }
    return new ColumnCatalog(parts.dialect(), parts.connection())
        .presentWithMaps(key.table()).stream()
            .filter(it -> it.field().equals(key.field()))
            .findFirst()
            .map(it -> new StoredColumn(parts, owner, it, documents));
  }

  Dialect dialect() {
    return parts.dialect();
  }

  Connection connection() {
    return parts.connection();
  }

  String table() {
    return owner.table();
  }

  Namespace collection() {
    return owner.namespace();
  }

  /** The field's path from the document's root. */
  String path() {
    return owner.prefix() + column.field();
  }

  FieldRules rules() {
    return parts.config().columns().rules().of(collection());
  }

  /** Describes the table without its columns. */
  TableColumns tableColumns() {
    return new TableColumns(collection(), table(), owner.prefix(), rules(), List.of(), Set.of());
  }

  DeclaredTypes source() {
    return parts.config().columns().declared();
  }

  /** The column that has the id of a row's document. */
  String idColumn() {
    return owner.isChildTable() ? ChildTables.PARENT : "id";
  }

  List<String> keyColumns() {
    return owner.isChildTable() ? List.of(ChildTables.PARENT, ChildTables.POSITION) : List.of("id");
  }

  /** Whether the column can have the only copy of its values. */
  boolean hasRest() {
    return parts.config().columns().storesRest() && !owner.isChildTable() && !rules().history();
  }

  List<String> uses() throws SQLException {
    return dialect().retyping().uses(connection(), table(), column.name());
  }

  /** Returns a column for the same field, with another name and the type of the retype. */
  FieldColumn as(String name, TypeNote.Retype retype) throws SQLException {
    FieldColumn next = new FieldColumn(column.field(), name, retype.type());
    return retype.sqlType().isEmpty()
        ? next
        : new ConfiguredTypes(dialect(), connection()).withSqlType(next, retype.sqlType());
  }

  /** Converts values as the widest such column of the database would store them. */
  FieldValues converterTo(FieldColumn next) {
    return new FieldValues(dialect().columnValues(), List.of(next));
  }

  /** Returns the keys of those of these documents' rows for which an SQL condition holds. */
  Set<List<Object>> keysWhere(String condition, Collection<String> ids) throws SQLException {
    Set<List<Object>> keys = new LinkedHashSet<>();
    ManyIds.select(
        connection(),
        "SELECT %s FROM %s WHERE %s AND %s IN"
            .formatted(
                String.join(", ", keyColumns()), dialect().quoted(table()), condition, idColumn()),
        ids,
        "",
        row ->
            keys.add(
                owner.isChildTable()
                    ? List.of(row.getString(1), row.getInt(2))
                    : List.of(row.getString(1))));
    return keys;
  }

  String hasValueSql(String name) {
    return dialect().quotedColumn(name) + " IS NOT NULL";
  }
}
