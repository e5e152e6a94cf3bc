package dev.millrace.source.mongo.scan;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.connection.ClusterType;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CollectionEnd;
import dev.millrace.source.CopySource;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.RequestTimes;
import dev.millrace.source.mongo.connection.UriPreference;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.IdOrder;
import dev.millrace.source.mongo.protocol.SubsetStages;
import dev.millrace.source.mongo.scan.ScanCatalog.Current;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * Reads the documents of scans from the primary, as they are at present. It names no cluster time
 * and no collection UUID in a command, because only recent replica sets accept those.
 *
 * <p>The times in the results come from {@code ScanClock}, which generates substitutes for cluster
 * times.
 */
public final class ScanReader implements CopySource {
  /**
   * The time limit of a read is generous. A view may sort for long before it answers, and a filter
   * may search the whole collection.
   */
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(4);

  private final MongoSourceOptions options;
  private final MongoClient client;
  private final ScanCatalog catalog;
  private final ConcurrentRequests requests;
  private final ScanClock clock;
  private final ScannedNames scanned;
  private final Consumer<MongoClient> checkServer;

  /** The open cursors of views and time series, kept from one page to the next. */
  private final Map<Namespace, ViewCursor> idleCursors = new ConcurrentHashMap<>();

  /**
   * @param checkServer throws if the server may have been replaced, so that no rows are removed
   *     because another server lacks their documents
   */
  public ScanReader(
      MongoSourceOptions options,
      boolean includesViews,
      ScanClock clock,
      ScannedNames scanned,
      RequestTimes times,
      Consumer<MongoClient> checkServer) {
    UriPreference.logOverruled(options.uri());
    this.options = options;
    this.client = MongoClients.connect(options.uri(), READ_TIMEOUT, times);
    this.catalog = new ScanCatalog(client, options, includesViews);
    this.requests = new ConcurrentRequests(client, options.uri());
    this.clock = clock;
    this.scanned = scanned;
    this.checkServer = checkServer;
  }

  @Override
  public long now() {
    return clock.tick();
  }

  /** Whether the pipeline replicates the collection with this name. */
  @Override
  public boolean follows(Namespace namespace) {
    return catalog.follows(namespace);
  }

  /** Whether a filter leaves out some documents of this collection. */
  @Override
  public boolean filters(Namespace namespace) {
    return options.subset().of(namespace).isFiltering();
  }

  /**
   * Lists the replicated collections as they are now. Ignores {@code after}, the earliest time that
   * the listing may show.
   */
  @Override
  public Listing list(long after) {
    return call(
        "listing the collections",
        () -> {
          long time = clock.tick();
          Map<Namespace, Entry> found = catalog.list(scanned);
          checkServer.accept(client);
          return new Listing(found, time);
        });
  }

  /** Lists the collections that exist, including those that are not replicated. */
  @Override
  public Set<Namespace> existing() {
    return call("listing the collections", () -> catalog.existing().keySet());
  }

  /** Returns no keys at which to split the range, so a scan reads it as one part. */
  @Override
  public List<BsonValue> cuts(Namespace namespace, Span span, int parts) {
    return List.of();
  }

  @Override
  public List<Outcome> readAll(List<Chunk> chunks) {
    return call("reading documents", () -> requests.map(chunks, this::read));
  }

  @Override
  public Outcome read(Chunk chunk) {
    Namespace name = chunk.namespace();
    return callIfAllowed(
        name,
        "reading " + name,
        () -> {
          Optional<Current> before = catalog.current(name);
          if (before.isEmpty() || !before.get().uuid().equals(chunk.uuid())) {
            return gone(name);
          }
          Outcome read = unlessRefused(name, before.get(), () -> rows(chunk, before.get()));
          // A query addresses the collection only by name. If the collection was replaced
          // meanwhile, the documents may come from its replacement, so discard them.
          return before.equals(catalog.current(name)) ? read : gone(name);
        });
  }

  /** Finds the greatest id, at which the scan stops so that it does not chase later inserts. */
  @Override
  public Optional<CollectionEnd> end(Chunk chunk) {
    Namespace name = chunk.namespace();
    if (idleCursors.containsKey(name)) {
      // This is a view, which one cursor reads from start to end. Do not query its greatest id,
      // because MongoDB would compute the whole view again.
      return Optional.of(CollectionEnd.NEVER);
    }
    Predicate<BsonDocument> hasAny =
        ids -> queryCollection(chunk, () -> Optional.of(pages(name).hasAny(ids))).orElse(false);
    return queryCollection(chunk, pages(name)::greatestId)
        .map(greatest ->
            new CollectionEnd(clock.tick(), id -> IdOrder.isAtOrAfter(id, greatest, hasAny)));
  }

  /**
   * Runs a query on the chunk's collection. Returns empty if the server refuses the query. Also
   * returns empty if the collection was dropped or replaced, because the result may then come from
   * another collection.
   */
  private <T> Optional<T> queryCollection(Chunk chunk, Supplier<Optional<T>> query) {
    Namespace name = chunk.namespace();
    return call(
        "reading " + name,
        () -> {
          try {
            return query
                .get()
                .filter(any ->
                    catalog.current(name).map(Current::uuid).equals(Optional.of(chunk.uuid())));
          } catch (MongoCommandException e) {
            MongoFailures.throwIfWorthRetrying(options.redacted(e, name));
            return Optional.empty();
          }
        });
  }

  private CollectionPages pages(Namespace name) {
    boolean isSharded = client.getClusterDescription().getType() == ClusterType.SHARDED;
    return new CollectionPages(documents(name), options.subset().of(name), isSharded);
  }

  /** Reports that the collection or view was dropped or replaced, and closes its idle cursor. */
  private Outcome gone(Namespace name) {
    Optional.ofNullable(idleCursors.remove(name)).ifPresent(ViewCursor::close);
    return new Outcome.Gone(clock.tick());
  }

  private Outcome rows(Chunk chunk, Current it) {
    Namespace name = chunk.namespace();
    Page page = newPage(name);
    if (!it.isCollection()) {
      return rowsOfView(chunk, page);
    }
    boolean complete = pages(name).read(chunk.span().after(), chunk.rows(), page);
    return page.outcome(complete, clock.tick());
  }

  private Outcome rowsOfView(Chunk chunk, Page page) {
    Namespace name = chunk.namespace();
    BsonValue after = chunk.span().after();
    ViewCursor cursor = idleCursors.remove(name);
    if (cursor != null && !cursor.isAt(after)) {
      cursor.close();
      cursor = null;
    }
    if (cursor == null) {
      cursor = new ViewCursor(documents(name), options.subset().of(name), after, chunk.rows());
    }
    boolean complete = true;
    try {
      complete = cursor.read(chunk.rows(), page);
      return page.outcome(complete, clock.tick());
    } catch (ViewCursor.UnusableIds e) {
      return new Outcome.Refused(String.valueOf(e.getMessage()));
    } finally {
      if (complete) {
        cursor.close();
      } else {
        idleCursors.put(name, cursor);
      }
    }
  }

  /**
   * Reads the current documents with the wanted ids. A request to read as of an exact cluster time
   * gets {@code NotAtThatTime}, because a scan cannot read the past.
   */
  @Override
  public Outcome find(Wanted wanted) {
    if (wanted.exact()) {
      return new Outcome.NotAtThatTime();
    }
    Namespace name = wanted.namespace();
    return callIfAllowed(
        name,
        "looking up documents of " + name,
        () -> {
          Optional<Current> before = catalog.current(name);
          Outcome found =
              before
                  .map(it -> unlessRefused(name, it, () -> lookUp(wanted)))
                  .orElseGet(() -> newPage(name).outcome(true, clock.tick()));
          checkServer.accept(client);
          return before.equals(catalog.current(name)) ? found : new Outcome.Gone(clock.tick());
        });
  }

  private Outcome lookUp(Wanted wanted) {
    Subset subset = options.subset().of(wanted.namespace());
    BsonDocument ids =
        new BsonDocument("_id", new BsonDocument("$in", new BsonArray(wanted.ids())));
    BsonDocument fields =
        wanted.idsAlone() ? new BsonDocument("_id", new BsonInt32(1)) : SubsetStages.fields(subset);
    Page page = newPage(wanted.namespace());
    try (MongoCursor<RawBsonDocument> cursor =
        documents(wanted.namespace())
            .find(ExactBson.encode(SubsetStages.requiringBoth(subset.filter(), ids)))
            .projection(fields.isEmpty() ? null : fields)
            .batchSize(wanted.ids().size() + 1)
            .cursor()) {
      while (cursor.available() > 0 || (!page.isFull() && cursor.hasNext())) {
        page.add(Page.row(cursor.next()));
      }
      return page.outcome(cursor.getServerCursor() == null, clock.tick());
    }
  }

  /**
   * Runs the read, and turns a permanent error of the server into {@code Refused}. A view is
   * refused without a read if it is based on a collection with private fields.
   *
   * @param it the collection or view that had this name before the read
   */
  private Outcome unlessRefused(Namespace name, Current it, Supplier<Outcome> read) {
    if (it.exposure().isPresent()) {
      return new Outcome.Refused(it.exposure().get());
    }
    try {
      return read.get();
    } catch (MongoCommandException refused) {
      MongoCommandException e = options.redacted(refused, name);
      if (!Optional.of(it).equals(catalog.current(name))) {
        return new Outcome.Gone(clock.tick());
      }
      if (MongoFailures.isTransient(e)) {
        throw e;
      }
      return new Outcome.Refused(MongoFailures.of(e, "reading " + name).failure().message());
    }
  }

  /** Creates a page that hides the private fields of each document that is added. */
  private Page newPage(Namespace name) {
    BiFunction<Namespace, RawValue, RawValue> hiding = options.hiding();
    return new Page(document -> hiding.apply(name, document));
  }

  private MongoCollection<RawBsonDocument> documents(Namespace name) {
    return client
        .getDatabase(name.database())
        .getCollection(name.collection(), RawBsonDocument.class);
  }

  /** As {@link #call}, but a name that is hidden from the user fails only its own read. */
  private Outcome callIfAllowed(Namespace name, String doing, Supplier<Outcome> body) {
    return call(
        doing,
        () -> {
          try {
            return body.get();
          } catch (MongoCommandException e) {
            if (!MongoRefusals.isForbidden(e) || MongoFailures.isMissingLogin(e)) {
              throw e;
            }
            Optional.ofNullable(idleCursors.remove(name)).ifPresent(ViewCursor::close);
            return new Outcome.Refused(
                "the MongoDB user may not read %s (code %d), so Millrace cannot see whether it exists: grant the action `find` on it, or leave it out"
                    .formatted(name, e.getErrorCode()));
          }
        });
  }

  private static <T> T call(String doing, Supplier<T> body) {
    try {
      return body.get();
    } catch (MongoException e) {
      throw MongoFailures.of(e, doing);
    } catch (IllegalStateException e) {
      throw MongoFailures.closed(doing, e);
    }
  }

  /** The time of the oldest oplog entry: always empty, because a scan does not use the oplog. */
  @Override
  public Optional<Long> oldest() {
    return Optional.empty();
  }

  @Override
  public void close() {
    MongoClients.closePromptly(() -> {
      try (client) {
        idleCursors.values().forEach(ViewCursor::close);
      }
    });
  }
}
