package dev.millrace.model;

import java.util.HexFormat;
import java.util.Locale;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * A place in the change stream: a resume token, which carries its cluster time.
 *
 * <p>The token's hex text is in MongoDB's sortable KeyString encoding: the type byte {@code 82},
 * eight bytes of cluster time, the token's version, its kind, and for events the index in the
 * transaction, the collection's UUID and the document key. Sorting tokens by this text puts them in
 * the order of the stream. Cluster time alone is not unique: every event of a transaction shares
 * it.
 *
 * <p>There are two kinds of token. An <em>event</em> token names one delivered event. A
 * <em>high-water</em> token means that all events before its cluster time were delivered; events of
 * that time itself may follow.
 *
 * <p>A pipeline that scans gets no tokens from MongoDB, so Millrace makes up its positions.
 *
 * @param data the token's {@code _data}, upper-case hex
 * @param typeBits the token's {@code _typeBits}, which the server adds for some document keys and
 *     requires on resuming; null if there are none
 */
public record Position(String data, @Nullable BsonBinary typeBits) implements Comparable<Position> {
  private static final int TIME_OFFSET = 2;
  private static final int VERSION_OFFSET = 18;
  private static final int KIND_OFFSET = 22;
  private static final String HIGH_WATER_KIND = "29";

  /**
   * The hex text after the cluster time in the position of a scan. It imitates a high-water token,
   * and ends with "SCAN" in ASCII.
   */
  private static final String SCAN_SUFFIX = "2B04" + HIGH_WATER_KIND + "295343414E";

  public Position {
    if (!looksLikeToken(data)) {
      throw new IllegalArgumentException("not a resume token: " + abbreviate(data));
    }
  }

  /**
   * Creates a position from the text of a token's {@code _data}, as messages show it and users type
   * it.
   */
  public static Position of(String data) {
    return new Position(data.toUpperCase(Locale.ROOT), null);
  }

  /**
   * Creates a position from a resume token in a server's reply.
   *
   * @throws IllegalArgumentException if the document is not a resume token
   */
  public static Position of(BsonDocument token) {
    BsonValue data = token.get("_data");
    if (data == null || !data.isString()) {
      throw new IllegalArgumentException("not a resume token: it has no text in _data");
    }
    BsonValue bits = token.get("_typeBits");
    return new Position(
        data.asString().getValue(), bits != null && bits.isBinary() ? bits.asBinary() : null);
  }

  /** Creates the position of a pipeline that scans. It sorts by time, like a real token. */
  public static Position ofScan(long time) {
    return new Position(
        "82" + HexFormat.of().withUpperCase().toHexDigits(time) + SCAN_SUFFIX, null);
  }

  /** Whether {@link #ofScan} made this position. No change stream can resume from it. */
  public boolean isOfScan() {
    return data.startsWith(SCAN_SUFFIX, TIME_OFFSET + 16);
  }

  /** Whether the text has the form of a token's {@code _data}. Does not ask the server. */
  public static boolean looksLikeToken(String data) {
    if (data.length() < KIND_OFFSET + 2 || (data.length() & 1) != 0 || !data.startsWith("82")) {
      return false;
    }
    for (int i = 0; i < data.length(); i++) {
      if (!HexFormat.isHexDigit(data.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  /** Returns the resume token to send to the server. */
  public BsonDocument token() {
    BsonDocument token = new BsonDocument("_data", new BsonString(data));
    if (typeBits != null) {
      token.append("_typeBits", typeBits);
    }
    return token;
  }

  /** Returns the token's 64-bit cluster time. */
  public long clusterTime() {
    return Long.parseUnsignedLong(data, TIME_OFFSET, TIME_OFFSET + 16, 16);
  }

  /** Whether this is a high-water token rather than an event's. */
  public boolean isHighWater() {
    return data.startsWith(HIGH_WATER_KIND, KIND_OFFSET);
  }

  /**
   * Returns the high-water position of this cluster time, which contains no document key. It is
   * never after this position, so resuming from it can repeat events, but skips none.
   */
  public Position withoutDocumentKey() {
    if (isHighWater()) {
      return this;
    }
    // After the kind come the index in the transaction (0) and "not from an invalidate". From
    // version 2 on, null takes the place of the event's identifier.
    boolean isVersion1 = data.startsWith("2B02", VERSION_OFFSET);
    return new Position(
        data.substring(0, KIND_OFFSET) + HIGH_WATER_KIND + (isVersion1 ? "296E04" : "296E1404"),
        null);
  }

  /** Returns this position, or the other if that is later. */
  public Position orLater(Position other) {
    return other.compareTo(this) > 0 ? other : this;
  }

  /** Compares by the order of the change stream. */
  @Override
  public int compareTo(Position other) {
    return data.compareTo(other.data);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Position that && data.equals(that.data);
  }

  @Override
  public int hashCode() {
    return data.hashCode();
  }

  @Override
  public String toString() {
    return data;
  }

  private static String abbreviate(String text) {
    return text.length() <= 40 ? '"' + text + '"' : '"' + text.substring(0, 40) + "…\"";
  }
}
