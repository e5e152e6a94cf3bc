package dev.millrace.views.query;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.Fields;
import dev.millrace.views.plan.Input;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Collects the {@linkplain Input#keys keys} of the documents that have changed in one input of a
 * view, from consecutive events. If an event can change a document's key, both the former and the
 * new key are collected: an order that moves to another customer affects the rows of both
 * customers.
 */
public final class InputChanges {
  private final Input input;
  private final ViewRules rules;
  private final KeyReads reads;

  /** A write to one of these can take a document out of the rows of its former key. */
  private final Fields moving;

  /** The documents whose latest key an insert or a replacement has brought. */
  private final Set<String> withKnownKey = new HashSet<>();

  /** The keys that the events themselves contain, so that no query is needed for them. */
  private final List<BsonDocument> keysFromEvents = new ArrayList<>();

  /** The ids of the updated documents whose present keys must be queried. */
  private final Set<BsonValue> presentIds = new LinkedHashSet<>();

  private final List<FormerKeyQuery> formerKeyQueries = new ArrayList<>();

  /**
   * The ids of the documents whose key was set or changed after the time as of which the last
   * {@code FormerKeyQuery} reads. If such a key changes again, that query cannot supply the former
   * key, because it would return an even older one.
   */
  private final Set<String> rekeyedSinceQuery = new HashSet<>();

  /**
   * The ids of the documents whose key was set or changed at exactly {@link #time}. Events with the
   * same time belong to one transaction, so no read can have seen a key between two of them.
   */
  private final Set<String> rekeyedNow = new HashSet<>();

  /** The cluster time of the latest event that has set or changed a key. */
  private long time = ClusterTime.NONE;

  /**
   * The cluster time of the first event that sets or changes a key. That event may belong to a
   * transaction whose earlier events were handled before, so this object does not know all
   * documents whose keys changed at this time. If a later event changes such a key again, a query
   * as of just before this time would return a key that is too old. So events with a later time
   * never share that query.
   */
  private long firstTime = ClusterTime.NONE;

  /** A planned query for the keys that the documents {@code ids} had at cluster time {@code at}. */
  private record FormerKeyQuery(long at, List<BsonValue> ids) {}

  InputChanges(Input input, KeyReads reads, ViewRules rules) {
    // Once the filters exclude a document, its later changes of the key are skipped. So its present
    // key may not be the one with which it has left.
    this.moving =
        rules.keyFields(input).and(reads.knowsPast() ? input.filteredFields() : Fields.NONE);
    this.reads = reads;
    this.rules = rules;
    this.input = input;
  }

  /**
   * Records an event of the document {@code id}, and returns whether it can affect the view's rows.
   * Call it with the collection's events in order.
   */
  boolean add(Change.Streamed change, RawValue id) {
    BsonDocument event = bodyOf(change);
    Operation operation = change.event().operation();
    List<FieldPath> updated = written(change);
    if (!rules.affectsRows(input, updated)) {
      return false;
    }
    if (input.hasKeyInId()) {
      keysFromEvents.add(new BsonDocument("_id", ExactBson.value(id)));
      return true;
    }
    boolean changesKey = updated.stream().anyMatch(moving::isChangedAt);
    String document = CanonicalKey.of(id);
    // Two shards can have the same id, so there an earlier event can be of another document.
    boolean hasFormerKey =
        addKeyOf(event.get("fullDocumentBeforeChange"))
            || (reads.knowsPast() && withKnownKey.contains(document));
    if (changesKey) {
      withKnownKey.remove(document);
      noteNewKey(
          document,
          id,
          change.event().clusterTime(),
          !hasFormerKey && rules.hadFormerKey(operation));
    }
    if (operation == Operation.UPDATE && (changesKey || !hasFormerKey)) {
      presentIds.add(ExactBson.value(id));
    } else if (operation != Operation.UPDATE && addKeyOf(event.get("fullDocument"))) {
      withKnownKey.add(document);
    }
    return true;
  }

  static BsonDocument bodyOf(Change.Streamed change) {
    RawValue raw = change.event().raw();
    return new RawBsonDocument(raw.bytes(), raw.offset(), raw.length());
  }

  /** The paths that the event of a document has written. */
  public static List<FieldPath> written(Change.Streamed change) {
    return change.event().operation() == Operation.UPDATE
        ? updated(bodyOf(change))
        : List.of(FieldPath.WHOLE);
  }

  /** The paths that an update has written; the whole document if they are unknown or ambiguous. */
  private static List<FieldPath> updated(BsonDocument event) {
    if (!(event.get("updateDescription") instanceof BsonDocument update)
        || !update.getDocument("disambiguatedPaths", new BsonDocument()).isEmpty()) {
      return List.of(FieldPath.WHOLE);
    }
    List<String> paths = new ArrayList<>(update.getDocument("updatedFields").keySet());
    update.getArray("removedFields").forEach(it -> paths.add(it.asString().getValue()));
    update
        .getArray("truncatedArrays", new BsonArray())
        .forEach(it -> paths.add(it.asDocument().getString("field").getValue()));
    return paths.stream().map(FieldPath::of).toList();
  }

  /**
   * Records the key of an event's pre-image or full document. Returns false if {@code image} is
   * absent. Only the key fields are kept, because a reply can have 16 MB of documents.
   */
  private boolean addKeyOf(@Nullable BsonValue image) {
    if (!(image instanceof BsonDocument document)) {
      return false;
    }
    keysFromEvents.add(input.keysOf(ExactBson.document(RawValue.of(document))));
    return true;
  }

  /**
   * Records that an event changes a document's key, and plans a read of the former key if that is
   * needed. Consecutive events share one query, as of the time before the first of them. A new
   * query is needed when a document's key changes a second time.
   */
  private void noteNewKey(String document, RawValue id, long at, boolean needsFormer) {
    if (at != time) {
      rekeyedSinceQuery.addAll(rekeyedNow);
      rekeyedNow.clear();
      firstTime = time == ClusterTime.NONE ? at : firstTime;
      time = at;
    }
    if (!rekeyedNow.add(document) || !needsFormer) {
      return;
    }
    long before = ClusterTime.before(at);
    if (formerKeyQueries.isEmpty()
        || !rules.sharesRead(rekeyedSinceQuery.contains(document))
        || formerKeyQueries.getLast().ids().size() == ViewQueries.MAX_IDS
        || (at != firstTime && formerKeyQueries.getLast().at() == ClusterTime.before(firstTime))) {
      formerKeyQueries.add(new FormerKeyQuery(before, new ArrayList<>()));
      rekeyedSinceQuery.clear();
    }
    formerKeyQueries.getLast().ids().add(ExactBson.value(id));
  }

  /**
   * Returns the former and the present keys of the changed documents, each as a document with the
   * key fields.
   *
   * @param after the time of the last event
   * @throws AffectedRowsUnknownException if a former key can no longer be read
   */
  List<BsonDocument> keys(long after) {
    List<BsonDocument> keys = new ArrayList<>(keysFromEvents);
    for (FormerKeyQuery query : formerKeyQueries) {
      keys.addAll(reads.past(input, ViewQueries.withIds(query.ids()), query.at()));
    }
    List<BsonValue> ids = List.copyOf(presentIds);
    for (int from = 0; from < ids.size(); from += ViewQueries.MAX_IDS) {
      List<BsonValue> batch = ids.subList(from, Math.min(ids.size(), from + ViewQueries.MAX_IDS));
      reads.present(input, ViewQueries.withIds(batch), after).forEachRemaining(keys::add);
    }
    return keys;
  }
}
