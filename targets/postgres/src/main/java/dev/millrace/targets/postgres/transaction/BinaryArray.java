package dev.millrace.targets.postgres.transaction;

import java.nio.ByteBuffer;
import java.sql.Array;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.Oid;
import org.postgresql.jdbc.PgArray;
import org.postgresql.jdbc.PreferQueryMode;

/** A {@code text[]} or {@code bytea[]} in the format that the server's {@code array_recv} reads. */
public final class BinaryArray {
  /** The dimensions, whether any element is null, their type, their number, and the first index. */
  private static final int HEADER_BYTES = 5 * Integer.BYTES;

  private static final int NULL = -1;

  private final int arrayType;
  private final byte[] bytes;

  private BinaryArray(int arrayType, byte[] bytes) {
    this.arrayType = arrayType;
    this.bytes = bytes;
  }

  /**
   * @param elementType {@link Oid#BYTEA}, or {@link Oid#TEXT} for elements in UTF-8
   */
  public static BinaryArray of(int elementType, byte[] @Nullable [] elements) {
    long size = HEADER_BYTES + (long) Integer.BYTES * elements.length;
    boolean hasNull = false;
    for (byte[] element : elements) {
      size += element == null ? 0 : element.length;
      hasNull |= element == null;
    }
    ByteBuffer array = ByteBuffer.allocate(Math.toIntExact(size));
    array.putInt(1).putInt(hasNull ? 1 : 0).putInt(elementType).putInt(elements.length).putInt(1);
    for (byte[] element : elements) {
      if (element == null) {
        array.putInt(NULL);
      } else {
        array.putInt(element.length).put(element);
      }
    }
    return new BinaryArray(
        elementType == Oid.TEXT ? Oid.TEXT_ARRAY : Oid.BYTEA_ARRAY, array.array());
  }

  /** Returns the encoded array, which the caller must not modify. */
  public byte[] bytes() {
    return bytes;
  }

  Array asParameter(BaseConnection connection) throws SQLException {
    PgArray binary = new PgArray(connection, arrayType, bytes);
    // The simple protocol has only text.
    return connection.getPreferQueryMode() == PreferQueryMode.SIMPLE
        ? new PgArray(connection, arrayType, binary.toString())
        : binary;
  }
}
