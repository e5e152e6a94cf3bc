package dev.millrace.targets.mongodb.definitions;

import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.BsonValues;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.RawBsonDocument;

/**
 * Gives a target collection what MongoDB cannot change in place: collation, clustered index, shard
 * key, and whether it is capped. It fills a temporary collection with the target's own documents,
 * and renames that over the old one. So a crash leaves the old collection whole. Nothing else may
 * write to the collection meanwhile.
 */
public final class CollectionRebuild {
  /** The name prefix of Millrace's temporary collections. */
  public static final String TEMPORARY = "tmp.millrace.";

  public static final List<String> OPTIONS =
      Stream.concat(Definition.INITIAL_OPTIONS.stream(), Definition.CAP.stream()).toList();

  private final TargetClient target;
  private final DefinitionWriter writer;
  private final Definition present;
  private final Definition wanted;
  private final List<String> problems = new ArrayList<>();

  private CollectionRebuild(
      TargetClient target, DefinitionWriter writer, Definition present, Definition wanted) {
    this.target = target;
    this.writer = writer;
    this.present = present;
    this.wanted =
        wanted.named(
            new Namespace(
                present.name().database(), TEMPORARY + present.uuid().orElseThrow().asUuid()));
  }

  /**
   * Rebuilds the collection.
   *
   * @param wanted the new definition; indexes and a validator that the user has added stay too
   * @param order a collection whose natural order the documents get, if the new one is capped
   * @return the problems; if there are any, the old collection is unchanged
   */
  public static List<String> run(
      TargetClient target,
      DefinitionWriter writer,
      Definition present,
      Definition wanted,
      String why,
      MongoCollection<BsonDocument> order) {
    CollectionRebuild rebuild =
        new CollectionRebuild(target, writer, present, withExtras(wanted, present, writer.own()));
    List<String> refusal = writer.attempt(present, describe(why), () -> rebuild.run(order));
    return refusal.isEmpty() ? rebuild.problems : refusal;
  }

  public static String exceedsCap(Definition present) {
    return "target %s cannot keep all its documents with the source's options: they exceed the capped size. Enlarge it in the source with `collMod`"
        .formatted(present);
  }

  public static String describe(String why) {
    return "copy it within the target, to change " + why;
  }

  public static Definition withExtras(Definition wanted, Definition present, OwnDefinitions own) {
    Predicate<IndexSpec> isOwn = own.indexesOf(present);
    List<IndexSpec> indexes = new ArrayList<>(wanted.indexes());
    present.indexes().stream()
        .filter(it -> wanted.index(it.name()).isEmpty() && !isOwn.test(it))
        .forEach(indexes::add);
    BsonDocument options = wanted.options().clone();
    if (!options.containsKey(Definition.VALIDATOR) && !own.hasValidatorOf(present)) {
      options.putAll(BsonValues.only(present.options(), Definition.VALIDATION));
    }
    boolean hasKey = wanted.shardKey() instanceof Definition.ShardKey.By;
    return wanted.with(options, indexes, hasKey ? wanted.shardKey() : present.shardKey());
  }

  private void run(MongoCollection<BsonDocument> order) {
    // Copying in the source's order misses documents that were deleted there meanwhile. In that
    // case, copy again in the stored order.
    boolean isComplete =
        (wanted.isCapped() && fill(copy -> inOrderOf(order, copy))) || fill(this::asStored);
    if (!isComplete) {
      problems.add(exceedsCap(present));
    }
    if (problems.isEmpty()) {
      apply(DefinitionPlan.Phase.FINAL);
    }
    Definition temporary = temporary();
    if (!problems.isEmpty()) {
      writer.drop(temporary);
      return;
    }
    target.run(
        "admin",
        new BsonDocument("renameCollection", new BsonString(temporary.name().toString()))
            .append("to", new BsonString(present.name().toString()))
            .append("collectionUUID", temporary.uuid().orElseThrow())
            .append("dropTarget", present.uuid().orElseThrow()));
    // Record as Millrace's own only the indexes that were its own before the rebuild, not the
    // copies of a user's indexes.
    writer.own().forget(temporary);
    writer.own().move(present.uuid().orElseThrow(), temporary.uuid().orElseThrow());
  }

  /** Creates and fills the temporary collection. Returns whether it has all documents. */
  private boolean fill(Consumer<DocumentCopy> documents) {
    problems.clear();
    writer.catalog().listed(wanted.name()).ifPresent(writer::drop);
    writer.create(wanted, OPTIONS);
    apply(DefinitionPlan.Phase.REPLICATING);
    DocumentCopy copy = new DocumentCopy(target, wanted);
    documents.accept(copy);
    copy.flush();
    return target.collection(wanted.name()).countDocuments() == stored().countDocuments();
  }

  private void apply(DefinitionPlan.Phase phase) {
    Definition temporary = temporary();
    problems.addAll(writer.apply(temporary, writer.plan(wanted, temporary, phase).steps()));
  }

  private Definition temporary() {
    return writer
        .catalog()
        .read(wanted.name())
        .orElseThrow(() -> DroppedCollections.afterCreation(wanted.name(), target.name()));
  }

  private MongoCollection<RawBsonDocument> stored() {
    return target.collection(present.name()).withDocumentClass(RawBsonDocument.class);
  }

  private void asStored(DocumentCopy copy) {
    stored().find().forEach(document -> copy.add(DocumentCopy.bytesOf(document)));
  }

  /**
   * Copies the documents in the natural order of another collection. A capped collection deletes in
   * insertion order, but a snapshot has inserted in {@code _id} order.
   */
  private void inOrderOf(MongoCollection<BsonDocument> order, DocumentCopy copy) {
    FindIterable<RawBsonDocument> natural =
        order
            .find(RawBsonDocument.class)
            .projection(TargetClient.BY_ID)
            .hint(new BsonDocument("$natural", new BsonInt32(1)))
            .batchSize(DocumentCopy.MAX_DOCUMENTS);
    try (MongoCursor<RawBsonDocument> all = natural.iterator()) {
      BsonArray ids = new BsonArray();
      while (all.hasNext()) {
        ids.add(ExactBson.id(all.next()));
        if (ids.size() == DocumentCopy.MAX_DOCUMENTS || !all.hasNext()) {
          inOrderOf(ids, copy);
          ids.clear();
        }
      }
    }
  }

  /**
   * Copies the documents in the order of these ids. The server sorts them, so that they need not be
   * in memory together.
   */
  private void inOrderOf(BsonArray ids, DocumentCopy copy) {
    BsonArray search =
        new BsonArray(
            List.of(ExactBson.encode(new BsonDocument("$literal", ids)), new BsonString("$_id")));
    BsonDocument placed =
        new BsonDocument("place", new BsonDocument("$indexOfArray", search))
            .append("document", new BsonString("$$ROOT"));
    stored()
        .aggregate(
            List.of(
                new BsonDocument(
                    "$match",
                    new BsonDocument("_id", ExactBson.encode(new BsonDocument("$in", ids)))),
                new BsonDocument("$replaceWith", placed),
                new BsonDocument("$sort", new BsonDocument("place", new BsonInt32(1))),
                new BsonDocument("$replaceWith", new BsonString("$document"))))
        .allowDiskUse(true)
        .forEach(document -> copy.add(DocumentCopy.bytesOf(document)));
  }
}
