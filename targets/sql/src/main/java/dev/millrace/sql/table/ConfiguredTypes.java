package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Applies the setting {@code types} to columns, in the open transaction. */
public record ConfiguredTypes(Dialect dialect, Connection connection) {
  /** Fails unless the database has each SQL type that the settings name. */
  public void requireKnown(ColumnRules rules) throws SQLException {
    Set<String> names = new TreeSet<>(rules.usual().sqlTypes().values());
    rules.named().values().forEach(it -> names.addAll(it.sqlTypes().values()));
    for (String name : names) {
      var _ = dialect.metadata().namedType(connection, name);
    }
  }

  /**
   * Returns these new columns, with the SQL types that the settings name.
   *
   * @param prefix for a child table, the array's path and a dot; otherwise empty
   */
  List<FieldColumn> apply(List<FieldColumn> columns, FieldRules rules, String prefix)
      throws SQLException {
    List<FieldColumn> typed = new ArrayList<>();
    for (FieldColumn column : columns) {
      String name = rules.sqlTypes().get(prefix + column.field());
      typed.add(name == null ? column : withSqlType(column, name));
    }
    return typed;
  }

  public FieldColumn withSqlType(FieldColumn column, String name) throws SQLException {
    UserType type = dialect.metadata().namedType(connection, name);
    return new FieldColumn(column.field(), column.name(), type.conversion().valueType())
        .asDeclared()
        .with(type);
  }

  /** Returns the columns that have other types than configured, each with what it should be. */
  public Map<FieldColumn, FieldColumn> differing(
      List<FieldColumn> present, FieldRules rules, String prefix) throws SQLException {
    Map<FieldColumn, FieldColumn> differing = new LinkedHashMap<>();
    for (FieldColumn column : present) {
      String name = rules.sqlTypes().get(prefix + column.field());
      ColumnType type = rules.type(prefix + column.field(), column.type());
      if (name != null) {
        FieldColumn wanted = withSqlType(column, name);
        if (!dialect.metadata().isSameType(connection, sqlType(column), sqlType(wanted))) {
          differing.put(column, wanted);
        }
      } else if (type != column.type()) {
        differing.put(column, new FieldColumn(column.field(), column.name(), type));
      }
    }
    return differing;
  }

  private String sqlType(FieldColumn column) {
    UserType type = column.userType();
    return type == null ? dialect.columnValues().typeName(column.type()) : type.sql();
  }
}
