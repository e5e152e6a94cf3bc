package dev.millrace.targets.opensearch.writing;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.internal.AdoptingStore;
import dev.millrace.checkpoint.internal.MovedStore;
import dev.millrace.checkpoint.internal.StoredHolder;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.internal.advice.Messages;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.table.Row;
import dev.millrace.table.RowKey;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.client.SearchFailures;
import dev.millrace.targets.opensearch.index.Documents;
import dev.millrace.targets.opensearch.index.Indexes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stores a pipeline's term and checkpoint as one document of the index {@code millrace_state}, and
 * the audit's progress as one document for each collection. These {@linkplain RecordIndex records}
 * are saved separately from the batches of changes.
 */
public final class SearchPositions implements AdoptingStore, AuditStore {
  private static final Stored NEVER_RAN = new Stored(Term.NONE, Optional.empty(), Optional.empty());

  private final RecordIndex index;
  private final String pipeline;

  /** The id of the record with the term and the checkpoint. */
  private final String key;

  private final String auditPrefix;

  /** The term that this store has begun or resumed. */
  private volatile Term ownTerm = Term.NONE;

  /** Closing the store closes the client of {@code indexes}. */
  public SearchPositions(Indexes indexes, String name, String pipeline) {
    this.index = new RecordIndex(indexes, name);
    this.pipeline = pipeline;
    this.key = "position-" + RowKey.sha256(pipeline);
    this.auditPrefix = "audit-" + RowKey.sha256(pipeline) + "-";
  }

  /**
   * Begins a new term for the instance {@code owner}, and returns it with the stored checkpoint.
   */
  @Override
  public Begun begin(Holder holder) {
    return beginAfter(NEVER_RAN, holder);
  }

  /**
   * Like {@code begin}, for a pipeline that used to store its position elsewhere.
   *
   * @param earlier the state in the former store, which is merged with the state in this index
   */
  @Override
  public Begun beginAfter(Stored earlier, Holder holder) {
    return begin(earlier, holder, any -> {});
  }

  @Override
  public Begun beginAfterTerm(Term seen, Holder holder) {
    return begin(NEVER_RAN, holder, stored -> StoredStops.requireTerm(seen, stored));
  }

  private Begun begin(Stored earlier, Holder holder, Consumer<Term> checkTerm) {
    index.create();
    return enterTerm(
        update(own -> {
          Stored last = MovedStore.merge(own, earlier);
          checkTerm.accept(last.term());
          StoredStops.refuseStart(last.holder(), holder);
          return new Stored(last.term().next(), last.checkpoint(), Optional.of(holder));
        }));
  }

  @Override
  public boolean keepsStops() {
    return true;
  }

  @Override
  public Begun resume(Term term) {
    return enterTerm(requireTerm(term, stateOf(find(key))));
  }

  private Begun enterTerm(Stored state) {
    ownTerm = state.term();
    return new Begun(state.term(), state.checkpoint());
  }

  /**
   * Saves the checkpoint, unless a later one is stored. Always returns empty, because only a store
   * in MongoDB can return the cluster time of its write.
   */
  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    update(it ->
        requireTerm(checkpoint.term(), it)
                .checkpoint()
                .filter(stored -> stored.supersedes(checkpoint))
                .isPresent()
            ? it
            : new Stored(it.term(), Optional.of(checkpoint), it.holder()));
    return Optional.empty();
  }

  @Override
  public Optional<Stored> read() {
    return Optional.of(stateOf(find(key))).filter(it -> !it.equals(NEVER_RAN));
  }

  @Override
  public void deleteCheckpoint(Term term) {
    update(it -> new Stored(term, Optional.empty(), requireTerm(term, it).holder()));
  }

  /** Records that the term's instance has shut down. Does nothing if another term is stored. */
  @Override
  public void release(Term term) {
    update(it -> it.term().equals(term) ? new Stored(term, it.checkpoint(), Optional.empty()) : it);
  }

  /**
   * Returns the stored state if it has this term, and throws if not. A higher stored term means
   * that another instance has taken over. A lower one means that the index was emptied or restored.
   */
  private Stored requireTerm(Term term, Stored stored) {
    if (stored.term().equals(term)) {
      return stored;
    }
    if (stored.term().compareTo(term) > 0) {
      throw Failure.fenced(
          "another instance has taken over pipeline %s, so this one (term %s) no longer writes"
              .formatted(pipeline, term),
          stored.term());
    }
    String lost = Messages.INDEX_LOST_POSITION.text(index.name(), pipeline);
    // If the pipeline is running in this term, throw the transient error TARGET_BEHIND, so that it
    // restarts. The restart opens a new store, which has no ownTerm yet, and so reports the lost
    // position with the error RESET.
    throw term.equals(ownTerm)
        ? Failure.transientFailure(TARGET_BEHIND, lost, null)
        : new MillraceException(new Failure.Fenced(RESET, lost, stored.term()), null);
  }

  /**
   * Reads the state, applies the change, and writes the result if it differs. A write without that
   * read could make the server recreate a deleted index, without Millrace's mapping and settings.
   */
  private Stored update(Function<Stored, Stored> change) {
    List<Stored> attempts = new ArrayList<>();
    write(
        key,
        found -> {
          Stored before = stateOf(found);
          Stored after = change.apply(before);
          attempts.add(after);
          return after.equals(before)
              ? Optional.empty()
              : Optional.of(row(after.term(), toJson(after)));
        });
    return attempts.getLast();
  }

  private void write(
      String record, Function<Optional<Documents.Found>, Optional<Row>> replacement) {
    index
        .change(record, () -> find(record), replacement)
        .ifPresent(reason -> {
          throw Failure.transientFailure(
              SearchFailures.PREFIX,
              "the resume position is too large for a request to index %s (%s). Raise the limit of the server or its proxy, or set `checkpoint: source`"
                  .formatted(index.name(), reason),
              null);
        });
  }

  private Optional<Documents.Found> find(String record) {
    List<Documents.Found> found = new ArrayList<>();
    try {
      index.documents().get(List.of(record), found::add);
    } catch (MillraceException e) {
      // A missing index causes the error CHANGED. Here it only means that there is no record.
      if (!e.failure().code().equals(SearchFailures.CHANGED) || hasIndex()) {
        throw e;
      }
    }
    return found.stream().findFirst();
  }

  private boolean hasIndex() {
    return !index.indexes().findAll(index.name()).isEmpty();
  }

  private Row row(Term term, ObjectNode fields) {
    return new Row.Put(
        RowVersion.afterAll(term.number()),
        Json.MAPPER.writeValueAsBytes(
            fields.put("pipeline", pipeline).put("format", Format.FIRST)));
  }

  /** Parses a record. Throws if a newer Millrace has stored it in an unknown format. */
  private JsonNode fieldsOf(Documents.Found found) {
    JsonNode fields = Json.MAPPER.readTree(found.document().restore(found.key()));
    Format.demand(
        "the resume position of pipeline " + pipeline,
        fields.path("format").asInt(Format.FIRST),
        Format.FIRST);
    return fields;
  }

  private static ObjectNode toJson(Stored state) {
    ObjectNode fields = Json.of("{'term': %s}", state.term().number());
    state.checkpoint().ifPresent(it -> fields.put("checkpoint", it.toJson()));
    state
        .holder()
        .map(StoredHolder::of)
        .ifPresent(
            it -> fields.put("owner_instance", it.instance()).put("owner_address", it.address()));
    return fields;
  }

  private Stored stateOf(Optional<Documents.Found> found) {
    return found
        .map(this::fieldsOf)
        .map(it ->
            new Stored(
                new Term(it.path("term").asLong()),
                it.path("checkpoint").stringValueOpt().map(Checkpoint::ofJson),
                it.path("owner_instance")
                    .stringValueOpt()
                    .map(instance ->
                        new StoredHolder(instance, it.path("owner_address").asString("")).parse())))
        .orElse(NEVER_RAN);
  }

  @Override
  public Optional<AuditStore> audit() {
    return Optional.of(this);
  }

  @Override
  public Map<Namespace, String> readAudit() {
    if (!hasIndex()) {
      return Map.of();
    }
    index.indexes().refresh(index.name());
    List<String> keys = new ArrayList<>();
    index
        .documents()
        .scroll(
            Documents.all(),
            hits ->
                hits.stream()
                    .map(Documents.Hit::id)
                    .filter(it -> it.startsWith(auditPrefix))
                    .forEach(keys::add));
    Map<Namespace, String> texts = new HashMap<>();
    index
        .documents()
        .get(
            keys,
            found -> {
              JsonNode it = fieldsOf(found);
              texts.put(
                  new Namespace(
                      it.path("database_name").asString(), it.path("collection_name").asString()),
                  it.path("audit").asString());
            });
    return texts;
  }

  /** Stores {@code text} as the audit's progress for the collection. Null deletes that record. */
  @Override
  public void saveAudit(Term term, Namespace collection, @Nullable String text) {
    requireTerm(term, stateOf(find(key)));
    Row row =
        text == null
            ? new Row.Gone(RowVersion.afterAll(term.number()))
            : row(
                term,
                Json.of(
                    "{'database_name': %s, 'collection_name': %s, 'audit': %s}",
                    collection.database(), collection.collection(), text));
    write(auditPrefix + RowKey.sha256(collection.toString()), any -> Optional.of(row));
  }

  @Override
  public void close() {
    index.indexes().client().close();
  }
}
