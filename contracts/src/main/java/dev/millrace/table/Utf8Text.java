package dev.millrace.table;

import dev.millrace.json.BsonBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Text that stays in UTF-8, as in BSON, so that a target can write it without conversion. */
public final class Utf8Text {
  private final byte[] bytes;

  private Utf8Text(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * @param utf8 valid UTF-8, which the caller must not modify afterwards
   */
  public static Utf8Text of(byte[] utf8) {
    return new Utf8Text(utf8);
  }

  /**
   * Copies the text of a BSON string, without its length prefix and its final NUL. Invalid UTF-8
   * becomes U+FFFD.
   *
   * @param offset the index of the four-byte length prefix
   * @param end the index after the final NUL
   */
  static Utf8Text ofBson(byte[] bson, int offset, int end) {
    byte[] copy = Arrays.copyOfRange(bson, offset + 4, end - 1);
    return new Utf8Text(
        BsonBytes.isUtf8(copy)
            ? copy
            : new String(copy, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns valid UTF-8. It is not a copy, so the caller must not modify it. */
  public byte[] bytes() {
    return bytes;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Utf8Text text && Arrays.equals(bytes, text.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
