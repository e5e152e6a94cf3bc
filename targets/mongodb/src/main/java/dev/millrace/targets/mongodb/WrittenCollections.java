package dev.millrace.targets.mongodb;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * Which collections the pipeline has written to, by the source's names, noted in the transactions
 * that did: what is not there any more at a start was dropped by somebody.
 */
final class WrittenCollections {
  private final MongoCollection<BsonDocument> notes;
  private final BsonString pipeline;
  private final Map<Namespace, BsonBinary> written = new HashMap<>();

  WrittenCollections(TargetClient target, String ownDatabase, String pipeline) {
    this.notes = target.collection(new Namespace(ownDatabase, "collections"));
    this.pipeline = new BsonString(pipeline);
  }

  /** Where the notes are. */
  Namespace place() {
    return Namespace.parse(notes.getNamespace().getFullName());
  }

  /** Whether any pipeline has written to this very collection of the target. */
  boolean isNoted(BsonBinary uuid) {
    return notes.find(new BsonDocument("uuid", uuid)).first() != null;
  }

  /** The pipelines that have written to a collection of the target, each with the source's name. */
  Map<String, Namespace> writersOf(BsonBinary uuid) {
    Map<String, Namespace> writers = new HashMap<>();
    for (BsonDocument note : notes.find(new BsonDocument("uuid", uuid))) {
      BsonDocument id = note.getDocument("_id");
      writers.put(
          id.getString("pipeline").getValue(), Namespace.parse(id.getString("source").getValue()));
    }
    return writers;
  }

  /** Reads them anew: by the source's names, with the UUID of the target's. */
  Map<Namespace, BsonBinary> read() {
    written.clear();
    notes
        .find(new BsonDocument("_id.pipeline", pipeline))
        .forEach(note ->
            written.put(
                Namespace.parse(note.getDocument("_id").getString("source").getValue()),
                note.getBinary("uuid")));
    return Map.copyOf(written);
  }

  boolean has(Namespace source) {
    return written.containsKey(source);
  }

  /** What it was written to. */
  Optional<BsonBinary> uuidOf(Namespace source) {
    return Optional.ofNullable(written.get(source));
  }

  /** Those of one of the source's databases. */
  Set<Namespace> ofDatabase(String database) {
    Set<Namespace> found = new HashSet<>(written.keySet());
    found.removeIf(source -> !source.database().equals(database));
    return found;
  }

  /**
   * What is news.
   *
   * @param next what the collections are once the transaction, and what it leaves to be done, are
   *     over; empty for those that are no more
   */
  Map<Namespace, Optional<BsonBinary>> news(Map<Namespace, Optional<BsonBinary>> next) {
    Map<Namespace, Optional<BsonBinary>> news = new HashMap<>(next);
    news.entrySet().removeIf(it -> it.getValue().equals(uuidOf(it.getKey())));
    return news;
  }

  /** Writes them down, in the transaction that is open. */
  void note(ClientSession in, Map<Namespace, Optional<BsonBinary>> news) {
    news.forEach((source, uuid) -> {
      BsonDocument id =
          new BsonDocument(
              "_id",
              new BsonDocument("pipeline", pipeline)
                  .append("source", new BsonString(source.toString())));
      uuid.ifPresentOrElse(
          it ->
              notes.replaceOne(
                  in, id, new BsonDocument("uuid", it), new ReplaceOptions().upsert(true)),
          () -> notes.deleteOne(in, id));
    });
  }

  /** They are written down. */
  void areNoted(Map<Namespace, Optional<BsonBinary>> news) {
    news.forEach((source, uuid) ->
        uuid.ifPresentOrElse(it -> written.put(source, it), () -> written.remove(source)));
  }
}
