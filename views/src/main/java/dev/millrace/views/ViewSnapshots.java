package dev.millrace.views;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.FailedRow;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CollectionEnd;
import dev.millrace.source.CopySource;
import dev.millrace.source.Leeway;
import dev.millrace.source.OplogState;
import dev.millrace.source.internal.views.NumberedId;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.source.mongo.protocol.ReplyRows;
import dev.millrace.source.mongo.snapshot.DocumentSample;
import dev.millrace.table.DocumentKey;
import dev.millrace.views.plan.View;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.Parts;
import dev.millrace.views.query.Parts.Answer;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.remembered.RememberedView;
import dev.millrace.views.remembered.RememberedViews;
import dev.millrace.views.remembered.UnreadableViewException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads MongoDB views for snapshots, and for comparisons with the target. A view has no index, so
 * this class pages through the ids of the root, and lets MongoDB compute the rows of those
 * documents. If the id of a row does not identify its root document, the pages come from a {@link
 * RememberedView} instead.
 *
 * <p>A {@code Chunk} that is {@code exact} must be read exactly as of its cluster time; if that is
 * impossible, the outcome is {@code NotAtThatTime}.
 */
public final class ViewSnapshots implements CopySource {
  /** A read sends no further query once its rows have this many bytes. */
  private static final long ENOUGH_BYTES = 4 << 20;

  /**
   * Limits the root documents of one read. If the view filters most of them out, the limit in bytes
   * alone would let the read take too long.
   */
  private static final int MAX_IDS = 10_000;

  /**
   * The time limit for reading sample rows of a view, for {@code millrace check} or for a target
   * that chooses its columns.
   */
  private static final Duration PREVIEW_LIMIT = Duration.ofSeconds(1);

  private static final int PREVIEW_ROWS = 1_000;

  private final MongoClient client;
  private final ResolvedViews views;
  private final ViewQueries queries;
  private final CopySource roots;
  private final Aggregations aggregations;
  private final Use use;
  private final RememberedViews remembered;

  /** What the rows are read for. */
  public sealed interface Use {
    /** A pipeline that follows changes, whose {@link ViewSource} owns the remembered views. */
    record Following(RememberedViews remembered) implements Use {}

    /** A pipeline that repeats snapshots instead of following a change stream. */
    record Scanning() implements Use {}

    /**
     * A comparison with the target, by {@code verify} or in the background. Where possible, it
     * queries the view by its name, instead of running the view's stages on the root.
     */
    record Comparing() implements Use {}

    /** {@code millrace check}, for which the first rows suffice. */
    record Previewing() implements Use {}
  }

  /** The root collections, as of the last listing. */
  private volatile @Nullable Listing rootListing;

  /**
   * @param client {@code close} closes this client, and also {@code roots}
   * @param roots reads the root collections. It should return only their ids (see {@link
   *     ResolvedViews#ofRootIds}), except with {@code Use.Scanning}
   */
  public ViewSnapshots(MongoClient client, ResolvedViews views, CopySource roots, Use use) {
    ViewRules rules = new ViewRules();
    this.client = client;
    this.views = views;
    this.roots = roots;
    this.use = use;
    this.aggregations = new Aggregations(client, views, rules.queryLimit());
    this.queries = new ViewQueries(aggregations, use instanceof Use.Comparing);
    this.remembered =
        use instanceof Use.Following it
            ? it.remembered()
            : new RememberedViews(views, rules, false);
  }

  /** Whether the view is read by paging through its root's ids, instead of from a local copy. */
  private boolean pagesByRootIds(View view) {
    return use instanceof Use.Following ? !view.isRemembered() : view.hasIdsOfRoot();
  }

  /** How two correct results of the view may differ: in array order or in rounding. */
  @Override
  public Leeway leeway(Namespace namespace) {
    View view = views.usable().get(namespace);
    return view != null ? view.query().leeway() : Leeway.NONE;
  }

  /** Whether this is one of the pipeline's views, even if Millrace cannot keep it current. */
  @Override
  public boolean follows(Namespace namespace) {
    return views.usable().containsKey(namespace) || views.refused().containsKey(namespace);
  }

  /** Always true, because any view may leave out documents of its root. */
  @Override
  public boolean filters(Namespace namespace) {
    return true;
  }

  /**
   * Lists the views as of the cluster time {@code after} or later. A view that Millrace cannot keep
   * current (a refused view) is listed too, so that its rows stay in the target, and its status
   * shows the reason.
   */
  @Override
  public Listing list(long after) {
    Listing ofRoots = roots.list(after);
    rootListing = ofRoots;
    if (use instanceof Use.Scanning) {
      aggregations.translated(
          "reading the definitions of views",
          () -> {
            views.requireCurrent(client);
            return ofRoots;
          });
    }
    Map<Namespace, Entry> entries = new TreeMap<>();
    views
        .refused()
        .keySet()
        .forEach(
            name -> entries.put(name, new Entry.Copyable(View.uuid(name, false), false, 0, 0)));
    views
        .usable()
        .forEach(
            (name, view) -> entries.put(name, entry(view, ofRoots.collections().get(view.root()))));
    return new Listing(entries, ofRoots.time());
  }

  /**
   * Returns a view's entry in a listing, with the root's numbers of documents and bytes as
   * estimates (-1 for unknown). The UUID is derived from the view's name, so it does not reveal
   * that the root was dropped and recreated. The root's drop event causes the new snapshot instead.
   */
  private static Entry entry(View view, @Nullable Entry root) {
    UUID uuid = View.uuid(view.name(), view.isRemembered());
    if (view.isRemembered()) {
      return new Entry.Copyable(uuid, false, -1, -1);
    }
    return root instanceof Entry.Copyable it
        ? new Entry.Copyable(uuid, false, it.rows(), it.bytes())
        : new Entry.Copyable(uuid, false, 0, 0);
  }

  /** Returns ids that split the range into parts of about equal size. */
  @Override
  public List<BsonValue> cuts(Namespace namespace, Span span, int parts) {
    View view = views.usable().get(namespace);
    return view == null || !pagesByRootIds(view) ? List.of() : roots.cuts(view.root(), span, parts);
  }

  @Override
  public Outcome read(Chunk chunk) {
    return readView(
        chunk.namespace(),
        view -> pagesByRootIds(view) ? pageOfRoots(view, chunk) : pageOfWholeView(view, chunk));
  }

  private Outcome pageOfWholeView(View view, Chunk chunk) {
    if (use instanceof Use.Previewing) {
      List<Row> rows = preview(view, chunk.rows());
      return new Outcome.Rows(rows, rows.size(), null, false, chunk.at(), 0);
    }
    Outcome.Rows page = remembered.of(view).page(chunk);
    if (use instanceof Use.Scanning && page.complete()) {
      // After this last page, the target removes all rows that the snapshot has not delivered.
      // That would be wrong if another MongoDB now answers at this address. Listing the
      // collections detects that case, and restarts the pipeline.
      roots.list(chunk.at());
    }
    return page;
  }

  private List<Row> preview(View view, int count) {
    return new Aggregations(client, views, PREVIEW_LIMIT).preview(view, count);
  }

  private Outcome pageOfRoots(View view, Chunk chunk) {
    Outcome page = rootIds(view, chunk);
    if (!(page instanceof Outcome.Rows ofIds)) {
      return page;
    }
    List<BsonValue> ids = new ArrayList<>();
    ofIds.rows().forEach(it -> ids.add(ExactBson.value(it.id())));
    Answer read = rows(view, ids, ofIds.readAt(), false);
    List<Row> rows = read.rows();
    return new Outcome.Rows(
        rows,
        rows.size(),
        read.parts().isEmpty() ? null : read.parts().getLast().id(),
        ofIds.complete() && read.parts().size() == ids.size(),
        read.readAt(),
        read.bytes());
  }

  private Outcome rootIds(View view, Chunk chunk) {
    Listing listing = rootListing;
    for (int attempt = 0; attempt < 2; attempt++) {
      if (listing == null) {
        listing = roots.list(chunk.at());
        rootListing = listing;
      }
      if (!(listing.collections().get(view.root()) instanceof Entry.Copyable root)) {
        return new Outcome.Rows(
            List.of(), 0, null, true, ClusterTime.later(chunk.at(), listing.time()), 0);
      }
      int count = Math.min(chunk.rows(), MAX_IDS);
      Outcome page =
          roots.read(new Chunk(view.root(), root.uuid(), chunk.span(), chunk.at(), false, count));
      if (!(page instanceof Outcome.Gone)) {
        return page;
      }
      // The root was dropped or replaced. Its event will make the snapshot begin again.
      listing = null;
    }
    return new Outcome.NotAtThatTime();
  }

  /** Reads the rows of a view that have the wanted ids. */
  @Override
  public Outcome find(Wanted wanted) {
    return readView(
        wanted.namespace(),
        view -> pagesByRootIds(view) ? findByRoots(view, wanted) : findInWholeView(view, wanted));
  }

  private Outcome findByRoots(View view, Wanted wanted) {
    Set<String> keys = wanted.ids().stream().map(CanonicalKey::of).collect(Collectors.toSet());
    List<BsonValue> ids = rootsOf(wanted);
    Answer read = rows(view, ids, wanted.at(), wanted.exact());
    List<Row> rows =
        read.rows().stream().filter(it -> keys.contains(CanonicalKey.of(it.id()))).toList();
    return new Outcome.Rows(
        rows, rows.size(), null, read.parts().size() == ids.size(), read.readAt(), read.bytes());
  }

  private Outcome findInWholeView(View view, Wanted wanted) {
    if (wanted.exact()) {
      return new Outcome.NotAtThatTime();
    }
    RememberedView rows = remembered.of(view);
    // If the row ids identify root documents, first update these rows of the local copy from
    // MongoDB. That is cheap, and retries rows that MongoDB failed to compute before.
    List<BsonValue> left = new ArrayList<>(view.hasIdsOfRoot() ? rootsOf(wanted) : List.of());
    while (!left.isEmpty()) {
      left.subList(0, rows.update(after -> rows(view, left, after, false)).parts().size()).clear();
    }
    return rows.find(wanted);
  }

  /**
   * Returns the ids of the root documents from which the wanted rows may come. A row id such as
   * {@code x#row2} can mean the second row of document {@code x}, or a document with exactly that
   * id, so both are returned.
   */
  private static List<BsonValue> rootsOf(Wanted wanted) {
    Map<String, BsonValue> distinct = new LinkedHashMap<>();
    for (BsonValue id : wanted.ids()) {
      distinct.put(CanonicalKey.of(id), id);
      distinct.computeIfAbsent(
          NumberedId.of(id).key(), key -> DocumentKey.of(key, null).orElse(null));
    }
    return distinct.values().stream().filter(IdQuery::canBeId).toList();
  }

  /**
   * Queries the view's rows for the root documents with these ids. The result has one part for each
   * id that was queried, with that document's rows. It covers only the first ids if their rows
   * reach {@code ENOUGH_BYTES}.
   */
  private Answer rows(View view, List<BsonValue> ids, long at, boolean exact) {
    List<Parts.Part> parts = new ArrayList<>();
    long readAt = at;
    for (long bytes = 0; parts.size() < ids.size() && bytes < ENOUGH_BYTES; ) {
      Answer next = queries.rows(view, ids.subList(parts.size(), ids.size()), at, exact);
      if (use instanceof Use.Following && !view.isRemembered()) {
        // If a document has several rows, this restarts the pipeline with the view remembered.
        views.requireSingleRows(view, next);
      }
      parts.addAll(next.parts());
      readAt = ClusterTime.later(readAt, next.readAt());
      bytes += next.bytes();
    }
    return new Answer(parts, readAt);
  }

  /** Runs {@code read} on the named view, and returns a permanent error as {@code Refused}. */
  private Outcome readView(Namespace name, Function<View, Outcome> read) {
    View view = views.usable().get(name);
    if (view == null) {
      Failure why = views.refused().get(name);
      return new Outcome.Refused(
          why == null ? "the pipeline has no such view" : why.code() + ": " + why.message());
    }
    try {
      return aggregations.translated("reading view " + name, () -> read.apply(view));
    } catch (UnreadableViewException e) {
      return new Outcome.Refused(String.valueOf(e.getMessage()));
    } catch (MillraceException e) {
      if (!(e.getCause() instanceof MongoCommandException answer)) {
        throw e;
      }
      if (MongoFailures.isNotAtThatTime(answer)) {
        return new Outcome.NotAtThatTime();
      }
      if (MongoFailures.isTransient(answer)) {
        throw e;
      }
      return new Outcome.Refused(e.failure().message());
    }
  }

  /** Some random rows, from which a target chooses its columns. */
  List<RawValue> sample(Namespace name) {
    View view = views.usable().get(name);
    if (view == null) {
      return List.of();
    }
    if (!view.hasIdsOfRoot()) {
      return preview(view, PREVIEW_ROWS).stream().map(Row::document).toList();
    }
    List<BsonValue> ids =
        DocumentSample.read(client, views.ofRootIds(), view.root()).stream()
            .map(it -> ExactBson.value(ReplyRows.row(it.bytes(), it.offset()).id()))
            .distinct()
            .toList();
    // Send only one query, even if it does not cover all ids, because the target waits with an open
    // transaction.
    return ids.isEmpty()
        ? List.of()
        : queries.rows(view, ids, ClusterTime.NONE, false).rows().stream()
            .map(Row::document)
            .filter(it -> !FailedRow.is(it))
            .toList();
  }

  /** Finds the root's greatest {@code _id}, at which a snapshot can stop. */
  @Override
  public Optional<CollectionEnd> end(Chunk chunk) {
    return chunkOfRoot(chunk).flatMap(roots::end);
  }

  /**
   * Makes a result of {@code end} usable with this source, after the source that found it was
   * closed. Returns empty if the end must be found again.
   */
  @Override
  public Optional<CollectionEnd> adopt(CollectionEnd earlier, Chunk chunk) {
    return chunkOfRoot(chunk).flatMap(root -> roots.adopt(earlier, root));
  }

  /**
   * Converts a request for a view into a request for the same range of its root. Returns empty
   * unless the view is read in the order of its root's ids.
   */
  private Optional<Chunk> chunkOfRoot(Chunk chunk) {
    View view = views.usable().get(chunk.namespace());
    Listing listing = rootListing;
    return view != null
            && listing != null
            && pagesByRootIds(view)
            && listing.collections().get(view.root()) instanceof Entry.Copyable root
        ? Optional.of(new Chunk(view.root(), root.uuid(), chunk.span(), chunk.at(), false, 1))
        : Optional.empty();
  }

  @Override
  public long now() {
    return roots.now();
  }

  /** The time of the oldest oplog entry; empty if it cannot be read. */
  @Override
  public Optional<Long> oldest() {
    return roots.oldest();
  }

  @Override
  public Optional<OplogState> oplog() {
    return roots.oplog();
  }

  @Override
  public void close() {
    roots.close();
    MongoClients.closePromptly(this::disconnect);
  }

  private void disconnect() {
    try (client) {
      if (!(use instanceof Use.Following)) {
        remembered.close();
      }
    }
  }
}
