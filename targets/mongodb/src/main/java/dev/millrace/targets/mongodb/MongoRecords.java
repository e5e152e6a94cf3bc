package dev.millrace.targets.mongodb;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.internal.advice.Mongosh;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.Holdings;
import dev.millrace.owner.OwnerStore;
import dev.millrace.removal.internal.RecordKind;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.removal.internal.TargetRecords.Deletion;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.client.CollectionUuids;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.comparison.MongoProofs;
import dev.millrace.targets.mongodb.cutover.CutoverRecord;
import dev.millrace.targets.mongodb.definitions.OwnDefinitions;
import dev.millrace.targets.mongodb.state.CommitDocument;
import dev.millrace.targets.mongodb.state.DeadLetters;
import dev.millrace.targets.mongodb.state.MongoOwnerStore;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.SuspendedCollections;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.conversions.Bson;

/** The records of a removed pipeline in a MongoDB target. */
final class MongoRecords implements TargetRecords {
  private static final String READING = "reading the records of the pipeline in";

  private final TargetClient target;
  private final MongoSettings config;
  private final String pipeline;
  private final StateDocument state;
  private final WrittenCollections written;
  private final MongoOwnerStore owners;

  MongoRecords(MongoSettings config, String pipeline) {
    this.target = new TargetClient(config);
    this.config = config;
    this.pipeline = pipeline;
    this.state = new StateDocument(target, config.states(), pipeline);
    this.written = new WrittenCollections(target, config.database(), pipeline);
    this.owners = new MongoOwnerStore(target, config, state, written, target::translatingErrors);
  }

  @Override
  public String name() {
    return target.name();
  }

  @Override
  public Optional<Stored> read() {
    return target.translatingErrors(READING, state::read);
  }

  @Override
  public Optional<OwnerStore> owners() {
    return Optional.of(owners);
  }

  /** Whether the collections belong to the applications. Refuses a cut-over that is under way. */
  private boolean isCutOver() {
    Cutover.Stage stage =
        target.translatingErrors(READING, new CutoverRecord(target, config, pipeline)::read);
    if (stage instanceof Cutover.Stage.Ended) {
      throw Failure.fatal(
          StateDocument.CUT_OVER,
          "the cut-over of pipeline %s is incomplete, and needs its records: run `millrace cutover` again first"
              .formatted(pipeline));
    }
    return stage instanceof Cutover.Stage.Complete;
  }

  @Override
  public List<Table> tables(Set<String> keys) {
    return isCutOver()
        ? List.of()
        : target.translatingErrors(READING, () -> existingAmong(keys)).stream()
            .map(it ->
                new Table(
                    it.toString(),
                    "collection " + it,
                    List.of(
                        "db.getSiblingDB(%s).getCollection(%s).drop()"
                            .formatted(
                                Mongosh.quoted(it.database()), Mongosh.quoted(it.collection())))))
            .toList();
  }

  /**
   * Also finds the views and time series that the pipeline has created, which have no claims. In a
   * database that another pipeline writes, they may have passed to that one, so they do not count.
   */
  private Set<Namespace> existingAmong(Set<String> keys) {
    Set<Namespace> wanted = new TreeSet<>();
    keys.forEach(it -> wanted.add(Namespace.parse(it)));
    Set<String> ofOthers = databasesOfOthers();
    defined().stream().filter(it -> !ofOthers.contains(it.database())).forEach(wanted::add);
    Set<Namespace> existing = new TreeSet<>();
    for (String database : wanted.stream().map(Namespace::database).distinct().toList()) {
      target
          .database(database)
          .listCollectionNames()
          .forEach(it -> existing.add(new Namespace(database, it)));
    }
    existing.retainAll(wanted);
    return existing;
  }

  private Set<Namespace> defined() {
    Set<Namespace> names = new TreeSet<>();
    for (BsonDocument each : own(OwnDefinitions.NAME).find(ofPipeline())) {
      if (each.getDocument("_id").get("on") instanceof BsonString name) {
        names.add(Namespace.parse(name.getValue()));
      }
    }
    return names;
  }

  private Set<String> databasesOfOthers() {
    return owners.read().claims().entrySet().stream()
        .filter(it -> !it.getValue().pipelines().equals(List.of(pipeline)))
        .map(it -> Namespace.parse(it.getKey()).database())
        .collect(Collectors.toSet());
  }

  @Override
  public Map<RecordKind, Long> count(Deletion deletion) {
    return target.translatingErrors(
        READING,
        () -> {
          Map<RecordKind, Long> counts = new EnumMap<>(RecordKind.class);
          for (Selection each : select()) {
            long count = target.collection(each.collection()).countDocuments(each.filter());
            counts.merge(each.kind(), count, Long::sum);
          }
          return counts;
        });
  }

  private record Selection(RecordKind kind, Namespace collection, Bson filter) {}

  /** Returns a filter for each of Millrace's own collections. All are keyed by the pipeline. */
  private List<Selection> select() {
    List<BsonValue> kept = identitiesOfData();
    return List.of(
        new Selection(
            RecordKind.COMMIT_POINT,
            new CommitDocument(target, config.database(), pipeline).namespace(),
            Filters.eq(pipeline)),
        new Selection(
            RecordKind.SUSPENSIONS,
            new SuspendedCollections(target, config.database(), pipeline).namespace(),
            ofPipeline()),
        new Selection(
            RecordKind.COMPARISONS,
            new Namespace(config.database(), MongoProofs.NAME),
            ofPipeline()),
        new Selection(
            RecordKind.DROPPED_TABLES,
            written.namespace(),
            Filters.and(ofPipeline(), Filters.nin("uuid", kept))),
        new Selection(
            RecordKind.DROPPED_TABLES,
            new Namespace(config.database(), OwnDefinitions.NAME),
            Filters.and(ofPipeline(), Filters.nin("_id.on", kept))));
  }

  /** The names and the UUIDs of the pipeline's existing collections, by which records name them. */
  private List<BsonValue> identitiesOfData() {
    List<BsonValue> identities = new ArrayList<>();
    if (!isCutOver()) {
      Map<String, Map<Namespace, BsonBinary>> uuids = new HashMap<>();
      for (Namespace name : existingAmong(new Holdings(owners, Optional.empty()).tables())) {
        identities.add(new BsonString(name.toString()));
        Optional.ofNullable(
                uuids.computeIfAbsent(name.database(), new CollectionUuids(target)::in).get(name))
            .ifPresent(identities::add);
      }
    }
    return identities;
  }

  private Bson ofPipeline() {
    return Filters.eq("_id.pipeline", pipeline);
  }

  private MongoCollection<BsonDocument> own(String name) {
    return target.collection(new Namespace(config.database(), name));
  }

  @Override
  public List<String> notes() {
    return isCutOver()
        ? List.of(
            "the record of the cut-over, which keeps this pipeline from writing to the applications' collections again")
        : List.of();
  }

  @Override
  public void fence(Term term) {
    // A cut-over has fenced the pipeline for ever.
    if (!isCutOver()) {
      target.translatingErrors("taking over the pipeline in", () -> state.takeOver(term));
    }
  }

  @Override
  public void delete(Term term, Deletion deletion) {
    target.translatingErrors(
        "deleting the records of the pipeline from",
        () -> {
          state.deleteCheckpoint(term);
          select().forEach(it -> target.collection(it.collection()).deleteMany(it.filter()));
          return own(DeadLetters.NAME).deleteMany(DeadLetters.of(pipeline));
        });
  }

  @Override
  public void deleteWriter() {
    owners.unregister();
  }

  @Override
  public void close() {
    target.close();
  }
}
