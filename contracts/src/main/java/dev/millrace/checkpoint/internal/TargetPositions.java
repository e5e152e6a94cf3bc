package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.internal.advice.Messages;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.table.RowKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Stores a pipeline's term and checkpoint as one record in a target without transactions, and the
 * audit's progress as one record for each collection. A backup of the target thus has a position
 * that suits its data.
 */
public final class TargetPositions implements AdoptingStore, AuditStore {
  private static final Stored NEVER_RAN = new Stored(Term.NONE, Optional.empty(), Optional.empty());

  /**
   * @param isPaired whether the term was begun together with an earlier store. Each checkpoint then
   *     gets here first, so this record is older than that store only after a restore
   */
  private record State(Stored stored, boolean isPaired) {
    State with(Optional<Checkpoint> checkpoint, Optional<Holder> holder) {
      return new State(new Stored(stored.term(), checkpoint, holder), isPaired);
    }
  }

  private final PositionRecords records;
  private final String pipeline;
  private final Supplier<Term> termOfData;

  /** The key of the record with the term and the checkpoint. */
  private final String key;

  private final String auditPrefix;

  /** What this store has begun, resumed or saved last. */
  private volatile Begun own = new Begun(Term.NONE, Optional.empty());

  /**
   * @param termOfData reads the term in which a sink has last fenced the target
   */
  public TargetPositions(PositionRecords records, String pipeline, Supplier<Term> termOfData) {
    this.records = records;
    this.pipeline = pipeline;
    this.termOfData = termOfData;
    this.key = "position-" + RowKey.sha256(pipeline);
    this.auditPrefix = "audit-" + RowKey.sha256(pipeline) + "-";
  }

  @Override
  public Begun begin(Holder holder) {
    return begin(Optional.empty(), holder, _ -> {});
  }

  @Override
  public Begun beginAfter(Stored earlier, Holder holder) {
    return begin(Optional.of(earlier), holder, _ -> {});
  }

  @Override
  public Begun beginAfterTerm(Term seen, Holder holder) {
    return begin(Optional.empty(), holder, stored -> StoredStops.requireTerm(seen, stored));
  }

  private Begun begin(Optional<Stored> earlier, Holder holder, Consumer<Term> checkTerm) {
    records.create();
    return enter(
        update(state -> {
          Stored last = earlier.map(it -> merge(state, it)).orElse(state.stored());
          checkTerm.accept(last.term());
          StoredStops.refuseStart(last.holder(), holder);
          return new State(
              new Stored(last.term().next(), last.checkpoint(), Optional.of(holder)),
              earlier.isPresent());
        }));
  }

  @Override
  public Stored readAfter(Stored earlier) {
    return merge(stateOf(records.find(key)), earlier);
  }

  /** Returns the newer term with its holder, and the checkpoint that suits the target's data. */
  private Stored merge(State state, Stored earlier) {
    Stored here = state.stored();
    Stored newer = earlier.term().compareTo(here.term()) > 0 ? earlier : here;
    Optional<Checkpoint> checkpoint =
        here.checkpoint()
            .filter(
                it -> earlier.checkpoint().map(other -> prevails(state, it, other)).orElse(true))
            .or(earlier::checkpoint);
    return new Stored(newer.term(), checkpoint, newer.holder());
  }

  private boolean prevails(State state, Checkpoint here, Checkpoint earlier) {
    if (earlier.supersedes(here)) {
      // The target was restored, unless a process that uses only the earlier store has written it.
      return state.isPaired() && !wasWrittenAfter(state.stored().term());
    }
    // Commands with different settings have a file each, and can share a pipeline's name.
    return here.scope().equals(earlier.scope());
  }

  @Override
  public boolean wasWrittenWithAnotherStore() {
    Stored here = stateOf(records.find(key)).stored();
    return wasWrittenAfter(here.term());
  }

  private boolean wasWrittenAfter(Term term) {
    return termOfData.get().compareTo(term) > 0;
  }

  @Override
  public boolean keepsStops() {
    return true;
  }

  @Override
  public Begun resume(Term term) {
    return enter(update(it -> requireTerm(term, it)));
  }

  private Begun enter(Stored stored) {
    Begun begun = new Begun(stored.term(), stored.checkpoint());
    own = begun;
    return begun;
  }

  /**
   * Saves the checkpoint, unless a later one is stored. Always returns empty, because only a store
   * in MongoDB can return the cluster time of its write.
   */
  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    enter(
        update(state -> {
          Stored stored = requireTerm(checkpoint.term(), state).stored();
          if (lacksOwnCheckpoint(stored)) {
            throw restored();
          }
          return stored.checkpoint().filter(it -> it.supersedes(checkpoint)).isPresent()
              ? state
              : state.with(Optional.of(checkpoint), stored.holder());
        }));
    return Optional.empty();
  }

  /** A backup of the present term shows only in that its checkpoint is older. */
  private boolean lacksOwnCheckpoint(Stored stored) {
    Begun last = own;
    return last.term().equals(stored.term())
        && last.checkpoint()
            .filter(it -> stored.checkpoint().map(it::supersedes).orElse(true))
            .isPresent();
  }

  @Override
  public Optional<Stored> read() {
    return Optional.of(stateOf(records.find(key)).stored()).filter(it -> !it.equals(NEVER_RAN));
  }

  @Override
  public void deleteCheckpoint(Term term) {
    enter(update(it -> requireTerm(term, it).with(Optional.empty(), it.stored().holder())));
  }

  @Override
  public void release(Term term) {
    update(it ->
        it.stored().term().equals(term) ? it.with(it.stored().checkpoint(), Optional.empty()) : it);
  }

  /**
   * Returns the state if it has this term, and throws if not. A higher stored term means that
   * another instance has taken over. A lower one means that the target was emptied or restored.
   */
  private State requireTerm(Term term, State state) {
    Stored stored = state.stored();
    if (stored.term().equals(term)) {
      return state;
    }
    if (stored.term().compareTo(term) > 0) {
      throw Failure.fenced(
          "another instance has taken over pipeline %s, so this one (term %s) no longer writes"
              .formatted(pipeline, term),
          stored.term());
    }
    if (stored.checkpoint().isPresent()) {
      throw restored();
    }
    String lost = Messages.TARGET_LOST_POSITION.text(records.name(), pipeline);
    // A running pipeline restarts first. Its new store has begun no term, and reports the loss.
    throw term.equals(own.term())
        ? Failure.transientFailure(TARGET_BEHIND, lost, null)
        : new MillraceException(new Failure.Fenced(RESET, lost, stored.term()), null);
  }

  private MillraceException restored() {
    return Failure.transientFailure(
        TARGET_BEHIND,
        "%s has an older resume position than pipeline %s has saved, as after a restore. Millrace resumes from that position"
            .formatted(records.name(), pipeline),
        null);
  }

  /** Reads the state, applies the change, and writes the result if it differs. */
  private Stored update(UnaryOperator<State> change) {
    List<State> attempts = new ArrayList<>();
    records.change(
        key,
        found -> {
          State before = stateOf(found);
          State after = change.apply(before);
          attempts.add(after);
          return after.equals(before) ? Optional.empty() : Optional.of(documentOf(after));
        });
    return attempts.getLast().stored();
  }

  private BsonDocument documentOf(Term term) {
    return new BsonDocument("term", new BsonInt64(term.number()))
        .append("pipeline", new BsonString(pipeline))
        .append("format", new BsonInt32(Format.FIRST));
  }

  private BsonDocument documentOf(State state) {
    Stored stored = state.stored();
    BsonDocument document = documentOf(stored.term());
    stored.checkpoint().ifPresent(it -> document.put("checkpoint", new BsonString(it.toJson())));
    stored
        .holder()
        .map(StoredHolder::of)
        .ifPresent(it ->
            document
                .append("owner_instance", new BsonString(it.instance()))
                .append("owner_address", new BsonString(it.address())));
    return state.isPaired() ? document.append("paired", BsonBoolean.TRUE) : document;
  }

  private State stateOf(Optional<BsonDocument> found) {
    if (found.isEmpty()) {
      return new State(NEVER_RAN, false);
    }
    BsonDocument document = requireKnownFormat(found.get());
    String address = text(document, "owner_address").orElse("");
    return new State(
        new Stored(
            new Term(document.getNumber("term").longValue()),
            text(document, "checkpoint").map(Checkpoint::ofJson),
            text(document, "owner_instance").map(it -> new StoredHolder(it, address).parse())),
        document.containsKey("paired"));
  }

  private BsonDocument requireKnownFormat(BsonDocument document) {
    Format.demand("the resume position of pipeline " + pipeline, Format.of(document), Format.FIRST);
    return document;
  }

  private static Optional<String> text(BsonDocument document, String field) {
    return Optional.ofNullable(document.get(field)).map(it -> it.asString().getValue());
  }

  @Override
  public Optional<AuditStore> audit() {
    return Optional.of(this);
  }

  @Override
  public Map<Namespace, String> readAudit() {
    Map<Namespace, String> texts = new HashMap<>();
    for (BsonDocument each : records.findAll(auditPrefix)) {
      requireKnownFormat(each);
      texts.put(
          new Namespace(
              each.getString("database_name").getValue(),
              each.getString("collection_name").getValue()),
          each.getString("audit").getValue());
    }
    return texts;
  }

  @Override
  public void saveAudit(Term term, Namespace collection, @Nullable String text) {
    update(it -> requireTerm(term, it));
    String auditKey = auditPrefix + RowKey.sha256(collection.toString());
    if (text == null) {
      records.delete(auditKey);
      return;
    }
    BsonDocument document =
        documentOf(term)
            .append("database_name", new BsonString(collection.database()))
            .append("collection_name", new BsonString(collection.collection()))
            .append("audit", new BsonString(text));
    records.change(auditKey, _ -> Optional.of(document));
  }

  @Override
  public void close() {
    records.close();
  }
}
