package dev.millrace.targets.mongodb.definitions;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.BulkWriteOptions;
import com.mongodb.client.model.InsertOneModel;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.WriteModel;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.targets.mongodb.client.DocumentEdit;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.ByteBuf;
import org.bson.RawBsonDocument;

/** Inserts documents unchanged, outside transactions, into a collection without other writers. */
public final class DocumentCopy {
  public static final int MAX_DOCUMENTS = 1_000;
  private static final long MAX_BYTES = 8L << 20;

  private final TargetClient target;
  private final MongoCollection<RawBsonDocument> into;
  private final Definition definition;
  private final List<WriteModel<RawBsonDocument>> waiting = new ArrayList<>();
  private long bytes;

  public DocumentCopy(TargetClient target, Definition into) {
    this.target = target;
    this.into = target.collection(into.name()).withDocumentClass(RawBsonDocument.class);
    this.definition = into;
  }

  public void add(RawValue document) {
    RawBsonDocument raw = new RawBsonDocument(document.copy());
    // Use an upsert for a document that a plain insert would not store unchanged. A time series
    // accepts no upsert, so it always gets an insert.
    if (definition.kind() == Definition.Kind.TIME_SERIES || DocumentEdit.isPlain(document)) {
      waiting.add(new InsertOneModel<>(raw));
    } else {
      waiting.add(
          new UpdateOneModel<>(
              ExactBson.encode(new BsonDocument("_id", ExactBson.id(raw))),
              List.of(new BsonDocument("$replaceWith", new BsonDocument("$literal", raw))),
              new UpdateOptions().upsert(true)));
    }
    bytes += document.length();
    if (waiting.size() >= MAX_DOCUMENTS || bytes >= MAX_BYTES) {
      flush();
    }
  }

  public void flush() {
    if (!waiting.isEmpty()) {
      // Insertion order matters only in a capped collection, and ordered writes to shards are
      // slow.
      into.bulkWrite(waiting, new BulkWriteOptions().ordered(definition.isCapped()));
      target.noteProgress();
    }
    waiting.clear();
    bytes = 0;
  }

  public static RawValue bytesOf(RawBsonDocument document) {
    ByteBuf bytes = document.getByteBuffer();
    return RawValue.document(bytes.array(), bytes.position(), bytes.remaining());
  }
}
