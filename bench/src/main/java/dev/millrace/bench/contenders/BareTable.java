package dev.millrace.bench.contenders;

import dev.millrace.bench.setup.Scenario;
import java.sql.SQLException;
import java.util.List;

/**
 * A baseline table: it has the layout and durability of Millrace's tables, but only a driver writes
 * to it.
 */
interface BareTable extends AutoCloseable {
  /** The version of every row. */
  String VERSION = "0000000000000001-ffffffff";

  /** Upserts rows, in the open transaction if the database has transactions. */
  void upsert(List<String> ids, List<Json> documents) throws SQLException;

  /** Returns when the upserted rows are durable. */
  void commit() throws SQLException;

  @Override
  void close() throws SQLException;

  /** A document in both forms that drivers take. */
  @SuppressWarnings("ArrayRecordComponent") // carried, never compared
  record Json(byte[] utf8, String text) {}

  @FunctionalInterface
  interface Opener {
    BareTable open(Scenario scenario) throws SQLException;
  }
}
