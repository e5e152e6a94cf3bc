package dev.millrace.source.mongo.protocol;

import dev.millrace.json.BsonBytes;
import java.util.NoSuchElementException;

/**
 * Iterates over the offsets of the documents in a reply. They are the elements of a BSON array,
 * which has its length, then for each element a type byte, a name and the document, and then a
 * zero.
 */
public final class ReplyOffsets {
  private static final int ARRAY_LENGTH_BYTES = 4;
  private static final int TYPE_BYTES = 1;
  private static final byte END_OF_ARRAY = 0;

  private final byte[] bytes;
  private final boolean hasArray;

  /** The offset of the next element's type byte, or of the end of the array. */
  private int element;

  public ReplyOffsets(RawReply reply) {
    bytes = reply.bytes;
    hasArray = reply.batchStart != 0;
    element = reply.batchStart + ARRAY_LENGTH_BYTES;
  }

  /** Starts after the document at this offset. */
  public ReplyOffsets(RawReply reply, int document) {
    bytes = reply.bytes;
    hasArray = true;
    element = endOf(document);
  }

  public boolean hasNext() {
    return hasArray && bytes[element] != END_OF_ARRAY;
  }

  public int next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    int endOfName = BsonBytes.cstringEnd(bytes, element + TYPE_BYTES, bytes.length);
    int document = endOfName + 1;
    element = endOf(document);
    return document;
  }

  /** A document begins with its length. */
  private int endOf(int document) {
    return document + BsonBytes.readInt32(bytes, document);
  }

  public static int count(RawReply reply) {
    int documents = 0;
    for (ReplyOffsets all = new ReplyOffsets(reply); all.hasNext(); all.next()) {
      documents++;
    }
    return documents;
  }
}
