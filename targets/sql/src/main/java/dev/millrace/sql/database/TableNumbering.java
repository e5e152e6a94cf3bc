package dev.millrace.sql.database;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * How a database numbers its tables. A table that is dropped and created again gets another number.
 */
public interface TableNumbering {
  /** A query for the {@code name} and {@code number} of each table. */
  String tablesSql();

  /**
   * A text expression that changes when this table, which has a primary key, is restored from a
   * dump.
   */
  String originSql(String table);

  /** The condition that a table was created again, given expressions for its numbers. */
  String isReplacedSql(String recorded, String present);

  /**
   * Keeps the database from using the number of an existing table again.
   *
   * @param ownTable a table of Millrace with the column {@code table_number}
   */
  default void reserveNumbers(Connection connection, String ownTable) throws SQLException {}
}
