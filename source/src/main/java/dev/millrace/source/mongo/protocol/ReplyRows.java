package dev.millrace.source.mongo.protocol;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Iterates over the documents of a reply as snapshot rows, which are views of its bytes. */
public final class ReplyRows implements Iterable<Row> {
  private static final byte[] ID = "_id".getBytes(StandardCharsets.US_ASCII);

  private final byte[] bytes;

  /**
   * The offset of each document. Computed once, because a scan of the reply misses the CPU cache.
   */
  private final int[] documents;

  private final UnaryOperator<RawValue> withoutPrivate;
  private final int first;
  private final int sent;
  private int end;

  /**
   * @param maxRows the maximum number of documents in the reply
   * @param after leading rows with this {@code _id} are skipped; null skips none
   * @param withoutPrivate hides the private fields of a document
   */
  public ReplyRows(
      RawReply reply,
      int maxRows,
      @Nullable BsonValue after,
      UnaryOperator<RawValue> withoutPrivate) {
    this.withoutPrivate = withoutPrivate;
    this.bytes = reply.bytes;
    this.documents = new int[maxRows];
    int found = 0;
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
      documents[found++] = at.next();
    }
    this.end = found;
    this.sent = found;
    int skipped = 0;
    while (after != null && skipped < found && hasId(after, documents[skipped])) {
      skipped++;
    }
    this.first = skipped;
  }

  /**
   * Keeps only the first row of each {@code _id}, because several shards can have the same one. The
   * rows must be sorted by {@code _id}.
   *
   * @param repeated gets the ids that came more than once
   */
  public void leaveOutRepeats(Consumer<RawValue> repeated) {
    String previous = null;
    end = first;
    for (int i = 0; i < sent; i++) {
      RawValue id = row(documents[i]).id();
      String key = CanonicalKey.of(id);
      if (key.equals(previous)) {
        repeated.accept(id);
      } else if (i >= first) {
        documents[end++] = documents[i];
      }
      previous = key;
    }
  }

  private boolean hasId(BsonValue id, int document) {
    return CanonicalKey.of(row(document).id()).equals(CanonicalKey.of(id));
  }

  /** The number of documents in the reply, including skipped ones. */
  public int sent() {
    return sent;
  }

  public int count() {
    return end - first;
  }

  /** A copy of the last row's {@code _id}, which does not retain the reply; null without rows. */
  public @Nullable BsonValue last() {
    return count() == 0 ? null : ExactBson.value(row(documents[end - 1]).id());
  }

  @Override
  public Iterator<Row> iterator() {
    return new Iterator<>() {
      private int next = first;

      @Override
      public boolean hasNext() {
        return next < end;
      }

      @Override
      public Row next() {
        if (next >= end) {
          throw new NoSuchElementException();
        }
        RawValue document = withoutPrivate.apply(document(documents[next++]));
        return row(document.bytes(), document.offset());
      }
    };
  }

  private RawValue document(int at) {
    return RawValue.document(bytes, at, BsonBytes.readInt32(bytes, at));
  }

  private Row row(int document) {
    return row(bytes, document);
  }

  /** Returns the document at this offset as a row. */
  public static Row row(byte[] bytes, int document) {
    int field = BsonBytes.findField(bytes, document, ID);
    if (field < 0) {
      throw Failure.fatal("MR-SOURCE-ROW", "MongoDB sent a document without its _id");
    }
    int value = field + ID.length + 2;
    int end = BsonBytes.skipValue(bytes[field], bytes, value);
    return new Row(
        new RawValue(bytes[field], bytes, value, end - value),
        RawValue.document(bytes, document, BsonBytes.readInt32(bytes, document)));
  }
}
