package dev.millrace.json;

import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/**
 * A placeholder for a row of a MongoDB view that the server cannot compute. It is a document with
 * the row's {@code _id} and a second field of an invalid BSON type, so no target can mistake it for
 * data. A target either stores it as a dead letter, or stops the pipeline.
 */
public final class FailedRow {
  /** BSON has no type with this number. */
  private static final byte INVALID_TYPE = 0x7E;

  public static final String CODE = "MR-VIEW-ROW";
  public static final String REASON =
      "a row that MongoDB cannot compute: an expression fails, the row exceeds 16 MB, or it takes more than 25 s. To see which, find its _id in the view with mongosh";

  /** The name of the invalid field, which distinguishes a failed row from damaged BSON. */
  private static final String NAME = "failedRow";

  /** The bytes that mark a failed row: the type and the name of the invalid field. */
  private static final byte[] MARK =
      ((char) INVALID_TYPE + NAME + '\0').getBytes(StandardCharsets.US_ASCII);

  private FailedRow() {}

  public static RawValue of(BsonValue id) {
    byte[] bytes = RawValue.of(new BsonDocument("_id", id).append(NAME, BsonNull.VALUE)).copy();
    bytes[bytes.length - 1 - MARK.length] = INVALID_TYPE;
    return RawValue.document(bytes, 0, bytes.length);
  }

  /**
   * Whether the bytes just before {@code valueOffset} are the invalid type and the field name that
   * mark a failed row. Call it for a value whose BSON type is unknown.
   */
  static boolean isMarkBefore(byte[] bytes, int valueOffset) {
    return valueOffset >= MARK.length
        && valueOffset <= bytes.length
        && Arrays.equals(bytes, valueOffset - MARK.length, valueOffset, MARK, 0, MARK.length);
  }

  /** Whether the document is a failed row: its second field has the invalid type. */
  public static boolean is(RawValue document) {
    byte[] bytes = document.bytes();
    int firstField = document.offset() + Integer.BYTES;
    if (bytes[firstField] == 0) {
      return false;
    }
    int valueOffset = BsonBytes.cstringEnd(bytes, firstField + 1, bytes.length) + 1;
    return bytes[BsonBytes.skipValue(bytes[firstField], bytes, valueOffset)] == INVALID_TYPE;
  }
}
