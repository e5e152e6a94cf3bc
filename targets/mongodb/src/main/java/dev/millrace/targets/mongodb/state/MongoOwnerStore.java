package dev.millrace.targets.mongodb.state;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.WriteModel;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import dev.millrace.owner.EarlierPipeline;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Writer;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.conversions.Bson;

/**
 * Stores the claims in the collection {@code owners}, by target name, and the pipelines in {@code
 * pipelines}.
 *
 * <p>A takeover marks the loser's {@link StateDocument}, which each batch updates first. So a batch
 * either commits before the takeover, or fails.
 */
public final class MongoOwnerStore implements OwnerStore {
  private static final ReplaceOptions UPSERT = new ReplaceOptions().upsert(true);

  private final TargetClient target;
  private final MongoSettings config;
  private final StateDocument state;
  private final WrittenCollections written;
  private final Calls calls;
  private final TargetNames names;
  private final EarlierPipelines earlier;
  private final MongoCollection<BsonDocument> claims;
  private final MongoCollection<BsonDocument> writers;

  /** Runs requests, and translates their errors as {@link TargetClient#translatingErrors} does. */
  public interface Calls {
    <T> T call(String activity, Supplier<T> requests);
  }

  /** Creates a store that cannot claim collections, because it has not taken over the pipeline. */
  public MongoOwnerStore(TargetClient target, MongoSettings config, String pipeline) {
    this(
        target,
        config,
        new StateDocument(target, config.states(), pipeline),
        new WrittenCollections(target, config.database(), pipeline),
        target::translatingErrors);
  }

  public MongoOwnerStore(
      TargetClient target,
      MongoSettings config,
      StateDocument state,
      WrittenCollections written,
      Calls calls) {
    this.target = target;
    this.config = config;
    this.state = state;
    this.written = written;
    this.calls = calls;
    this.names = new TargetNames(config.namespaces());
    this.earlier = new EarlierPipelines(target, config, written);
    this.claims = target.collection(new Namespace(config.database(), "owners"));
    this.writers = target.collection(new Namespace(config.database(), "pipelines"));
  }

  /** The collection that stores the claims. */
  public Namespace namespace() {
    return Namespace.parse(claims.getNamespace().getFullName());
  }

  @Override
  public String pipeline() {
    return state.pipeline();
  }

  @Override
  public String tableOf(Namespace collection) {
    return names.of(collection).toString();
  }

  @Override
  public String naming() {
    return new TreeMap<>(config.namespaces()).toString();
  }

  @Override
  public String otherPlace() {
    return "other names with `sink.namespaces`";
  }

  @Override
  public OwnerStore.Records read() {
    return calls.call(
        "reading the owners of collections in",
        () -> {
          // A pipeline stores its claims before it registers, so this order of reads misses none.
          List<Writer> registered = writers.find().map(Writer::of).into(new ArrayList<>());
          List<EarlierPipeline> others =
              earlier.except(registered.stream().map(Writer::pipeline).toList());
          return new OwnerStore.Records(registered, byTable(claims.find()), others);
        });
  }

  private static Map<String, Claim> byTable(Iterable<BsonDocument> stored) {
    Map<String, Claim> byTable = new HashMap<>();
    stored.forEach(it -> byTable.put(it.getString("_id").getValue(), Claim.of(it)));
    return byTable;
  }

  @Override
  public boolean hasTable(Namespace collection) {
    Namespace name = names.of(collection);
    return calls.call(
        "looking for a collection in",
        () ->
            MongoRefusals.unlessRefused(
                    "listCollections in " + name.database(),
                    "it assumes that the collections of other pipelines exist",
                    () ->
                        target
                                .database(name.database())
                                .listCollections()
                                .filter(Filters.eq("name", name.collection()))
                                .first()
                            != null)
                .orElse(true));
  }

  @Override
  public Optional<Checkpoint> checkpointOf(String otherPipeline) {
    return calls.call(
        "reading the owners of collections in",
        new StateDocument(target, config.states(), otherPipeline)::storedCheckpoint);
  }

  @Override
  public void register(Writer self) {
    calls.call(
        "registering the pipeline in",
        () -> writers.replaceOne(Filters.eq(pipeline()), self.toDocument(), UPSERT));
  }

  @Override
  public void amend(String run, Writer next) {
    Bson sameRun = Filters.and(Filters.eq(pipeline()), Filters.eq("run", run));

    calls.call(
        "updating the record of the pipeline in",
        () -> writers.replaceOne(sameRun, next.toDocument()));
  }

  /** Deletes the pipeline's record. */
  public void unregister() {
    calls.call(
        "deleting the record of the pipeline from",
        () -> writers.deleteOne(Filters.eq(pipeline())));
  }

  /**
   * Deletes the pipeline's claims, because a cut-over gives its collections to the applications.
   */
  public void giveUpAll() {
    calls.call(
        "giving up the collections in",
        () -> claims.deleteMany(Filters.eq("pipeline", pipeline())));
  }

  @Override
  public boolean replace(List<OwnerStore.Transfer> transfers) {
    String activity = "claiming collections in";
    return calls.call(
        activity,
        () -> {
          Handover handover = Handover.prepare(target, config, written, transfers);
          boolean isStored =
              target.inTransaction(
                  activity,
                  session -> {
                    state.requireWriter(session);
                    if (!areCurrent(session, transfers)) {
                      return false;
                    }
                    claims.bulkWrite(
                        session, transfers.stream().map(MongoOwnerStore::write).toList());
                    handover.store(session, pipeline());
                    return true;
                  });
          if (isStored) {
            handover.committed();
          }
          return isStored;
        });
  }

  /**
   * A claim that changes after this read causes a write conflict, which repeats the transaction.
   */
  private boolean areCurrent(ClientSession session, List<OwnerStore.Transfer> transfers) {
    List<String> tables = transfers.stream().map(OwnerStore.Transfer::table).toList();
    Map<String, Claim> stored = byTable(claims.find(session, Filters.in("_id", tables)));
    return transfers.stream().allMatch(it -> Objects.equals(it.before(), stored.get(it.table())));
  }

  private static WriteModel<BsonDocument> write(OwnerStore.Transfer transfer) {
    Bson id = Filters.eq(transfer.table());
    Claim after = transfer.after();
    return after == null
        ? new DeleteOneModel<>(id)
        : new ReplaceOneModel<>(id, after.toDocument(), UPSERT);
  }
}
