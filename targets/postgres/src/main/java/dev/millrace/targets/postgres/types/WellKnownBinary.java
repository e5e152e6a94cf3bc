package dev.millrace.targets.postgres.types;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Passes binary data to a {@code geometry} or {@code geography} of PostGIS, which parses it as WKB.
 * The server prints it in its own notation, so a comparison shows only whether the column has a
 * value.
 */
record WellKnownBinary(String castType) implements PostgresConversion {
  @Override
  public ColumnType valueType() {
    return ColumnType.BINARY;
  }

  @Override
  public @Nullable String stored(Cell cell) {
    return cell.type() == ColumnType.BINARY && cell.value() instanceof byte[] bytes
        ? HexFormat.of().formatHex(bytes)
        : null;
  }

  @Override
  public Object comparable(Object value) {
    return new byte[0];
  }

  @Override
  public boolean isComparable() {
    return false;
  }

  @Override
  public boolean mayBeRejected() {
    return true;
  }
}
