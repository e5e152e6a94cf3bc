package dev.millrace.sql.state;

import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.Conversion;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the {@link UserType} of columns from the database's catalog, in the open transaction. */
public record UserTypes(Dialect dialect, Connection connection) {
  /**
   * Returns the same columns, with the types that users have given them. Sends no query if all have
   * Millrace's types.
   *
   * @param sqlTypes the result of {@code SqlMetadata.columnTypes} for the table
   */
  public List<FieldColumn> add(
      String table, List<FieldColumn> columns, Map<String, String> sqlTypes) throws SQLException {
    if (columns.stream().noneMatch(it -> isUsers(it, sqlTypes.get(it.name())))) {
      return columns;
    }
    Map<String, ColumnDefinition> definitions =
        dialect.metadata().columnDefinitions(connection, table);
    List<FieldColumn> typed = new ArrayList<>();
    for (FieldColumn column : columns) {
      ColumnDefinition definition = definitions.get(column.name());
      typed.add(
          definition != null && isUsers(column, sqlTypes.get(column.name()))
              ? typed(column, definition)
              : column);
    }
    return typed;
  }

  private boolean isUsers(FieldColumn column, @Nullable String sqlType) {
    return sqlType != null
        && (column.isDeclared() || !dialect.columnValues().isDeclaredAs(column.type(), sqlType));
  }

  /** Returns the column with the type that its definition has. */
  public FieldColumn typed(FieldColumn column, ColumnDefinition definition) throws SQLException {
    Optional<Conversion> conversion = dialect.columnValues().conversion(column, definition);
    if (conversion.isEmpty()) {
      return column;
    }
    UserType type =
        new UserType(
            definition.sqlType(), conversion.get(), null, hasComputedDefault(column, definition));
    FieldColumn typed = column.with(type);
    Optional<String> sql = defaultSql(column, definition);
    if (sql.isEmpty()) {
      return typed;
    }
    List<UserType.Default> found = new ArrayList<>();
    Queries.select(
        connection,
        "SELECT " + dialect.columnValues().constant(type, sql.get()),
        row ->
            Optional.ofNullable(dialect.columnValues().read(row, 1, typed))
                .ifPresent(value -> found.add(new UserType.Default(sql.get(), value))));
    return found.isEmpty()
        ? typed
        : column.with(
            new UserType(definition.sqlType(), conversion.get(), found.getFirst(), false));
  }

  /** A column that Millrace has created is NULL for a missing field, whatever its default is. */
  private static Optional<String> defaultSql(FieldColumn column, ColumnDefinition definition) {
    return definition.constantDefault().filter(any -> column.isDeclared());
  }

  private static boolean hasComputedDefault(FieldColumn column, ColumnDefinition definition) {
    return column.isDeclared() && definition.hasComputedDefault();
  }

  /**
   * Whether these columns still have the types that they were read with. After a migration has
   * added a label to an enum, or widened a column, an outdated conversion would reject values that
   * fit.
   */
  boolean areCurrent(String table, List<FieldColumn> columns) throws SQLException {
    Map<String, ColumnDefinition> definitions =
        dialect.metadata().columnDefinitions(connection, table);
    return columns.stream().allMatch(it -> isCurrent(it, definitions.get(it.name())));
  }

  private boolean isCurrent(FieldColumn column, @Nullable ColumnDefinition definition) {
    UserType type = column.userType();
    return type == null
        || (definition != null
            && definition.sqlType().equals(type.sql())
            && hasComputedDefault(column, definition) == type.hasComputedDefault()
            && dialect
                .columnValues()
                .conversion(column, definition)
                .equals(Optional.of(type.conversion()))
            && defaultSql(column, definition)
                .equals(Optional.ofNullable(type.constantDefault()).map(UserType.Default::sql)));
  }
}
