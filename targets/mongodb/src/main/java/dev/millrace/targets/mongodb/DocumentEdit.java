package dev.millrace.targets.mongodb;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * What one document of a parcel comes to: first as its base says, then updated.
 *
 * @param document where the base is one
 * @param updates as the server takes them, in order
 * @param version of the document, as {@link dev.millrace.table.RowVersion} writes it
 * @param isRetry whether its only change is the automatic retry of a dead letter
 */
record DocumentEdit(
    BsonValue id,
    Base base,
    @Nullable RawBsonDocument document,
    List<RawBsonDocument> updates,
    String version,
    boolean isRetry) {
  private static final long COST = 300;

  /** What it begins as. */
  enum Base {
    /** As it is. */
    FOUND,
    /** This document. */
    WHOLE,
    /**
     * This document, in which a plain write would have the server take a name for an operator, or
     * put the present in place of an empty timestamp.
     */
    LITERAL,
    /** Nothing. */
    GONE
  }

  static DocumentEdit found(RawValue id, String version) {
    return new DocumentEdit(
        ExactBson.value(id), Base.FOUND, null, new ArrayList<>(), version, false);
  }

  static DocumentEdit gone(RawValue id, String version) {
    return new DocumentEdit(
        ExactBson.value(id), Base.GONE, null, new ArrayList<>(), version, false);
  }

  /**
   * @throws MalformedBsonException where it is no document
   */
  static DocumentEdit whole(RawValue id, RawValue document, String version) {
    Base base = isPlain(document) ? Base.WHOLE : Base.LITERAL;
    return new DocumentEdit(
        ExactBson.value(id),
        base,
        new RawBsonDocument(document.copy()),
        new ArrayList<>(),
        version,
        false);
  }

  DocumentEdit asRetry() {
    return new DocumentEdit(id, base, document, updates, version, true);
  }

  /** Updates it further. */
  DocumentEdit then(List<RawBsonDocument> more, String next) {
    updates.addAll(more);
    return new DocumentEdit(id, base, document, updates, next, false);
  }

  /** Whether an insert stores the document unchanged. */
  static boolean isPlain(RawValue document) {
    byte[] bytes = document.bytes();
    int from = document.offset();
    int last = BsonBytes.documentEnd(bytes, from, from + document.length()) - 1;
    boolean plain = true;
    int at = from + 4;
    while (at < last) {
      int value = BsonBytes.cstringEnd(bytes, at + 1, last) + 1;
      int next = BsonBytes.skipValue(bytes[at], bytes, value, last);
      plain &=
          bytes[at + 1] != '$'
              && (bytes[at] != BsonBytes.TIMESTAMP || BsonBytes.readInt64(bytes, value) != 0);
      at = next;
    }
    return plain;
  }

  /** What it takes in memory, roughly. */
  long bytes() {
    long bytes = COST + size(document);
    for (RawBsonDocument update : updates) {
      bytes += size(update);
    }
    return bytes;
  }

  private static int size(@Nullable RawBsonDocument document) {
    return document == null ? 0 : document.getByteBuffer().remaining();
  }

  /** The filter for this document. */
  BsonDocument byId() {
    BsonDocument filter = new BsonDocument("_id", id);
    return id.isObjectId() || id.isNumber() ? filter : ExactBson.encode(filter);
  }
}
