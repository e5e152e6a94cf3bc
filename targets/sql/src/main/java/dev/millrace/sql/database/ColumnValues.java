package dev.millrace.sql.database;

import dev.millrace.table.ColumnType;
import dev.millrace.table.Utf8Text;
import dev.millrace.writer.columns.ColumnStorage;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.Conversion;
import dev.millrace.writer.columns.internal.types.UserType;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How a database stores the values of fields in columns of their own. Has no state. */
public interface ColumnValues extends ColumnStorage {
  /** Returns the SQL type that Millrace gives such a column, as in {@code CREATE TABLE}. */
  String definition(ColumnType type);

  /**
   * Returns the SQL type of a new number column that must hold this value. SQLite overrides it,
   * because it declares whole numbers and fractions differently.
   */
  default String numberDefinition(Object number) {
    return definition(ColumnType.NUMBER);
  }

  /** Returns the SQL type of a column: the one that a user has chosen, or else Millrace's. */
  default String definitionOf(FieldColumn column) {
    return definitionOfNew(column, null);
  }

  /**
   * As {@link #definitionOf}, for a column that is about to be created.
   *
   * @param number a value that the column must hold; null if none is known
   */
  default String definitionOfNew(FieldColumn column, @Nullable Object number) {
    UserType chosen = column.userType();
    if (chosen != null) {
      return chosen.sql();
    }
    return column.type() == ColumnType.NUMBER && number != null
        ? numberDefinition(number)
        : definition(column.type());
  }

  /** Returns the SQL type without a collation. */
  default String typeName(ColumnType type) {
    return definition(type).split(" ", 2)[0];
  }

  /** Whether Millrace gives a column of this type that SQL type, which has no collation. */
  default boolean isDeclaredAs(ColumnType type, @Nullable String sqlType) {
    return typeName(type).equalsIgnoreCase(sqlType);
  }

  /**
   * Returns how values reach a column that a user has declared or altered. Empty if they are
   * written as for a column of Millrace's type.
   */
  Optional<Conversion> conversion(FieldColumn column, ColumnDefinition definition);

  /** Whether the column accepts text, as {@code id} and {@code version} must. */
  default boolean acceptsText(ColumnDefinition column) {
    return true;
  }

  /** Whether the database can round the values that a column of a user's type gets. */
  default boolean mayRound(FieldColumn column) {
    return true;
  }

  /**
   * Returns an expression that a column of the {@linkplain FieldColumn#valueType value type}
   * accepts.
   *
   * @param value the SQL for this column's value
   */
  default String asValueType(FieldColumn column, String value) {
    return value;
  }

  /** Returns the SQL for a constant, to compare it with a column of this type in the database. */
  String constant(String sqlType, String expression);

  /** Returns the SQL for a constant in the form that {@link #read} gives for this type. */
  default String constant(UserType type, String expression) {
    return constant(type.sql(), expression);
  }

  /** Whether the name belongs to a system column, or is not allowed for a column. */
  boolean isReserved(String name);

  /**
   * Converts a value to its stored form.
   *
   * @param value a result of {@link ColumnType#fitted}
   * @return null if the database cannot store it
   */
  @Nullable Object stored(ColumnType type, Object value);

  @Override
  default @Nullable Object stored(FieldColumn column, Object value) {
    return stored(column.type(), value);
  }

  /**
   * Returns the storage for writing to one table. SQLite overrides it, because the declaration of a
   * number column decides which text it holds.
   */
  default ColumnStorage storageOf(Connection connection, String table) {
    return this;
  }

  /** Returns the SQL placeholder for a value of this column. JSON is bound as text. */
  String parameter(FieldColumn column);

  /** Converts a stored value to the one that is bound to {@link #parameter}. */
  static @Nullable Object bound(FieldColumn column, @Nullable Object stored) {
    return switch (stored) {
      case Utf8Text text -> text.toString();
      case byte[] json when column.type() == ColumnType.JSON ->
          new String(json, StandardCharsets.UTF_8);
      case null, default -> stored;
    };
  }

  /** Returns the expression that a query must select for {@link #read}. */
  String selected(FieldColumn column);

  /**
   * Reads column {@code at} of the row, in the form that {@link #stored} returns; null for SQL
   * NULL. A value that a user wrote can have another form.
   */
  @Nullable Object read(ResultSet row, int at, FieldColumn column) throws SQLException;

  /** Converts a stored value back to a cell's value. The result may be only an approximation. */
  Object original(ColumnType type, Object stored);

  /** The type of the column with the names of fields whose values did not fit. */
  String mismatchesType();

  /** Returns the SQL placeholder for {@code _mismatches}, which is bound as a JSON array. */
  String mismatchesParameter();

  /** Returns the expression that selects {@code _mismatches} as a JSON array. */
  String selectedMismatches();

  /**
   * Returns the SQL placeholder for Millrace's own timestamps, which are bound as ISO 8601 text.
   */
  String time();
}
