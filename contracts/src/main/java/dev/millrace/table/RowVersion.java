package dev.millrace.table;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Event;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The version of a row, as text that sorts like the change stream. It shows which event or snapshot
 * read last wrote the row. It has 16 hex digits of cluster time, then 8 of the operation's index in
 * its transaction. The index is needed because the events of a transaction share one cluster time.
 * A snapshot row gets {@link #afterAll} of the time at which it was read.
 *
 * <p>An event's version comes from the hex text of its resume token. After {@code 82} and eight
 * bytes of time, the token has three numbers: its version, its kind, and the index. They use
 * MongoDB's key string encoding: {@code 29} is 0, and {@code 2B}, {@code 2C} and so on are followed
 * by one, two or more bytes that hold twice the number.
 */
public final class RowVersion {
  private static final byte[] DATA = {'_', 'd', 'a', 't', 'a'};
  private static final int TIME_AT = 2;
  private static final int TIME_DIGITS = 16;
  private static final int INDEX_DIGITS = 8;
  private static final int ZERO = 0x29;
  private static final int EIGHT_BYTES = 0x32;

  /** Sorts after every real index in a transaction. */
  private static final String LAST = "FFFFFFFF";

  private static final HexFormat UPPER = HexFormat.of().withUpperCase();

  private RowVersion() {}

  /**
   * Returns a version that sorts after all events of this cluster time, and before all later ones.
   */
  public static String afterAll(long time) {
    return digits(time) + LAST;
  }

  /**
   * Whether {@code afterAll} made this version. For a row, this means that it comes from a snapshot
   * or a re-read of its document, not from a change event.
   */
  public static boolean isOfSnapshot(String version) {
    return version.endsWith(LAST);
  }

  /** Formats a cluster time as the 16 hex digits with which a version begins. */
  public static String digits(long time) {
    return UPPER.toHexDigits(time);
  }

  /** Formats a version's time for display, such as {@code 2026-11-21T12:00:00Z}. */
  public static String instant(String version) {
    return ClusterTime.iso(HexFormat.fromHexDigitsToLong(version, 0, TIME_DIGITS));
  }

  /**
   * Returns a version's cluster time; {@link ClusterTime#NONE} for an invalid version, such as one
   * that a user wrote.
   */
  public static long time(@Nullable String version) {
    try {
      return version == null
          ? ClusterTime.NONE
          : HexFormat.fromHexDigitsToLong(version, 0, TIME_DIGITS);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return ClusterTime.NONE;
    }
  }

  /**
   * @throws MillraceException {@code Fatal} if the resume token does not have the format of an
   *     event token
   */
  public static String of(Event event) {
    RawValue token = event.token();
    int field = BsonBytes.findField(token.bytes(), token.offset(), DATA);
    if (field < 0 || token.bytes()[field] != BsonBytes.STRING) {
      throw unreadable(event, null);
    }
    int text = field + DATA.length + 2;
    int length = BsonBytes.readInt32(token.bytes(), text) - 1;
    return of(new Hex(token.bytes(), text + 4, length), event);
  }

  private static String of(Hex hex, Event event) {
    try {
      byte[] version = new byte[TIME_DIGITS + INDEX_DIGITS];
      for (int i = 0; i < TIME_DIGITS; i++) {
        version[i] = upper(hex.digitAt(TIME_AT + i));
      }
      hex.at = TIME_AT + TIME_DIGITS;
      hex.number();
      hex.number();
      long index = hex.number();
      for (int i = version.length - 1; i >= TIME_DIGITS; i--) {
        version[i] = upper((int) (index & 0xf));
        index >>>= 4;
      }
      return new String(version, StandardCharsets.ISO_8859_1);
    } catch (IndexOutOfBoundsException | NumberFormatException e) {
      throw unreadable(event, e);
    }
  }

  private static byte upper(int digit) {
    return (byte) (digit < 10 ? '0' + digit : 'A' + digit - 10);
  }

  private static MillraceException unreadable(Event event, @Nullable Throwable cause) {
    return Failure.fatal(
        "MR-SOURCE-EVENT",
        "the resume token of a change in %s has an unknown format".formatted(event.namespace()),
        cause);
  }

  /** Reads hexadecimal ASCII text from a byte array, from left to right. */
  private static final class Hex {
    private final byte[] bytes;
    private final int offset;
    private final int length;
    private int at;

    Hex(byte[] bytes, int offset, int length) {
      this.bytes = bytes;
      this.offset = offset;
      this.length = length;
    }

    int digitAt(int index) {
      if (index >= length) {
        throw new IndexOutOfBoundsException(index);
      }
      int digit = Character.digit(bytes[offset + index], 16);
      if (digit < 0) {
        throw new NumberFormatException("not hex");
      }
      return digit;
    }

    private int nextByte() {
      int value = digitAt(at) << 4 | digitAt(at + 1);
      at += 2;
      return value;
    }

    /** Reads a non-negative integer in MongoDB's key string encoding. */
    long number() {
      int type = nextByte();
      if (type < ZERO || type == ZERO + 1 || type > EIGHT_BYTES) {
        throw new NumberFormatException("not an integer");
      }
      long twice = 0;
      for (int left = Math.max(0, type - ZERO - 1); left > 0; left--) {
        twice = twice << 8 | nextByte();
      }
      return twice >>> 1;
    }
  }
}
