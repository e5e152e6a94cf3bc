package dev.millrace.writer.columns.internal.types;

import org.jspecify.annotations.Nullable;

/**
 * The SQL type that a user has given a column, by declaring or altering it, or in the setting
 * {@code types}. It comes from the database's catalog, and Millrace does not record it.
 *
 * @param sql the type as in {@code CREATE TABLE}
 * @param constantDefault what the column has for a document without the field; null for SQL NULL
 * @param hasComputedDefault whether the database computes that value instead, as with {@code now()}
 */
public record UserType(
    String sql,
    Conversion conversion,
    @Nullable Default constantDefault,
    boolean hasComputedDefault) {
  /** A type without a default. */
  public UserType(String sql, Conversion conversion) {
    this(sql, conversion, null, false);
  }

  /**
   * @param sql the expression in the column's definition
   * @param value its result, as the database returns it
   */
  public record Default(String sql, Object value) {}
}
