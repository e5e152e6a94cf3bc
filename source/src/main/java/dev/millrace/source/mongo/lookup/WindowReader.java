package dev.millrace.source.mongo.lookup;

import com.mongodb.MongoCommandException;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.IdQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the documents for a {@link LookupWindow}. It chooses where the window ends, and queries
 * all its collections at once. Not thread-safe.
 *
 * <p>No event shows how large its document is, and each reply could have 16 MB. So each document
 * gets a <em>share</em> of the memory. If a document exceeds its share, the query returns only its
 * size. A second round of queries reads as many of these large documents as fit into the remaining
 * memory. The window ends before the first event whose document is still unread.
 *
 * <p>If reads as of a past cluster time are on ({@link PastReads}), all documents are read as of
 * the window's last update, and the window must fit into one batch for the target. If its documents
 * turn out to be too large for that, a shorter window is read instead.
 */
final class WindowReader {
  /** The limit of ids in one query, so that the first event does not wait long. */
  private static final int MAX_IDS_PER_QUERY = 4_000;

  private static final int MAX_EVENTS = 20_000;

  /** The share of a document while the sizes of its collection's documents are unknown. */
  private static final int FIRST_SHARE_BYTES = 2 << 10;

  /** The estimated memory overhead for each looked-up {@code _id}. */
  private static final int KEY_BYTES = 200;

  /**
   * The size of MongoDB's largest reply. If a query may use this much memory, it need not limit the
   * size of each document.
   */
  private static final int REPLY_BYTES = 16 << 20;

  /** Limits the caches, because an application may create new collections endlessly. */
  private static final int MAX_REMEMBERED = 20_000;

  private final CollectionReader reader;
  private final ConcurrentRequests requests;

  /** Detects the collections that store resume positions, which are not replicated. */
  private final PositionCollections positions;

  private final LookupParts parts = new LookupParts();
  private final LookupRules rules;
  private final MongoSourceOptions options;

  /** Caches whether the pipeline's configuration includes a collection. */
  private final Map<Namespace, Boolean> included = new HashMap<>();

  /**
   * The memory allowed for a document, by collection: 1.5 times the average size in its last query.
   */
  private final Map<Namespace, Long> shares = new HashMap<>();

  /** The cluster time of the last event for which an earlier window looked up a document. */
  private long previousTime = ClusterTime.NONE;

  /** An event that needs a document. */
  private record WantedEvent(long place, EventFields event, CollectionLookup lookup, String id) {}

  /** The ids of one query. */
  private record Part(CollectionLookup lookup, List<String> ids) {}

  /** The events of one window. */
  private static final class Plan {
    final Map<CollectionId, CollectionLookup> collections = new LinkedHashMap<>();
    final List<WantedEvent> wanted = new ArrayList<>();

    /** The cluster time of the last event in {@code wanted}. No query may read an earlier state. */
    long readAtOrAfter = ClusterTime.NONE;

    /** The sum of the shares of all documents to look up. */
    long shareBytes;

    /** The estimated memory for the ids of the documents to look up. */
    long keyBytes;

    int events;

    /** The estimated size of the events from the first wanted one on, with their documents. */
    long batchBytes;

    /** The place after the last event. */
    long until;

    /** Returns the leading events of {@code wanted} whose lookups have a result or an error. */
    List<WantedEvent> answered() {
      return wanted.stream().takeWhile(it -> it.lookup().hasOutcomeFor(it.id())).toList();
    }

    long bytes() {
      return keyBytes + collections.values().stream().mapToLong(it -> it.documents.bytes()).sum();
    }
  }

  WindowReader(
      CollectionReader reader,
      ConcurrentRequests requests,
      PositionCollections positions,
      LookupRules rules,
      MongoSourceOptions options) {
    this.reader = reader;
    this.requests = requests;
    this.positions = positions;
    this.rules = rules;
    this.options = options;
  }

  /**
   * Chooses the next window from these events, and looks up its documents.
   *
   * @param budget the bytes that the window may hold; its first document may be larger
   * @param limit the bytes that all windows may hold
   * @param awaitRoom called before a document is read that exceeds the limit
   */
  LookupWindow read(ReadAhead.Events events, long budget, long limit, Runnable awaitRoom) {
    long from = events.place();
    long end = Long.MAX_VALUE;
    while (true) {
      Plan plan = plan(events.again(), end, budget, limit / 4);
      query(plan, budget, limit, awaitRoom);
      List<WantedEvent> answered = plan.answered();
      int fitting =
          reader.past.canReadAsOf(plan.readAtOrAfter)
              ? fitting(answered, limit / 2)
              : plan.wanted.size();
      if (fitting >= plan.wanted.size()
          || plan.wanted.get(fitting - 1).event().clusterTime() == plan.readAtOrAfter) {
        return window(from, plan, answered, budget);
      }
      // The documents were read as of an event that does not fit into the batch. Read a shorter
      // window, which ends before the first event that does not fit.
      end = plan.wanted.get(fitting).place();
    }
  }

  /** Counts the first events whose documents together have at most this size; at least 1. */
  private static int fitting(List<WantedEvent> events, long maxBytes) {
    long bytes = 0;
    int count = 0;
    for (WantedEvent each : events) {
      RawValue document = foundDocument(each);
      bytes += document == null ? 0 : document.length();
      if (bytes > maxBytes) {
        break;
      }
      count++;
    }
    return Math.max(1, count);
  }

  private void query(Plan plan, long budget, long limit, Runnable awaitRoom) {
    readShares(plan, budget, limit);
    requests.forEach(
        plan.collections.values().stream()
            .filter(it -> positions.isUndecided(it.collection.namespace()))
            .toList(),
        this::checkForStoredPositions);
    if (!plan.wanted.isEmpty() && isLargerThan(limit, plan.wanted.getFirst())) {
      awaitRoom.run();
    }
    readLarge(plan, budget - plan.bytes());
    plan.collections.values().forEach(this::noteSizes);
  }

  /** The first round of queries. A slow collection has several, each for a part of its ids. */
  private void readShares(Plan plan, long budget, long limit) {
    List<Part> all = new ArrayList<>();
    for (CollectionLookup each : plan.collections.values()) {
      parts
          .divide(each.collection.namespace(), each.documents.ids())
          .forEach(ids -> all.add(new Part(each, ids)));
    }
    boolean needsNoLimit = limit >= REPLY_BYTES && (plan.wanted.size() == 1 || all.size() == 1);
    double factor = (double) (budget - plan.keyBytes) / Math.max(1, plan.shareBytes);
    Map<CollectionLookup, LongSummaryStatistics> times = new HashMap<>();
    requests.forEach(
        all,
        all.size() > plan.collections.size() ? LookupParts.MAX_PARTS : 1,
        part -> {
          long maxBytes = (long) (shareOf(part.lookup()) * Math.max(1, factor));
          long began = System.nanoTime();
          part.lookup()
              .read(
                  part.ids(),
                  plan.readAtOrAfter,
                  needsNoLimit ? IdQuery.ANY_SIZE : Math.clamp(maxBytes, 1, REPLY_BYTES / 2));
          long nanos = System.nanoTime() - began;
          synchronized (times) {
            times.computeIfAbsent(part.lookup(), any -> new LongSummaryStatistics()).accept(nanos);
          }
        });
    long roundTripNanos = requests.roundTripNanos();
    times.forEach((lookup, time) ->
        parts.measured(
            lookup.collection.namespace(),
            lookup.documents.size(),
            lookup.documents.bytes(),
            (int) time.getCount(),
            time.getMax() - roundTripNanos));
  }

  private LookupWindow window(long from, Plan plan, List<WantedEvent> answered, long budget) {
    long until =
        answered.size() < plan.wanted.size()
            // End the window before the first event without a result, but include at least one
            // event, so that the queue advances. If that event has no result, the delivering thread
            // looks its document up.
            ? Math.max(plan.wanted.get(answered.size()).place(), from + 1)
            : plan.until;
    long bytes = plan.bytes();
    bytes += readEarlierStates(answered, budget - bytes);
    if (!answered.isEmpty()) {
      previousTime = answered.getLast().event().clusterTime();
    }
    return new LookupWindow(from, until, previousTime, plan.collections, bytes, plan.events);
  }

  /**
   * Chooses the events of the next window.
   *
   * @param end the window ends at this place at the latest
   * @param maxBatchBytes the bytes that the window may add to a batch for the target; applies only
   *     if reads as of a past time are on
   */
  private Plan plan(ReadAhead.Events events, long end, long budget, long maxBatchBytes) {
    WindowEnd windowEnd = reader.past.arePossible() ? new WindowEnd(previousTime) : null;
    Plan plan = new Plan();
    boolean isFull = false;
    for (EventFields event = events.next(); event != null && !isFull; event = events.next()) {
      boolean endsForBatch =
          windowEnd != null
              && (plan.batchBytes >= maxBatchBytes
                  || windowEnd.isBefore(event, events.beginsReply(), plan.readAtOrAfter));
      if (events.place() >= end || (endsForBatch && plan.events > 0)) {
        break;
      }
      CollectionLookup lookup = add(plan, event, events.place());
      plan.batchBytes += plan.wanted.isEmpty() ? 0 : event.raw.length();
      isFull =
          ++plan.events == MAX_EVENTS
              || plan.shareBytes + plan.keyBytes >= budget
              || (lookup != null && lookup.documents.size() == MAX_IDS_PER_QUERY);
    }
    plan.until = events.place();
    return plan;
  }

  /**
   * Adds to the plan what must be queried for this event: its document, or whether its collection
   * stores resume positions. Returns the lookup of the event's collection, or null if the event
   * needs no query.
   */
  private @Nullable CollectionLookup add(Plan plan, EventFields event, long place) {
    // The event's own fullDocument does not count if the server has removed parts of a too large
    // event (slimmed), or if an earlier lookup may have delivered a newer state.
    boolean hasDocument =
        event.fullType == BsonBytes.DOCUMENT && !event.slimmed && !rules.hasOutdatedImage(event);
    // Skip a fragment of a split event. Also skip an event whose own document can show whether the
    // collection stores resume positions.
    if (event.splitAt != 0 || (hasDocument && positions.decidesByDocument())) {
      return null;
    }
    Operation operation = event.operation();
    if (operation == null
        || !operation.isOnDocument()
        || !options.operations().contains(operation)) {
      return null;
    }
    CollectionId collection = CollectionId.of(event);
    boolean needsDocument = rules.needsDocument(event);
    CollectionLookup lookup = plan.collections.get(collection);
    if (lookup == null) {
      Namespace namespace = collection.namespace();
      if (!isFollowed(namespace) || !(needsDocument || positions.isUndecided(namespace))) {
        return null;
      }
      lookup = new CollectionLookup(reader, collection, event.clusterTime());
      plan.collections.put(collection, lookup);
    }
    if (needsDocument) {
      RawValue value = event.id();
      String id = CanonicalKey.of(value);
      if (lookup.documents.add(id, value)) {
        plan.shareBytes += shareOf(lookup);
        plan.keyBytes += KEY_BYTES + 3L * value.length();
      }
      plan.wanted.add(new WantedEvent(place, event, lookup, id));
      plan.readAtOrAfter = event.clusterTime();
      plan.batchBytes += shareOf(lookup);
    }
    return lookup;
  }

  private boolean isFollowed(Namespace namespace) {
    if (included.size() == MAX_REMEMBERED) {
      included.clear();
    }
    return included.computeIfAbsent(namespace, options.scope()::includes)
        && (positions.isUndecided(namespace) || !positions.storesPositions(namespace));
  }

  private long shareOf(CollectionLookup lookup) {
    return shares.getOrDefault(lookup.collection.namespace(), (long) FIRST_SHARE_BYTES);
  }

  private void noteSizes(CollectionLookup lookup) {
    if (shares.size() == MAX_REMEMBERED) {
      shares.clear();
    }
    long average = lookup.documents.averageBytes();
    if (average > 0) {
      shares.put(lookup.collection.namespace(), average * 3 / 2);
    }
  }

  /**
   * Checks whether the collection stores resume positions. Such collections are not replicated.
   * Usually no further query is needed, because a document that was already looked up does not look
   * like a resume position.
   */
  private void checkForStoredPositions(CollectionLookup lookup) {
    RawValue any = lookup.documents.any();
    lookup.storesPositions =
        positions.storesPositions(
            lookup.collection.namespace(), any == null ? null : any.toDocument());
  }

  private static boolean isLargerThan(long bytes, WantedEvent wanted) {
    return !wanted.lookup().hasOutcomeFor(wanted.id())
        && wanted.lookup().documents.sizeOf(wanted.id()).orElse(0) > bytes;
  }

  /** Reads the documents that were too large for their share, in the order of their events. */
  private void readLarge(Plan plan, long room) {
    Map<CollectionLookup, Map<String, WantedEvent>> chosen = new LinkedHashMap<>();
    long left = room;
    for (WantedEvent each : plan.wanted) {
      CollectionLookup lookup = each.lookup();
      if (lookup.hasOutcomeFor(each.id())
          || chosen.getOrDefault(lookup, Map.of()).containsKey(each.id())) {
        continue;
      }
      // An unknown size means that the reply was full before it reached this document. Assume that
      // it is too large for the remaining memory.
      long size = lookup.documents.sizeOf(each.id()).orElse(Integer.MAX_VALUE);
      left -= size;
      if (left < 0 && each.place() != plan.wanted.getFirst().place()) {
        break;
      }
      chosen.computeIfAbsent(lookup, any -> new HashMap<>()).put(each.id(), each);
    }
    requests.forEach(
        List.copyOf(chosen.entrySet()),
        each ->
            each.getKey()
                .read(List.copyOf(each.getValue().keySet()), plan.readAtOrAfter, IdQuery.ANY_SIZE));
  }

  /**
   * Runs in advance the further queries that two kinds of event need, so that their delivery does
   * not wait. One is a delete whose {@code _id} still exists, as after a move between shards. The
   * other is an update of a document that was deleted since, but whose row the target keeps.
   *
   * @return the bytes of the documents that it read
   */
  private long readEarlierStates(List<WantedEvent> events, long room) {
    Map<CollectionLookup, List<WantedEvent>> deletesOfExistingIds = new LinkedHashMap<>();
    List<Survivor> survivors = new ArrayList<>();
    for (WantedEvent each : events) {
      if (each.event().operation() == Operation.UPDATE
          && each.lookup().survivesInTarget(each.id())) {
        survivors.add(new Survivor(each, null));
      } else if (rules.confirmsDeletes()
          && each.event().operation() == Operation.DELETE
          && !each.lookup().isRefused()
          && foundDocument(each) != null) {
        deletesOfExistingIds.computeIfAbsent(each.lookup(), any -> new ArrayList<>()).add(each);
      }
    }
    List<List<Survivor>> ofDeletes =
        requests.map(List.copyOf(deletesOfExistingIds.values()), WindowReader::survivors);
    if (rules.needsEarlierSurvivor()) {
      ofDeletes.forEach(survivors::addAll);
    }
    if (survivors.isEmpty() || room <= 0) {
      return 0;
    }
    int maxBytes = Math.clamp(room / survivors.size(), 1, REPLY_BYTES / 2);
    AtomicLong bytes = new AtomicLong();
    requests.forEach(survivors, each -> bytes.addAndGet(each.readAsOf(maxBytes)));
    return bytes.get();
  }

  /**
   * An event whose document outlives a delete, on another shard or as a row in the target. The
   * document must be read as it was at the time of that event.
   *
   * @param current the document that the lookup has found; null if it was deleted, but the target
   *     keeps its row
   */
  private record Survivor(WantedEvent wanted, @Nullable RawValue current) {
    long readAsOf(int maxBytes) {
      try {
        return wanted.lookup().readAsOf(wanted.event(), wanted.id(), current, maxBytes);
      } catch (MongoCommandException e) {
        MongoFailures.throwIfWorthRetrying(e);
        // The delivery of this event asks again, and reports the error.
        return 0;
      }
    }
  }

  /**
   * Returns the deletes after which another shard may still have had a document with the same
   * {@code _id}. If it had, the target must keep the row.
   */
  private static List<Survivor> survivors(List<WantedEvent> deletes) {
    List<Survivor> survivors = new ArrayList<>();
    for (WantedEvent each : deletes) {
      RawValue current =
          LookupRules.survivor(each.event(), foundDocument(each), each.lookup()::hasUniqueIds);
      if (current != null) {
        survivors.add(new Survivor(each, current));
      }
    }
    return survivors;
  }

  private static @Nullable RawValue foundDocument(WantedEvent wanted) {
    return wanted.lookup().documents.document(wanted.id(), wanted.event().key());
  }
}
