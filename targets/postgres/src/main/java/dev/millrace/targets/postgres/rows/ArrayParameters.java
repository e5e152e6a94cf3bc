package dev.millrace.targets.postgres.rows;

import dev.millrace.targets.postgres.transaction.BinaryArray;
import dev.millrace.targets.postgres.transaction.PipelinedStatements;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.Oid;

/**
 * The parameters of a statement that takes many rows: an array for each column. Encoding them needs
 * no connection, so another thread can do it while the connection is busy.
 */
public final class ArrayParameters {
  private final List<BinaryArray> arrays = new ArrayList<>();

  public void addTexts(List<? extends @Nullable String> texts) {
    byte[] @Nullable [] utf8 = new byte[texts.size()][];
    for (int i = 0; i < utf8.length; i++) {
      utf8[i] = bytes(texts.get(i));
    }
    arrays.add(BinaryArray.of(Oid.TEXT, utf8));
  }

  void addBytes(List<byte[]> values) {
    arrays.add(BinaryArray.of(Oid.BYTEA, values.toArray(byte[][]::new)));
  }

  void addFields(List<FieldColumn> columns, List<FieldValues.Fitted> rows) {
    byte[][] @Nullable [] values = new byte[columns.size()][rows.size()][];
    // Visit each row only once, because a batch does not fit into the processor's cache.
    for (int row = 0; row < rows.size(); row++) {
      @Nullable Object[] stored = rows.get(row).stored();
      for (int column = 0; column < values.length; column++) {
        values[column][row] = bytes(stored[column]);
      }
    }
    for (int column = 0; column < values.length; column++) {
      boolean isBytes = PostgresValues.travelsAs(columns.get(column)).isBytes();
      arrays.add(BinaryArray.of(isBytes ? Oid.BYTEA : Oid.TEXT, values[column]));
    }
  }

  private static byte @Nullable [] bytes(@Nullable Object stored) {
    return stored instanceof String text ? BinaryValues.text(text) : (byte[]) stored;
  }

  void addMismatches(List<FieldValues.Fitted> rows) {
    addTexts(rows.stream().map(FieldValues.Fitted::mismatches).toList());
  }

  /** Returns a copy to which more can be added. It shares the encoded arrays. */
  ArrayParameters copy() {
    ArrayParameters copy = new ArrayParameters();
    copy.arrays.addAll(arrays);
    return copy;
  }

  /** Returns the arrays in the form that this connection's statements take. */
  public Object[] on(Connection connection) throws SQLException {
    Object[] parameters = new Object[arrays.size()];
    for (int i = 0; i < parameters.length; i++) {
      parameters[i] = PipelinedStatements.parameter(connection, arrays.get(i));
    }
    return parameters;
  }
}
