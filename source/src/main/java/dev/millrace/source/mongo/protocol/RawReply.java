package dev.millrace.source.mongo.protocol;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoDatabase;
import dev.millrace.json.BsonBytes;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import org.bson.BsonArray;
import org.bson.BsonBinaryReader;
import org.bson.BsonDocument;
import org.bson.BsonReader;
import org.bson.BsonTimestamp;
import org.bson.BsonType;
import org.bson.BsonWriter;
import org.bson.RawBsonDocument;
import org.bson.codecs.Codec;
import org.bson.codecs.DecoderContext;
import org.bson.codecs.EncoderContext;
import org.bson.codecs.configuration.CodecRegistries;
import org.bson.codecs.configuration.CodecRegistry;
import org.bson.io.BsonInput;

/**
 * The raw BSON of a reply to {@code aggregate}, {@code find} or {@code getMore}. It locates the
 * cursor's fields, but decodes no event or document.
 */
public final class RawReply {
  private static final CodecRegistry REGISTRY =
      CodecRegistries.fromProviders(
          CodecRegistries.fromCodecs(new RawReplyCodec()),
          com.mongodb.MongoClientSettings.getDefaultCodecRegistry());

  public final byte[] bytes;

  /** The cursor's id; 0 if the server has closed the cursor. */
  public long cursorId;

  /**
   * The offset at which the array of events or documents starts. It and {@code batchEnd} are 0 if
   * the reply has no such array.
   */
  int batchStart;

  int batchEnd;

  /** The cluster time at which the cursor reads; 0 if the reply has none. */
  public long atClusterTime;

  private int cursorAt;
  private int tokenAt;
  private long operationTime;
  private long clusterTime;

  public RawReply(byte[] bytes) {
    this.bytes = bytes;
    for (int at = 4; bytes[at] != 0; ) {
      byte type = bytes[at];
      int name = at + 1;
      int value = BsonBytes.cstringEnd(bytes, name, bytes.length) + 1;
      if (named(name, value, "cursor")) {
        readCursor(value);
      } else if (named(name, value, "operationTime")) {
        operationTime = BsonBytes.readInt64(bytes, value);
      } else if (named(name, value, "$clusterTime")) {
        clusterTime =
            new RawBsonDocument(bytes, value, bytes.length - value)
                .getTimestamp("clusterTime")
                .getValue();
      }
      at = BsonBytes.skipValue(type, bytes, value);
    }
  }

  private void readCursor(int document) {
    cursorAt = document;
    for (int at = document + 4; bytes[at] != 0; ) {
      byte type = bytes[at];
      int name = at + 1;
      int value = BsonBytes.cstringEnd(bytes, name, bytes.length) + 1;
      int end = BsonBytes.skipValue(type, bytes, value);
      if (named(name, value, "id")) {
        cursorId = BsonBytes.readInt64(bytes, value);
      } else if (named(name, value, "nextBatch") || named(name, value, "firstBatch")) {
        batchStart = value;
        batchEnd = end;
      } else if (named(name, value, "postBatchResumeToken")) {
        tokenAt = value;
      } else if (named(name, value, "atClusterTime")) {
        atClusterTime = BsonBytes.readInt64(bytes, value);
      }
      at = end;
    }
  }

  private boolean named(int from, int afterZero, String name) {
    if (afterZero - 1 - from != name.length()) {
      return false;
    }
    for (int i = 0; i < name.length(); i++) {
      if (bytes[from + i] != name.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  public boolean hasDocuments() {
    return batchEnd - batchStart > 5;
  }

  /**
   * Truncates this reply after the event at this offset. The stream continues with {@code
   * nextCursor}, which delivers the later events.
   */
  public void endWith(int event, long nextCursor) {
    batchEnd = event + BsonBytes.readInt32(bytes, event) + 1;
    bytes[batchEnd - 1] = 0;
    tokenAt = new EventFields(bytes, event).tokenAt;
    cursorId = nextCursor;
  }

  /** Returns a copy with other events. */
  RawReply withBatch(BsonArray events) {
    RawValue array =
        Objects.requireNonNull(
            BsonBytes.valueAt(RawValue.of(new BsonDocument("events", events)), "events"));
    int growth = array.length() - (batchEnd - batchStart);
    return new RawReply(
        ByteBuffer.allocate(bytes.length + growth)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(bytes, 0, batchStart)
            .put(array.bytes(), array.offset(), array.length())
            .put(bytes, batchEnd, bytes.length - batchEnd)
            .putInt(0, bytes.length + growth)
            .putInt(cursorAt, BsonBytes.readInt32(bytes, cursorAt) + growth)
            .array());
  }

  /** The position after this reply: its post-batch resume token. */
  public Position position() {
    if (tokenAt == 0) {
      throw Failure.fatal(
          "MR-SOURCE-VERSION",
          "this MongoDB server sends no post-batch resume tokens: Millrace requires MongoDB 6.0 or newer");
    }
    return Position.of(
        RawValue.document(bytes, tokenAt, BsonBytes.readInt32(bytes, tokenAt)).toDocument());
  }

  /** No document of this reply is newer than this time. */
  public long readAt() {
    return ClusterTime.later(atClusterTime, operationTime);
  }

  /** The server's newest cluster time, even if no majority has the writes up to it. */
  public BsonTimestamp newestTime() {
    return new BsonTimestamp(ClusterTime.later(clusterTime, operationTime));
  }

  /** For a majority read, the newest time that a majority has; 0 on a standalone server. */
  public BsonTimestamp operationTime() {
    return new BsonTimestamp(operationTime);
  }

  /** Runs a cursor command on the member that the database's read preference selects. */
  public static RawReply run(MongoDatabase database, ClientSession session, BsonDocument command) {
    return database
        .withCodecRegistry(REGISTRY)
        .runCommand(
            session, ExactBson.encode(command), database.getReadPreference(), RawReply.class);
  }

  /** As {@link #run(MongoDatabase, ClientSession, BsonDocument)}, in an implicit session. */
  public static RawReply run(MongoDatabase database, BsonDocument command) {
    return database
        .withCodecRegistry(REGISTRY)
        .runCommand(ExactBson.encode(command), database.getReadPreference(), RawReply.class);
  }

  /**
   * Copies the reply out of the driver's buffers, once and into an array of just its size; the
   * driver's own raw codec copies through a buffer that doubles as it grows.
   */
  private static final class RawReplyCodec implements Codec<RawReply> {
    /**
     * The reply is copied in slices of this size. Larger copies bypass the CPU cache, which would
     * slow down reading the documents.
     */
    private static final int SLICE_BYTES = 256 << 10;

    @Override
    public RawReply decode(BsonReader reader, DecoderContext context) {
      if (reader.getCurrentBsonType() == BsonType.NULL) {
        throw new IllegalStateException("a reply without a body");
      }
      BsonInput input = ((BsonBinaryReader) reader).getBsonInput();
      int size = input.readInt32();
      byte[] bytes = new byte[size];
      bytes[0] = (byte) size;
      bytes[1] = (byte) (size >>> 8);
      bytes[2] = (byte) (size >>> 16);
      bytes[3] = (byte) (size >>> 24);
      for (int at = 4; at < size; at += SLICE_BYTES) {
        input.readBytes(bytes, at, Math.min(SLICE_BYTES, size - at));
      }
      return new RawReply(bytes);
    }

    @Override
    public void encode(BsonWriter writer, RawReply value, EncoderContext context) {
      throw new IllegalStateException("replies are only read");
    }

    @Override
    public Class<RawReply> getEncoderClass() {
      return RawReply.class;
    }
  }
}
