package dev.millrace.targets.mongodb.state;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.WriteModel;
import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.conversions.Bson;

/**
 * Records the target collections that the pipeline has written to, in the same transactions as the
 * writes. If one is missing at a start, another program has dropped it.
 */
public final class WrittenCollections {
  private final MongoCollection<BsonDocument> records;
  private final BsonString pipeline;
  private final Map<Namespace, BsonBinary> written = new HashMap<>();

  record Entry(String pipeline, Namespace source, BsonBinary uuid) {}

  public WrittenCollections(TargetClient target, String ownDatabase, String pipeline) {
    this.records = target.collection(new Namespace(ownDatabase, "collections"));
    this.pipeline = new BsonString(pipeline);
  }

  /** The collection that stores these records. */
  public Namespace namespace() {
    return Namespace.parse(records.getNamespace().getFullName());
  }

  /** Whether any pipeline has written to the target collection with this UUID. */
  public boolean isInUse(BsonBinary uuid) {
    return records.find(new BsonDocument("uuid", uuid)).first() != null;
  }

  List<Entry> ofPipelinesExcept(List<String> pipelines) {
    return records
        .find(Filters.nin("_id.pipeline", pipelines))
        .map(WrittenCollections::entry)
        .into(new ArrayList<>());
  }

  private static Entry entry(BsonDocument record) {
    BsonDocument id = record.getDocument("_id");
    return new Entry(
        id.getString("pipeline").getValue(),
        Namespace.parse(id.getString("source").getValue()),
        record.getBinary("uuid"));
  }

  private static BsonDocument id(String pipeline, Namespace source) {
    return new BsonDocument("pipeline", new BsonString(pipeline))
        .append("source", new BsonString(source.toString()));
  }

  /** Returns the source name of each target collection that any pipeline has written, by UUID. */
  public Map<BsonBinary, Namespace> ofAllPipelines() {
    Map<BsonBinary, Namespace> sources = new HashMap<>();
    records
        .find()
        .map(WrittenCollections::entry)
        .forEach(it -> sources.put(it.uuid(), it.source()));
    return sources;
  }

  /** Reloads the records. Returns each target collection's UUID, by source name. */
  public Map<Namespace, BsonBinary> read() {
    written.clear();
    records
        .find(new BsonDocument("_id.pipeline", pipeline))
        .map(WrittenCollections::entry)
        .forEach(it -> written.put(it.source(), it.uuid()));
    return Map.copyOf(written);
  }

  public boolean has(Namespace source) {
    return written.containsKey(source);
  }

  /** Returns the UUID of the target collection that this source collection was written to. */
  public Optional<BsonBinary> uuidOf(Namespace source) {
    return Optional.ofNullable(written.get(source));
  }

  /** Returns the recorded source collections. */
  public Set<Namespace> sources() {
    return Set.copyOf(written.keySet());
  }

  /**
   * Returns the collections whose stored record must change.
   *
   * @param next each collection's UUID after the transaction and the drops and renames that follow
   *     it; empty to delete its record, as after a drop
   */
  public Map<Namespace, Optional<BsonBinary>> changedEntries(
      Map<Namespace, Optional<BsonBinary>> next) {
    Map<Namespace, Optional<BsonBinary>> changed = new HashMap<>(next);
    changed.entrySet().removeIf(it -> it.getValue().equals(uuidOf(it.getKey())));
    return changed;
  }

  /** Stores the changed records in the open transaction. */
  public void save(ClientSession session, Map<Namespace, Optional<BsonBinary>> changed) {
    List<WriteModel<BsonDocument>> writes = new ArrayList<>();
    changed.forEach((source, uuid) -> {
      Bson id = Filters.eq(id(pipeline.getValue(), source));
      writes.add(
          uuid.isPresent()
              ? new ReplaceOneModel<>(
                  id, new BsonDocument("uuid", uuid.get()), new ReplaceOptions().upsert(true))
              : new DeleteOneModel<>(id));
    });
    if (!writes.isEmpty()) {
      records.bulkWrite(session, writes);
    }
  }

  /** Deletes records of other pipelines in the open transaction. */
  void delete(ClientSession session, List<Entry> entries) {
    if (!entries.isEmpty()) {
      records.deleteMany(
          session,
          Filters.in("_id", entries.stream().map(it -> id(it.pipeline(), it.source())).toList()));
    }
  }

  /** Updates the records in memory. Call it after the commit. */
  public void committed(Map<Namespace, Optional<BsonBinary>> changed) {
    changed.forEach((source, uuid) ->
        uuid.ifPresentOrElse(it -> written.put(source, it), () -> written.remove(source)));
  }
}
