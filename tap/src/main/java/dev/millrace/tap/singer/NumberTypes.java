package dev.millrace.tap.singer;

import org.bson.BsonType;

/** MongoDB compares numbers by their value, so its four number types count as one type of key. */
public final class NumberTypes {
  private NumberTypes() {}

  /** Returns the BSON type code of INT32 for each number type, and any other code unchanged. */
  public static byte asOne(byte type) {
    boolean isOtherNumber =
        type == BsonType.INT64.getValue()
            || type == BsonType.DOUBLE.getValue()
            || type == BsonType.DECIMAL128.getValue();
    return isOtherNumber ? (byte) BsonType.INT32.getValue() : type;
  }
}
