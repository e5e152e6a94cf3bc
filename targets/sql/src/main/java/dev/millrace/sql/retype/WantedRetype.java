package dev.millrace.sql.retype;

import dev.millrace.sql.catalog.CatalogParts;
import dev.millrace.sql.catalog.TableOwner;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.state.TypeNote.Origin;
import dev.millrace.sql.state.TypeNote.Retype;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.table.ConfiguredTypes;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A column that {@code types} or {@code --retype} gives a type.
 *
 * @param next the column as it should be. It equals the present one if that has the type already
 */
record WantedRetype(
    TypeNotes.Key key, TableOwner owner, FieldColumn column, FieldColumn next, Origin origin) {
  /**
   * Lists those of one table. The settings of {@code parts} include the types of {@code --retype}.
   */
  static List<WantedRetype> in(CatalogParts parts, TableOwner owner) throws SQLException {
    ColumnRules all = parts.config().columns().rules();
    FieldRules rules = all.of(owner.namespace());
    Set<String> ofCommand = all.retyped().getOrDefault(owner.namespace(), Map.of()).keySet();
    List<FieldColumn> present =
        new ColumnCatalog(parts.dialect(), parts.connection()).present(owner.table());
    Map<FieldColumn, FieldColumn> differing =
        new ConfiguredTypes(parts.dialect(), parts.connection())
            .differing(present, rules, owner.prefix());
    List<WantedRetype> wanted = new ArrayList<>();
    for (FieldColumn column : present) {
      String path = owner.prefix() + column.field();
      if ((differing.containsKey(column) || ofCommand.contains(path)) && rules.hasColumn(path)) {
        wanted.add(
            new WantedRetype(
                new TypeNotes.Key(owner.table(), column.field()),
                owner,
                column,
                differing.getOrDefault(column, column),
                ofCommand.contains(path) ? Origin.COMMAND : Origin.SETTINGS));
      }
    }
    return wanted;
  }

  boolean changesType() {
    return !next.equals(column);
  }

  Retype request(String pipeline, boolean mayLose) {
    UserType type = next.userType();
    return new Retype(
        pipeline,
        TypeNote.Phase.REQUESTED,
        next.type(),
        type == null ? "" : type.sql(),
        origin,
        mayLose);
  }

  /**
   * Whether the rows cannot supply all values. They lack the defaults of the new type, and the
   * rules for ids depend on the table's other columns. Plain JSON also shows UUIDs and binary data
   * as text, which only {@code --retype} has ruled out, by reading the collection.
   */
  boolean needsSnapshot(boolean mayLose) {
    boolean mayBeText =
        next.valueType() == ColumnType.UUID || next.valueType() == ColumnType.BINARY;
    return column.defaultValue() != null
        || FieldRules.steps(owner.prefix() + column.field()).equals(List.of(FieldRules.ID))
        || (mayBeText && (origin != Origin.COMMAND || mayLose));
  }

  /** Whether the new type holds each value of the old one, so that no row needs to be read. */
  boolean isWidening() {
    return !column.isUsers() && !next.isUsers() && next.type().accepts(column.type());
  }

  /** Returns the statements that change the table, without those that write the values. */
  List<String> statements(CatalogParts parts) throws SQLException {
    Dialect dialect = parts.dialect();
    Connection connection = parts.connection();
    if (dialect.retyping().isPublished(connection, key.table())) {
      return dialect.ddl().changeColumnTypesSql(connection, key.table(), Map.of(column, next));
    }
    FieldColumn second =
        new FieldColumn(
            next.field(),
            key.newColumn(),
            next.type(),
            false,
            false,
            next.isDeclared(),
            next.userType());
    List<String> statements =
        new ArrayList<>(
            new ColumnCatalog(dialect, connection).addSql(key.table(), List.of(second)));
    statements.addAll(dialect.retyping().replaceSql(connection, key.table(), column, second));
    return statements;
  }

  String described() {
    return "column %s of table %s".formatted(column.name(), key.table());
  }
}
