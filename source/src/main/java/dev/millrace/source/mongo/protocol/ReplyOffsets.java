package dev.millrace.source.mongo.protocol;

import dev.millrace.json.BsonBytes;
import java.util.NoSuchElementException;

/** Iterates over the offsets of the documents in a reply. */
public final class ReplyOffsets {
  private final byte[] bytes;
  private int at;

  public ReplyOffsets(RawReply reply) {
    bytes = reply.bytes;
    at = reply.batchStart + 4;
  }

  /** Starts after the document at this offset. */
  public ReplyOffsets(RawReply reply, int document) {
    bytes = reply.bytes;
    at = document + BsonBytes.readInt32(bytes, document);
  }

  public boolean hasNext() {
    return at > 4 && bytes[at] != 0;
  }

  public int next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    int document = BsonBytes.cstringEnd(bytes, at + 1, bytes.length) + 1;
    at = document + BsonBytes.readInt32(bytes, document);
    return document;
  }

  public static int count(RawReply reply) {
    int documents = 0;
    for (ReplyOffsets all = new ReplyOffsets(reply); all.hasNext(); all.next()) {
      documents++;
    }
    return documents;
  }
}
