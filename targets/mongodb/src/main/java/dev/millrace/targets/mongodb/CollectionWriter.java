package dev.millrace.targets.mongodb;

import com.mongodb.client.ClientSession;
import dev.millrace.model.Failure;
import dev.millrace.targets.mongodb.TargetClient.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;

/**
 * Writes the documents of one collection in the open transaction. It replaces existing documents
 * and inserts the others. For a snapshot of new documents, that takes 60% of the time of upserts.
 */
final class CollectionWriter {
  private final TargetClient target;
  private final ClientSession in;
  private final TargetCollection at;

  CollectionWriter(TargetClient target, ClientSession in, TargetCollection at) {
    this.target = target;
    this.in = in;
    this.at = at;
  }

  /**
   * @param there the keys of the documents that exist in the target
   * @param moving whether to delete the old documents before writing any, so that a unique value
   *     can move from one document to another
   * @throws RejectedDocumentException if the collection rejects a document
   */
  void write(Map<String, DocumentEdit> edits, Set<String> there, boolean moving) {
    List<Statement> deletes = new ArrayList<>();
    List<Statement> inserts = new ArrayList<>();
    List<Statement> replacements = new ArrayList<>();
    List<Statement> updates = new ArrayList<>();
    edits.forEach((key, edit) -> {
      BsonDocument byId = edit.byId();
      long bytes = edit.bytes();
      if (edit.base() == DocumentEdit.Base.GONE
          || (moving && edit.base() != DocumentEdit.Base.FOUND)) {
        deletes.add(
            new Statement(
                key, new BsonDocument("q", byId).append("limit", new BsonInt32(1)), bytes));
      }
      switch (edit.base()) {
        case FOUND, GONE -> {}
        case LITERAL -> replacements.add(new Statement(key, upsert(byId, literally(edit)), bytes));
        case WHOLE -> {
          BsonDocument document = Objects.requireNonNull(edit.document());
          if (!moving && there.contains(key)) {
            replacements.add(
                new Statement(key, new BsonDocument("q", byId).append("u", document), bytes));
          } else {
            inserts.add(new Statement(key, document, bytes));
          }
        }
      }
      edit.updates()
          .forEach(update ->
              updates.add(
                  new Statement(key, new BsonDocument("q", byId).append("u", update), bytes)));
    });
    target.write(in, at, "delete", "deletes", deletes);
    target.write(in, at, "insert", "documents", inserts);
    if (target.write(in, at, "update", "updates", replacements) < replacements.size()) {
      throw Failure.fatal(
          "MR-MONGODB-SHARD-KEY",
          "the sharded target collection %s did not find a document by its _id. Upgrade the target to MongoDB 8.0, shard the collection by _id, or do not shard it"
              .formatted(at.at()));
    }
    if (target.write(in, at, "update", "updates", updates) < updates.size()) {
      throw Failure.fatal(
          "MR-MONGODB-MISSING",
          "the source updated a document that does not exist in target collection %s. Start with a complete copy of the source, or set `full_document: lookup`"
              .formatted(at.at()));
    }
  }

  /** During a repeated snapshot, records the written ids, so that the final sweep keeps them. */
  void note(Map<String, DocumentEdit> edits) {
    at.touched().ifPresent(it -> note(it, edits));
  }

  private void note(TargetCollection touched, Map<String, DocumentEdit> edits) {
    List<Statement> alive = new ArrayList<>();
    for (DocumentEdit edit : edits.values()) {
      if (edit.base() != DocumentEdit.Base.GONE) {
        BsonDocument byId = edit.byId();
        alive.add(new Statement(null, upsert(byId, byId), edit.bytes()));
      }
    }
    target.write(in, touched, "update", "updates", alive);
  }

  /** Returns the keys that exist in the target, for the edits that need an insert or a replace. */
  Set<String> there(Map<String, DocumentEdit> edits) {
    List<BsonValue> ids = new ArrayList<>();
    for (DocumentEdit edit : edits.values()) {
      if (edit.base() == DocumentEdit.Base.WHOLE) {
        ids.add(edit.id());
      }
    }
    return target.keysOf(in, at.at(), ids);
  }

  private static BsonDocument upsert(BsonDocument byId, BsonValue update) {
    return new BsonDocument("q", byId).append("u", update).append("upsert", BsonBoolean.TRUE);
  }

  static BsonArray literally(DocumentEdit edit) {
    return new BsonArray(
        List.of(new BsonDocument("$replaceWith", new BsonDocument("$literal", edit.document()))));
  }
}
