package dev.millrace.targets.sqlite;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declared types of a column of numbers, from narrow to wide. No single one serves all readers,
 * so a column has the narrowest that suits the values it has held.
 */
enum NumberDeclaration {
  /** Integers that a double holds exactly, so that the column can become {@link #REAL}. */
  INTEGER("INTEGER"),
  /** Integers, some of which a double would round. */
  BIGINT("BIGINT"),
  /** Doubles or decimals. In the integer types, SQLite would turn 25.0 into 25. */
  REAL("REAL"),
  /** Both large integers and doubles. Without a type, SQLite stores each value as it is. */
  MIXED(""),
  /**
   * The type in tables of older versions, until {@code tables upgrade}. SQLite turns 25.0 into 25,
   * and DuckDB reads all values as doubles.
   */
  NUMERIC("NUMERIC");

  /** Up to this magnitude, a double holds every integer. */
  static final long EXACT_IN_DOUBLE = 1L << 53;

  private final String sql;

  NumberDeclaration(String sql) {
    this.sql = sql;
  }

  String sql() {
    return sql;
  }

  /** Empty for a type that Millrace does not declare. */
  static Optional<NumberDeclaration> named(@Nullable String sql) {
    return Stream.of(values()).filter(it -> it.sql.equalsIgnoreCase(sql)).findFirst();
  }

  /** Returns the narrowest declaration for a result of {@link SqliteValues#stored}. */
  static NumberDeclaration of(@Nullable Object stored) {
    if (stored instanceof Long whole && (whole > EXACT_IN_DOUBLE || whole < -EXACT_IN_DOUBLE)) {
      return BIGINT;
    }
    return stored instanceof Double ? REAL : INTEGER;
  }

  /** Returns the narrowest declaration for the values of both. */
  NumberDeclaration with(NumberDeclaration other) {
    if (compareTo(other) > 0) {
      return other.with(this);
    }
    return this == BIGINT && other == REAL ? MIXED : other;
  }
}
