package dev.millrace.targets.mongodb.definitions;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOptions;
import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.Handover;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Records which indexes, views and time series a pipeline has created, because it may drop only
 * these. Each record in the collection {@code definitions} is a set of texts ("marks"). A mark is
 * stored before its object is created, so a crash loses none. It is a fingerprint, and so does not
 * match a different object that a user creates under the same name.
 */
public final class OwnDefinitions {
  public static final String NAME = Handover.DEFINITIONS;

  private static final String MARKS = "marks";
  private static final String SOURCE = "source";

  private final MongoCollection<BsonDocument> records;
  private final BsonString pipeline;

  OwnDefinitions(TargetClient target, String ownDatabase, String pipeline) {
    this.records = target.collection(new Namespace(ownDatabase, NAME));
    this.pipeline = new BsonString(pipeline);
  }

  /**
   * Identifies a collection by its UUID, which a rename keeps. Views and time series cannot be
   * renamed, so their names identify them.
   */
  private BsonDocument id(Definition it) {
    return id(it.uuid().<BsonValue>map(uuid -> uuid).orElse(new BsonString(it.name().toString())));
  }

  private BsonDocument id(BsonValue on) {
    return new BsonDocument("_id", new BsonDocument("pipeline", pipeline).append("on", on));
  }

  public Set<String> marks(Definition it) {
    return marks(id(it));
  }

  private Set<String> marks(BsonDocument id) {
    BsonDocument record = records.find(id).first();
    return record == null
        ? Set.of()
        : record.getArray(MARKS).stream()
            .map(mark -> mark.asString().getValue())
            .collect(Collectors.toSet());
  }

  Predicate<IndexSpec> indexesOf(Definition collection) {
    Set<String> marks = marks(collection);
    return index -> marks.contains(index.fingerprint());
  }

  /**
   * Whether the pipeline may remove the collection's validator. Only a reverse pipeline, which
   * replicates back to the former source after a cut-over, may do so, and only for a validator
   * whose fingerprint that cut-over has recorded.
   */
  boolean hasValidatorOf(Definition collection) {
    return collection
        .validatorFingerprint()
        .filter(it -> marks(collection).contains(it))
        .isPresent();
  }

  public void add(Definition it, String mark) {
    addAll(it, Set.of(mark));
  }

  public void addAll(Definition it, Set<String> marks) {
    add(id(it), marks, new BsonDocument());
  }

  /** Adds a mark for a view or time series, and records its name in the source. */
  public void add(Definition it, String mark, Namespace source) {
    add(
        id(it),
        Set.of(mark),
        new BsonDocument("$set", new BsonDocument(SOURCE, new BsonString(source.toString()))));
  }

  private void add(BsonDocument id, Set<String> marks, BsonDocument update) {
    BsonArray each = new BsonArray(marks.stream().map(BsonString::new).toList());
    update.append("$addToSet", new BsonDocument(MARKS, new BsonDocument("$each", each)));
    records.updateOne(id, update, new UpdateOptions().upsert(true));
  }

  public void remove(Definition it, String mark) {
    records.updateOne(
        id(it), new BsonDocument("$pull", new BsonDocument(MARKS, new BsonString(mark))));
  }

  void forget(Definition it) {
    records.deleteOne(id(it));
  }

  void forget(BsonBinary collection) {
    records.deleteOne(id(collection));
  }

  /** Moves the marks to a collection's new UUID, as after a rename to another database. */
  void move(BsonBinary from, BsonBinary to) {
    add(id(to), marks(id(from)), new BsonDocument());
    forget(from);
  }

  /** Returns the pipelines that have recorded this view as theirs. It reads all records. */
  static List<String> creatorsOfView(TargetClient target, String ownDatabase, Definition view) {
    return target
        .collection(new Namespace(ownDatabase, NAME))
        .find(
            Filters.and(
                Filters.eq("_id.on", view.name().toString()),
                Filters.eq(MARKS, view.viewFingerprint())))
        .map(record -> record.getDocument("_id").getString("pipeline").getValue())
        .into(new ArrayList<>());
  }

  /** Returns the source names of the views and time series that the pipeline has created. */
  public Set<Namespace> sources() {
    return records
        .find(Filters.and(Filters.eq("_id.pipeline", pipeline), Filters.exists(SOURCE)))
        .map(record -> Namespace.parse(record.getString(SOURCE).getValue()))
        .into(new TreeSet<>());
  }
}
