package dev.millrace.source.mongo.options;

import dev.millrace.model.Namespace;
import dev.millrace.source.LastStates;
import dev.millrace.source.Subset;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Selects the changes for a target that writes change events, rather than a table of documents.
 *
 * @param events a query that change events must match; empty for all. Other events are skipped,
 *     whereas the filter of a {@link Subset} delivers a delete for a document that no longer
 *     matches.
 * @param snapshot a query that the documents of a snapshot must match; empty for all
 * @param keepsUpdates whether an update is delivered even without its document, which was deleted
 *     before the lookup or has no post-image. If false, Millrace looks the document up again, and
 *     delivers a delete if it finds none.
 * @param keepsDeletes whether a delete on a sharded cluster is delivered although a document with
 *     its {@code _id} still exists. Use it if the key of a record includes the shard key.
 * @param snapshotOf as {@code snapshot}, for one collection; a document must match both
 * @param laterSnapshotOf a further query that documents must match if the target may already have
 *     records from before the snapshot, for example after a rename
 * @param lastStates the documents whose updates are read as of the event if they no longer exist
 * @param prefersImages whether an update that has a post-image gets it instead of a lookup
 */
public record EventRules(
    BsonDocument events,
    BsonDocument snapshot,
    boolean keepsUpdates,
    boolean keepsDeletes,
    Function<Namespace, BsonDocument> snapshotOf,
    Function<Namespace, BsonDocument> laterSnapshotOf,
    LastStates lastStates,
    boolean prefersImages) {
  /** The query that finds nothing. A snapshot skips a collection for which this is the query. */
  public static final BsonDocument NO_DOCUMENT = new BsonDocument("$expr", BsonBoolean.FALSE);

  @SuppressWarnings("UnnecessaryLambda") // Shared, because equals compares functions by identity.
  private static final Function<Namespace, BsonDocument> ALL_DOCUMENTS = any -> new BsonDocument();

  /** The rules for targets that store documents rather than change events. */
  public static final EventRules NONE =
      new EventRules(new BsonDocument(), new BsonDocument(), false);

  /** Creates rules without {@code keepsDeletes}, for records whose key is the {@code _id} alone. */
  public EventRules(BsonDocument events, BsonDocument snapshot, boolean keepsUpdates) {
    this(events, snapshot, keepsUpdates, false);
  }

  /** Creates rules with one query for the snapshots of all collections. */
  public EventRules(
      BsonDocument events, BsonDocument snapshot, boolean keepsUpdates, boolean keepsDeletes) {
    this(events, snapshot, keepsUpdates, keepsDeletes, ALL_DOCUMENTS);
  }

  /**
   * Creates rules with the same queries for the first snapshot and for later ones, for a target
   * that keeps no document after it has left MongoDB.
   */
  public EventRules(
      BsonDocument events,
      BsonDocument snapshot,
      boolean keepsUpdates,
      boolean keepsDeletes,
      Function<Namespace, BsonDocument> snapshotOf) {
    this(
        events,
        snapshot,
        keepsUpdates,
        keepsDeletes,
        snapshotOf,
        ALL_DOCUMENTS,
        LastStates.NONE,
        false);
  }

  /** Returns a copy with other {@link #lastStates}. */
  public EventRules with(LastStates kept) {
    return new EventRules(
        events,
        snapshot,
        keepsUpdates,
        keepsDeletes,
        snapshotOf,
        laterSnapshotOf,
        kept,
        prefersImages);
  }

  /** Returns a copy with another {@link #prefersImages}. */
  public EventRules preferringImages(boolean prefers) {
    return new EventRules(
        events,
        snapshot,
        keepsUpdates,
        keepsDeletes,
        snapshotOf,
        laterSnapshotOf,
        lastStates,
        prefers);
  }

  /** Returns a copy with another {@link #laterSnapshotOf}. */
  public EventRules withLaterSnapshots(Function<Namespace, BsonDocument> queries) {
    return new EventRules(
        events,
        snapshot,
        keepsUpdates,
        keepsDeletes,
        snapshotOf,
        queries,
        lastStates,
        prefersImages);
  }

  /** Whether the {@code events} query may read an event's {@code fullDocument} or its pre-image. */
  public boolean testsDocuments() {
    return testsDocuments(events);
  }

  private static boolean testsDocuments(BsonValue query) {
    if (query instanceof BsonArray parts) {
      return parts.stream().anyMatch(EventRules::testsDocuments);
    }
    return !query.isDocument()
        || query.asDocument().entrySet().stream()
            .anyMatch(it ->
                switch (it.getKey()) {
                  case "$and", "$or", "$nor" -> testsDocuments(it.getValue());
                  default -> it.getKey().startsWith("$") || it.getKey().startsWith("fullDocument");
                });
  }

  /** Whether a snapshot may leave out documents. */
  public boolean filtersSnapshots() {
    return !snapshot.isEmpty()
        || !snapshotOf.equals(ALL_DOCUMENTS)
        || !laterSnapshotOf.equals(ALL_DOCUMENTS);
  }

  /** Whether a query has an {@code $expr}, whose evaluation can fail for some values. */
  static boolean computes(BsonDocument query) {
    return query.toJson().contains("\"$expr\"");
  }

  /** A fingerprint of the event filter; empty if all events are delivered. */
  String fingerprint() {
    return new Subset(events, new BsonDocument()).fingerprint();
  }

  /** Narrows a subset to the documents that match {@code snapshot} and {@code snapshotOf}. */
  public Subset ofSnapshot(Subset subset, Namespace collection) {
    return ofSnapshot(subset, collection, new BsonDocument());
  }

  /**
   * Narrows a subset to the documents that match {@code snapshot}, {@code snapshotOf} and {@code
   * further}.
   */
  public Subset ofSnapshot(Subset subset, Namespace collection, BsonDocument further) {
    List<BsonDocument> queries =
        Stream.of(snapshot, snapshotOf.apply(collection), further)
            .filter(it -> !it.isEmpty())
            .toList();
    Subset own = subset.of(collection);
    if (queries.isEmpty()) {
      return own;
    }
    BsonArray all = new BsonArray(queries);
    if (own.isFiltering()) {
      all.add(own.filter());
    }
    // Nest the queries in $and, so that conditions on the same field do not overwrite each other.
    return new Subset(new BsonDocument("$and", all), own.projection());
  }
}
