package dev.millrace.checkpoint.mongo;

import com.mongodb.ClientSessionOptions;
import com.mongodb.ErrorCategory;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoWriteException;
import com.mongodb.ReadConcern;
import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.FindOneAndUpdateOptions;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.ReturnDocument;
import com.mongodb.client.result.UpdateResult;
import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.checkpoint.internal.CheckpointUpdate;
import dev.millrace.checkpoint.internal.Continuity;
import dev.millrace.checkpoint.internal.StoredHolder;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.internal.advice.Messages;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.source.Scanning;
import dev.millrace.source.mongo.Members;
import dev.millrace.source.mongo.ScanningOpener;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.ServerFacts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Stores one document per pipeline in a MongoDB collection: {@code {_id: pipeline, format, term,
 * checkpoint, owner, write}}. Writes are retryable and wait for a majority. Each save filters on
 * the term and on the id of the previous write. So a save that a stalled server executes late
 * cannot overwrite a newer one.
 *
 * <p>Also reads the documents of mongodb-nats-connector in the same collection, {@code {_id:
 * ObjectId, value: token}}. A pipeline without a position resumes from their newest token.
 */
public final class MongoCheckpointStore implements CheckpointStore, AuditStore {
  /** The timeout keeps a missing majority from blocking the thread for ever. */
  private static final WriteConcern MAJORITY =
      WriteConcern.MAJORITY.withWTimeout(10, TimeUnit.SECONDS);

  private static final int NOT_SUPPORTED_IN_TRANSACTION = 263;

  private static final BsonDocument UPDATED_AT = new BsonDocument("updatedAt", BsonBoolean.TRUE);

  private final String uri;
  private final MongoClient client;
  private final MongoCollection<BsonDocument> collection;
  private final BsonString id;
  private final AuditDocuments audit;

  /** Whether the store is in the source deployment, so that its writes advance the stream. */
  private final boolean inSource;

  /** Whether the pipeline may scan; null if its program offers no scans. */
  private @Nullable Scanning scanning;

  private final BiFunction<MongoException, String, MillraceException> failures;

  /**
   * The last known state of the document. A save filters on its write id, and can restore a deleted
   * document from it. Null until this store has begun, resumed or saved.
   */
  private volatile @Nullable KnownState knownState;

  private Predicate<Namespace> follows = any -> true;
  private volatile boolean closed;

  /**
   * @param write the id of the last write; BSON null if an older version of Millrace wrote it
   * @param base a checkpoint whose scope and snapshot progress the document has after that write;
   *     empty if they are not known
   */
  private record KnownState(
      Term term, BsonValue write, @Nullable BsonValue owner, Optional<Checkpoint> base) {
    static KnownState in(BsonDocument found, Optional<Checkpoint> base) {
      return new KnownState(
          termIn(found), found.getOrDefault("write", BsonNull.VALUE), found.get("owner"), base);
    }

    KnownState after(Checkpoint saved) {
      return new KnownState(term, new BsonObjectId(), owner, Optional.of(saved));
    }
  }

  /** Creates a store in the source deployment. It has its own client, and connects on first use. */
  public MongoCheckpointStore(String uri, Namespace namespace, String pipeline) {
    this(uri, namespace, pipeline, true, MongoFailures::of);
  }

  /** As the other constructor, but also accepts a server that the pipeline may scan. */
  public MongoCheckpointStore(String uri, Namespace namespace, String pipeline, Scanning scanning) {
    this(uri, namespace, pipeline);
    this.scanning = scanning;
  }

  /**
   * Creates a store in a MongoDB target, whose sink writes the same document with each batch.
   *
   * @param failures converts a driver's exception, given a description of the failed operation
   */
  public static MongoCheckpointStore besideRows(
      String uri,
      Namespace namespace,
      String pipeline,
      BiFunction<MongoException, String, MillraceException> failures) {
    return new MongoCheckpointStore(uri, namespace, pipeline, false, failures);
  }

  private MongoCheckpointStore(
      String uri,
      Namespace namespace,
      String pipeline,
      boolean inSource,
      BiFunction<MongoException, String, MillraceException> failures) {
    this.uri = uri;
    this.inSource = inSource;
    this.failures = failures;
    this.client = MongoClients.connect(uri);
    this.collection =
        client
            .getDatabase(namespace.database())
            .getCollection(namespace.collection(), BsonDocument.class)
            .withReadConcern(ReadConcern.MAJORITY)
            .withWriteConcern(MAJORITY);
    this.id = new BsonString(pipeline);
    this.audit = new AuditDocuments(collection, pipeline);
  }

  /**
   * Names the pipeline's collections, by which it chooses among the tokens of several connectors.
   */
  public MongoCheckpointStore following(Predicate<Namespace> collections) {
    follows = collections;
    return this;
  }

  @Override
  public Begun begin(Holder holder) {
    return begin(holder, any -> {});
  }

  @Override
  public Begun beginAfterTerm(Term seen, Holder holder) {
    return begin(holder, stored -> StoredStops.requireTerm(seen, stored));
  }

  private Begun begin(Holder holder, Consumer<Term> checkTerm) {
    return afterServerCheck(
        () -> translatingErrors("taking over the pipeline", () -> beginOnce(holder, checkTerm)));
  }

  /**
   * Checks the server, and then reads the stored state. If the server is a standalone or was never
   * initiated, the error says so and gives the command that fixes it.
   */
  public Optional<Stored> readAtStart() {
    return afterServerCheck(this::read);
  }

  private <T> T afterServerCheck(Supplier<T> firstRequest) {
    try {
      if (inSource && (scanning == null || scanning.when() == Scanning.When.NEVER)) {
        // Check the server first. Otherwise Millrace would write to a server that it cannot
        // replicate, or fail with a less clear error.
        translatingErrors(
            "reading the version and the replica set of the server",
            () -> ServerFacts.probe(client));
      }
      return firstRequest.get();
    } catch (MillraceException e) {
      MillraceException explained = closed ? e : Members.withWhatToType(uri, e);
      throw scanning == null ? explained : ScanningOpener.withBothWays(explained);
    }
  }

  @Override
  public boolean isApartFromTarget() {
    return inSource;
  }

  private Begun beginOnce(Holder holder, Consumer<Term> checkTerm) {
    BsonDocument before = newest();
    if (before != null
        && before.getNumber("format", new BsonInt32(0)).intValue() > Checkpoint.FORMAT) {
      // A newer version of Millrace wrote the document. Parse it only to throw the error about an
      // unsupported format, before anything is changed.
      checkpointIn(new BsonDocument("checkpoint", before));
    }
    checkTerm.accept(before == null ? Term.NONE : termIn(before));
    StoredStops.refuseStart(before == null ? Optional.empty() : holderIn(before), holder);
    WritingSession.end(client, before);
    BsonValue last = before == null ? null : before.get("term");
    BsonDocument raise =
        new BsonDocument("$inc", new BsonDocument("term", new BsonInt64(1)))
            .append(
                "$set",
                new BsonDocument("format", new BsonInt32(Checkpoint.FORMAT))
                    .append("owner", documentOf(holder))
                    .append("write", new BsonObjectId()))
            .append("$currentDate", UPDATED_AT);
    BsonDocument found;
    try {
      found =
          collection.findOneAndUpdate(
              new BsonDocument("_id", id)
                  .append(
                      "term", last != null ? last : new BsonDocument("$exists", BsonBoolean.FALSE)),
              raise,
              new FindOneAndUpdateOptions().upsert(true).returnDocument(ReturnDocument.AFTER));
    } catch (MongoCommandException e) {
      if (ErrorCategory.fromErrorCode(e.getErrorCode()) != ErrorCategory.DUPLICATE_KEY) {
        throw e;
      }
      throw Failure.transientFailure(
          "MR-STATE-RACE", "another instance took over the pipeline at the same time", e);
    }
    if (found == null) {
      throw Failure.transientFailure(
          "MR-STATE-RACE",
          "the checkpoint was deleted while Millrace took over the pipeline",
          null);
    }
    Optional<Checkpoint> checkpoint = checkpointIn(found);
    knownState = KnownState.in(found, checkpoint);
    return new Begun(termIn(found), checkpoint.or(this::connectorCheckpoint));
  }

  /** Reads the document without waiting for a majority. Use the result only for comparisons. */
  private @Nullable BsonDocument newest() {
    return collection.withReadConcern(ReadConcern.LOCAL).find(new BsonDocument("_id", id)).first();
  }

  @Override
  public boolean keepsStops() {
    return true;
  }

  @Override
  public Begun resume(Term term) {
    return translatingErrors(
        "resuming the pipeline",
        () -> {
          if (!inSource) {
            WritingSession.end(client, newest());
          }
          // Change the write id, so that delayed saves of an earlier connection no longer match.
          BsonDocument found =
              collection.findOneAndUpdate(
                  filterOfTerm(term),
                  new BsonDocument("$set", new BsonDocument("write", new BsonObjectId())),
                  new FindOneAndUpdateOptions().returnDocument(ReturnDocument.AFTER));
          if (found == null) {
            throw newestHead() == null ? deletedError() : takenOverError(term);
          }
          Optional<Checkpoint> checkpoint = checkpointIn(found);
          knownState = KnownState.in(found, checkpoint);
          return new Begun(term, checkpoint.or(this::connectorCheckpoint));
        });
  }

  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    return translatingErrors(
        "saving the resume position",
        () -> {
          try (ClientSession session =
              client.startSession(
                  ClientSessionOptions.builder().causallyConsistent(false).build())) {
            while (!trySave(session, checkpoint)) {
              // Another write, such as a delayed save, came first. The next attempt uses its id.
            }
            return inSource ? Optional.ofNullable(session.getOperationTime()) : Optional.empty();
          }
        });
  }

  /**
   * Makes one attempt to save the checkpoint. Reads the document's current write id if necessary,
   * and writes only if that id is unchanged. Succeeds without writing if the stored checkpoint is
   * equal or newer, as when a sink that writes the same document is ahead.
   *
   * @return false if another write came first, and the caller must try again
   */
  private boolean trySave(ClientSession session, Checkpoint checkpoint) {
    Term term = checkpoint.term();
    KnownState last = knownState;
    KnownState ownState = last != null && last.term().equals(term) ? last : null;
    // Write without reading first only if the store is in the source. In a target, a failover can
    // undo the sink's batches and bring back the write id that this store knows, so the stored
    // checkpoint must be read and checked.
    if (inSource && ownState != null && tryReplace(session, ownState, checkpoint)) {
      return true;
    }
    BsonDocument found = newestHead();
    Optional<Checkpoint> head = found == null ? Optional.empty() : checkpointIn(found);
    if (!inSource && (found == null || termIn(found).compareTo(term) <= 0)) {
      Continuity.require(head, checkpoint.mark(), "the target MongoDB");
    }
    if (found == null && ownState != null) {
      return restoreDeleted(session, checkpoint, ownState.after(checkpoint));
    }
    if (found == null || !termIn(found).equals(term)) {
      throw takenOverError(term);
    }
    KnownState now =
        KnownState.in(
            found,
            head.flatMap(it ->
                Continuity.baseOf(
                    it, checkpoint, ownState == null ? Optional.empty() : ownState.base())));
    knownState = now;
    return head.filter(it -> !Continuity.mayReplace(CheckpointDelta.headOf(checkpoint), it))
            .isPresent()
        || tryReplace(session, now, checkpoint);
  }

  private boolean tryReplace(ClientSession session, KnownState before, Checkpoint checkpoint) {
    KnownState after = before.after(checkpoint);
    BsonDocument set =
        new BsonDocument("checkpoint", CheckpointUpdate.expression(before.base(), checkpoint))
            .append("write", after.write())
            .append("updatedAt", new BsonString("$$NOW"));
    UpdateResult result =
        collection.updateOne(
            session,
            filterOfTerm(before.term()).append("write", before.write()),
            List.of(new BsonDocument("$set", set)));
    if (result.getMatchedCount() == 0) {
      return false;
    }
    knownState = after;
    return true;
  }

  /** As {@link #newest}, but without the checkpoint's scope and the progress of its collections. */
  private @Nullable BsonDocument newestHead() {
    BsonDocument found =
        collection
            .withReadConcern(ReadConcern.LOCAL)
            .find(new BsonDocument("_id", id))
            .projection(Projections.exclude("checkpoint.scope", "checkpoint.copy.collections"))
            .first();
    if (found != null
        && found.get("checkpoint") instanceof BsonDocument checkpoint
        && checkpoint.get("copy") instanceof BsonDocument copy) {
      copy.put("collections", new BsonDocument());
    }
    return found;
  }

  /**
   * Restores a deleted document, for example after its database was dropped. Returns false if the
   * document exists again, so it never overwrites that of a newer leader. If the newer leader's
   * document was deleted too, only the target's fencing can reject this writer.
   */
  private boolean restoreDeleted(ClientSession session, Checkpoint checkpoint, KnownState next) {
    BsonDocument again =
        new BsonDocument("_id", id)
            .append("format", new BsonInt32(Checkpoint.FORMAT))
            .append("term", new BsonInt64(next.term().number()))
            .append("checkpoint", checkpoint.toDocument())
            .append("write", next.write());
    if (next.owner() != null) {
      again.append("owner", next.owner());
    }
    try {
      collection.insertOne(session, again);
    } catch (MongoWriteException e) {
      if (e.getError().getCategory() == ErrorCategory.DUPLICATE_KEY) {
        return false;
      }
      throw e;
    }
    knownState = next;
    Warning.of(
            "MR-STATE-GONE",
            "the resume position of pipeline {} was deleted from MongoDB while the pipeline was running; Millrace stored it again",
            id.getValue())
        .log(MongoCheckpointStore.class);
    return true;
  }

  @Override
  public Optional<Stored> read() {
    return translatingErrors(
        "reading the resume position",
        () -> {
          BsonDocument found = collection.find(new BsonDocument("_id", id)).first();
          if (found == null) {
            return connectorCheckpoint()
                .map(
                    checkpoint -> new Stored(Term.NONE, Optional.of(checkpoint), Optional.empty()));
          }
          Optional<Checkpoint> checkpoint = checkpointIn(found).or(this::connectorCheckpoint);
          return Optional.of(new Stored(termIn(found), checkpoint, holderIn(found)));
        });
  }

  @Override
  public Optional<AuditStore> audit() {
    return Optional.of(this);
  }

  @Override
  public Map<Namespace, String> readAudit() {
    return translatingErrors("reading the progress of the audit", audit::read);
  }

  @Override
  public void saveAudit(Term term, Namespace audited, @Nullable String text) {
    translatingErrors(
        "saving the progress of the audit",
        () -> {
          if (collection.countDocuments(filterOfTerm(term)) == 0) {
            throw takenOverError(term);
          }
          audit.save(term, audited, text);
          return true;
        });
  }

  /** Tests write access: writes another document in a transaction, and aborts the transaction. */
  @Override
  public void rehearse() {
    translatingErrors(
        "testing whether the resume position can be stored",
        () -> {
          BsonDocument other =
              new BsonDocument("_id", new BsonDocument("check", new BsonObjectId()));
          try (ClientSession session = client.startSession()) {
            BsonDocument update = new BsonDocument("$set", new BsonDocument("write", id));
            if (ServerFacts.isStandalone(ServerFacts.hello(client))) {
              // A standalone has no transactions. An update of no document needs the privilege too.
              return collection.updateOne(other, update);
            }
            session.startTransaction();
            try {
              collection.insertOne(session, other.clone());
              return collection.updateOne(session, other, update);
            } catch (MongoException e) {
              if (e.getCode() != NOT_SUPPORTED_IN_TRANSACTION) {
                throw e;
              }
              // No transaction may write to a capped collection.
              return collection.updateOne(other, update);
            } finally {
              session.abortTransaction();
            }
          }
        });
  }

  @Override
  public void deleteCheckpoint(Term term) {
    BsonDocument update =
        new BsonDocument("$unset", new BsonDocument("checkpoint", BsonBoolean.TRUE))
            .append("$set", new BsonDocument("write", new BsonObjectId()));
    UpdateResult result =
        translatingErrors(
            "deleting the resume position", () -> collection.updateOne(filterOfTerm(term), update));
    if (result.getMatchedCount() == 0) {
      throw takenOverError(term);
    }
    knownState = null;
  }

  @Override
  public void release(Term term) {
    translatingErrors(
        "storing that the pipeline stopped",
        () ->
            collection.updateOne(
                filterOfTerm(term),
                new BsonDocument("$unset", new BsonDocument("owner", new BsonString("")))));
  }

  @Override
  public void close() {
    closed = true;
    client.close();
  }

  private BsonDocument filterOfTerm(Term term) {
    return new BsonDocument("_id", id).append("term", new BsonInt64(term.number()));
  }

  private MillraceException takenOverError(Term term) {
    return Failure.fenced(
        "another instance has taken over pipeline %s, so this instance (term %s) stops writing"
            .formatted(id.getValue(), term));
  }

  private MillraceException deletedError() {
    return Failure.fenced(
        Messages.COLLECTION_LOST_POSITION.text(
            collection.getNamespace().getFullName(), id.getValue()));
  }

  private static BsonDocument documentOf(Holder holder) {
    StoredHolder owner = StoredHolder.of(holder);
    return new BsonDocument("instance", new BsonString(owner.instance()))
        .append("address", new BsonString(owner.address()));
  }

  private static Term termIn(BsonDocument found) {
    return new Term(found.getNumber("term").longValue());
  }

  private static Optional<Checkpoint> checkpointIn(BsonDocument found) {
    BsonValue checkpoint = found.get("checkpoint");
    return checkpoint == null
        ? Optional.empty()
        : Optional.of(Checkpoint.of(checkpoint.asDocument()));
  }

  private static Optional<Holder> holderIn(BsonDocument found) {
    if (!found.containsKey("owner")) {
      return Optional.empty();
    }
    BsonDocument owner = found.getDocument("owner");
    return Optional.of(
        new StoredHolder(
                owner.getString("instance").getValue(), owner.getString("address").getValue())
            .parse());
  }

  private Optional<Checkpoint> connectorCheckpoint() {
    return new ConnectorTokens(client, collection, follows).checkpoint();
  }

  private <T> T translatingErrors(String doing, Supplier<T> action) {
    try {
      return action.get();
    } catch (MongoException e) {
      throw closed ? MongoFailures.closed(doing, e) : failures.apply(e, doing);
    } catch (IllegalStateException e) {
      // The driver throws this if the client is closed. Otherwise it is a bug in Millrace.
      throw closed ? MongoFailures.closed(doing, e) : e;
    }
  }
}
