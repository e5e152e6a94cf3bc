package dev.millrace.verify;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Span;
import dev.millrace.table.Proof;
import dev.millrace.table.TableView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonValue;

/**
 * Compares source and target like a {@link Verification}, but one range of documents or rows at a
 * time, so that the caller can pause and continue later. Not thread-safe.
 *
 * <p>The stored result of a {@linkplain PassEnd pass} over all ranges of one collection is a {@link
 * Proof}, which lets a later comparison skip the documents that have not changed since the pass
 * began.
 */
public final class RangeComparison implements AutoCloseable {
  private final VerificationParts parts;
  private final TableView tables;

  /** Whether a row without a document counts as a difference. */
  private final boolean findsExtraRows;

  private final Duration wait;

  /** The collections that had been added to or removed from the pipeline when this was opened. */
  private final CopyState.Edits edits;

  private final CopySource source;
  private final Lookup lookup;

  /**
   * The replicated collections.
   *
   * @param complete the collections that await no snapshot, and so can be compared
   * @param incomplete the collections whose snapshot is not complete
   */
  public record Collections(List<ComparedCollection> complete, Set<Namespace> incomplete) {}

  /**
   * One compared range.
   *
   * @param read the number of documents or rows in it
   * @param unreadable how many of them have an {@code _id} that cannot be queried
   * @param suspects the rows that seem to differ, with their {@code _id}s
   * @param next empty after the last range of the collection
   * @param missingValues the values that columns cannot hold, by field
   * @param lackingValues the keys of the first thousand rows that lack such values
   */
  public record Range(
      int read,
      long unreadable,
      Map<RowId, BsonValue> suspects,
      Optional<Place> next,
      Map<MissingField, Long> missingValues,
      List<String> lackingValues) {}

  /**
   * Opens a connection to the source.
   *
   * @param parts gives access to the source, the target and the checkpoint store. The caller must
   *     close the target and the store
   * @param wait how long to recheck rows that keep changing
   */
  public RangeComparison(VerificationParts parts, Duration wait) {
    this.parts = parts;
    this.tables = parts.tables();
    // If the settings keep any rows of deleted documents, such rows are not differences.
    this.findsExtraRows = !parts.kept().any();
    this.wait = wait;
    this.edits = Verification.checkpoint(parts).copy().edits();
    this.source = parts.opener().copying(edits);
    this.lookup = new Lookup(source);
  }

  /** Makes later comparisons include the columns that the collection's table has gained. */
  public void forgetColumns(ComparedCollection collection) {
    tables.forgetColumns(collection.namespace());
  }

  /** Whether a row without a document counts as a difference. */
  public boolean findsExtraRows() {
    return findsExtraRows;
  }

  /**
   * Reads the state of the snapshots from the checkpoint.
   *
   * @return empty if the pipeline has other collections than when this comparison was opened
   */
  public Optional<CopyState> snapshots() {
    return Optional.of(Verification.checkpoint(parts).copy())
        .filter(it -> it.edits().added().equals(edits.added()))
        .filter(it -> it.edits().removed().equals(edits.removed()));
  }

  /**
   * Summarizes the snapshot progress. Two summaries are equal unless a collection was added or
   * removed, or has begun or ended a snapshot.
   */
  public static Map<Namespace, String> outline(CopyState snapshots) {
    Map<Namespace, String> outline = new HashMap<>();
    snapshots
        .collections()
        .forEach((name, snapshot) ->
            outline.put(name, snapshot.status() + " " + snapshot.generation().id()));
    return outline;
  }

  /** Lists the collections of the source and the target. */
  public Collections list(CopyState snapshots) {
    Listing listing = source.list(source.now());
    Selection selection =
        Selection.of(listing, snapshots, source, parts, findsExtraRows, Progress.NONE);
    List<ComparedCollection> all = new ArrayList<>();
    selection
        .followed()
        .forEach((name, entry) ->
            all.add(
                new ComparedCollection(
                    name,
                    entry.uuid(),
                    Selection.generation(snapshots, name),
                    entry.rows(),
                    listing.time())));
    for (Namespace name : selection.gone()) {
      all.add(
          new ComparedCollection(
              name, null, Selection.generation(snapshots, name), 0, listing.time()));
    }
    all.removeIf(it -> !shouldCompare(snapshots, it.namespace()));
    Set<Namespace> incomplete = new TreeSet<>(snapshots.collections().keySet());
    incomplete.removeIf(name -> !Selection.isPending(snapshots, name));
    return new Collections(all, incomplete);
  }

  /**
   * Whether the collection should be compared: it awaits no snapshot, and was not removed from the
   * pipeline. After a removal, another pipeline may be writing to its table.
   */
  private static boolean shouldCompare(CopyState snapshots, Namespace name) {
    CollectionCopy known = snapshots.collections().get(name);
    return !Selection.isPending(snapshots, name)
        && (known == null || known.status() != CollectionCopy.Status.LEFT);
  }

  /**
   * Whether results for the collection are still valid: no instance has taken over the pipeline
   * since {@code term}, and no new snapshot of the collection has begun.
   *
   * @param term the leader's election number, which grows with each takeover
   */
  public boolean isCurrent(ComparedCollection collection, Term term) {
    Stored stored = parts.store().read().orElseThrow(Verification::neverRan);
    CopyState snapshots = stored.checkpoint().map(Checkpoint::copy).orElse(CopyState.NEW);
    Namespace name = collection.namespace();
    return stored.term().equals(term)
        && shouldCompare(snapshots, name)
        && Selection.generation(snapshots, name).equals(collection.generation());
  }

  /**
   * Begins the proof of a pass. Call it before the first range. Returns empty if no proof is
   * possible, for example because the target does not store proofs.
   */
  public Optional<Proof> beginProof(ComparedCollection collection) {
    Namespace name = collection.namespace();
    Optional<Proof> proof =
        tables
            .proofs()
            .filter(any -> findsExtraRows && collection.exists())
            // A proof is useful only if change events show what has changed since. A view has no
            // change events.
            .filter(any -> !new StoredScope(parts.scope().apply(edits)).hasViews())
            .map(it -> it.mark(Set.of(name), (any, why) -> {}).get(name))
            .map(mark -> new Proof(mark, parts.scope().apply(edits)));
    // The proof's start time was read over other connections. A mongos router accepts reads only at
    // a cluster time that it has seen, so make this connection fetch the present time.
    proof.ifPresent(any -> source.now());
    return proof;
  }

  /** Whether a pass with the present settings can continue this proof. */
  public boolean canContinue(Proof proof) {
    return findsExtraRows && proof.scope().equals(parts.scope().apply(edits));
  }

  /**
   * Counts or estimates the rows of a collection's table, and may stop at {@code limit}. Empty if
   * the target cannot count: see {@link TableView#count}.
   */
  public OptionalLong countRows(Namespace namespace, long limit) {
    return tables.count(namespace, limit);
  }

  /**
   * Compares the range that begins at {@code from}. A pass first goes through the documents, and
   * compares each with its row. It then goes through the rows, to find those without a document.
   *
   * @param end the document and the row at which the pass stops, so that it does not chase inserts
   * @return empty if the source has replaced or dropped the collection
   * @throws MillraceException if the source refuses the read
   */
  public Optional<Range> compare(
      ComparedCollection collection, Place from, PassEnd end, int limit) {
    SuspectedDifferences suspects = new SuspectedDifferences();
    Namespace name = collection.namespace();
    Scan scan = new Scan(name, collection.listedAt(), new TableViews(tables), lookup, suspects);
    return switch (from) {
      case Place.Documents(BsonValue after) ->
          read(collection, new Span(after, null, null), end, limit)
              .map(page -> {
                scan.compare(page);
                return new Range(
                    page.count(),
                    scan.unreadable(),
                    suspects.found(),
                    after(page),
                    scan.missingValues(),
                    scan.lackingValues());
              });
      case Place.Rows(String after) -> {
        List<String> keys = findsExtraRows ? tables.keys(name, after, limit) : List.of();
        scan.lookForDocuments(keys);
        boolean isLast =
            keys.size() < limit
                || end.isReachedBy(keys, (key, most) -> tables.keys(name, key, most));
        Optional<Place> next =
            isLast ? Optional.empty() : Optional.of(new Place.Rows(keys.getLast()));
        yield Optional.of(
            new Range(keys.size(), scan.unreadable(), suspects.found(), next, Map.of(), List.of()));
      }
    };
  }

  private Optional<Outcome.Rows> read(
      ComparedCollection collection, Span span, PassEnd end, int limit) {
    Chunk chunk =
        new Chunk(
            collection.namespace(),
            Objects.requireNonNull(collection.uuid()),
            span,
            collection.listedAt(),
            false,
            limit);
    return switch (end.read(chunk, source)) {
      case Outcome.Rows page -> Optional.of(page);
      case Outcome.Gone gone -> Optional.empty();
      case Outcome.NotAtThatTime behind -> throw Lookup.sourceIsBehind();
      case Outcome.Refused refused -> throw Failure.fatal("MR-VERIFY-REFUSED", refused.reason());
    };
  }

  /**
   * Returns where the pass continues after this page of documents: at the next document, or, if
   * this was the last page, at the table's first row.
   */
  private static Optional<Place> after(Outcome.Rows page) {
    return Optional.of(
        page.complete() || page.last() == null
            ? new Place.Rows(null)
            : new Place.Documents(page.last()));
  }

  /**
   * Compares suspects once more, and returns those that still seem to differ. This is much cheaper
   * than {@link #settle}, and rules out most rows that differed only because of replication lag.
   */
  public Map<RowId, BsonValue> stillSuspect(
      ComparedCollection collection, Map<RowId, BsonValue> suspects) {
    Map<RowId, BsonValue> left = new LinkedHashMap<>(suspects);
    left.keySet()
        .retainAll(
            new HashComparison(tables, lookup, new DocumentComparer(tables), findsExtraRows)
                .at(suspects, collection.listedAt(), false)
                .keySet());
    return left;
  }

  /** Compares single rows, whose keys must not be hashes, as one range. */
  public Range compareAgain(ComparedCollection collection, List<String> keys) {
    SuspectedDifferences suspects = new SuspectedDifferences();
    Namespace name = collection.namespace();
    Scan scan = new Scan(name, collection.listedAt(), new TableViews(tables), lookup, suspects);
    int read = scan.compareIds(new RowIds(tables).of(name, keys));
    return new Range(
        read, 0, suspects.found(), Optional.empty(), scan.missingValues(), scan.lackingValues());
  }

  /** Returns those of the rows with these keys that have no dead letter, with their ids. */
  public Map<RowId, BsonValue> withoutDeadLetters(
      ComparedCollection collection, List<String> keys) {
    Namespace name = collection.namespace();
    Map<RowId, BsonValue> rows = new LinkedHashMap<>();
    if (!keys.isEmpty()) {
      List<String> left = new ArrayList<>(keys);
      left.removeAll(tables.deadLetters(name, keys));
      new RowIds(tables).of(name, left).forEach((key, id) -> rows.put(new RowId(name, key), id));
    }
    return rows;
  }

  /** Separates real differences from changes that are not delivered yet. */
  public RecheckResult settle(ComparedCollection collection, Map<RowId, BsonValue> suspects) {
    return new Recheck(parts, source, findsExtraRows, Progress.NONE, wait)
        .settle(suspects, collection.listedAt());
  }

  /**
   * Returns, for each row key, the names of the first fields in which row and document differ.
   * Omits the cases in which the row or the document is missing.
   */
  public Map<String, List<String>> fields(
      ComparedCollection collection, Map<RowId, Differing> rows) {
    Map<String, BsonValue> ids = new LinkedHashMap<>();
    rows.forEach((row, differing) -> {
      if (differing.how() == Difference.DIFFERENT) {
        ids.put(row.key(), differing.id());
      }
    });
    return new DifferingFields(tables, lookup)
        .of(collection.namespace(), ids, collection.listedAt());
  }

  @Override
  public void close() {
    source.close();
  }
}
