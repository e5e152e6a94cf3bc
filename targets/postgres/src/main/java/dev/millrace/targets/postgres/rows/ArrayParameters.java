package dev.millrace.targets.postgres.rows;

import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.sql.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parameters of a statement that takes many rows: an array for each column. */
public final class ArrayParameters {
  private final Connection connection;
  private final List<Array> arrays = new ArrayList<>();

  public ArrayParameters(Connection connection) {
    this.connection = connection;
  }

  public void addTexts(List<? extends @Nullable String> texts) throws SQLException {
    arrays.add(connection.createArrayOf("text", texts.toArray(String[]::new)));
  }

  void addBytes(List<byte[]> values) throws SQLException {
    arrays.add(connection.createArrayOf("bytea", values.toArray(byte[][]::new)));
  }

  void addFields(List<FieldColumn> columns, List<FieldValues.Fitted> rows) throws SQLException {
    @Nullable Object[][] values = new Object[columns.size()][];
    for (int column = 0; column < values.length; column++) {
      values[column] =
          PostgresValues.travelsAs(columns.get(column)).isBytes()
              ? new byte[rows.size()][]
              : new String[rows.size()];
    }
    // Visit each row only once, because a batch does not fit into the processor's cache.
    for (int row = 0; row < rows.size(); row++) {
      @Nullable Object[] stored = rows.get(row).stored();
      for (int column = 0; column < values.length; column++) {
        values[column][row] = stored[column];
      }
    }
    for (@Nullable Object[] column : values) {
      arrays.add(connection.createArrayOf(column instanceof byte[][] ? "bytea" : "text", column));
    }
  }

  void addMismatches(List<FieldValues.Fitted> rows) throws SQLException {
    addTexts(rows.stream().map(FieldValues.Fitted::mismatches).toList());
  }

  public Object[] all() {
    return arrays.toArray();
  }
}
