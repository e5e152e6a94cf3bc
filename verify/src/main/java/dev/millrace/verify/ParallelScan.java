package dev.millrace.verify;

import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.internal.paging.FixedEnd;
import dev.millrace.table.MissingValues;
import dev.millrace.table.TableView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Compares all collections with their tables once, and collects the suspects. {@link Recheck}
 * examines the suspects afterwards.
 *
 * <p>A collection's pages of documents are read in order, because each page begins after the last
 * id of the previous page. Several pages are compared with their rows at once. Idle workers begin
 * the next collection. Not thread-safe.
 */
final class ParallelScan implements AutoCloseable {
  private static final int MAX_ROWS = 2_000;

  /**
   * The intended size of a page. The MongoDB driver pools buffers whose sizes are powers of two,
   * and a reply of this size fits into a buffer of 1 MiB.
   */
  private static final long PAGE_BYTES = 960L << 10;

  /** The assumed size of a document if the user may not read statistics. */
  private static final long ASSUMED_BYTES = 64 << 10;

  /**
   * After this many pages, more connections to the target are opened. For a smaller comparison, one
   * is enough.
   */
  private static final int PAGES_WITH_ONE_CONNECTION = 3;

  private final CopySource source;
  private final long since;

  /** Whether a row without a document counts as a difference. */
  private final boolean extras;

  private final Progress progress;

  /** The pool of connections to the target. */
  private final TableViews views;

  private final Workers workers = new Workers();
  private final SuspectedDifferences suspects = new SuspectedDifferences();

  /** Counts the values that the target's columns cannot hold. */
  private final MissingValues missing = new MissingValues();

  /** The collections that were dropped or renamed meanwhile, or that the source refused to read. */
  private final Set<Namespace> leftOut = new HashSet<>();

  /** For each collection, how many documents or rows have an {@code _id} that cannot be queried. */
  private final Map<Namespace, Long> unreadable = new HashMap<>();

  /** The collections that are not compared completely yet. Progress is shown for the first. */
  private final SequencedSet<Namespace> unfinished = new LinkedHashSet<>();

  private long documents;
  private long pages;

  /**
   * @param since documents are read as of this cluster time or later
   * @param extras whether a row without a document counts as a difference
   */
  ParallelScan(CopySource source, TableView tables, long since, boolean extras, Progress progress) {
    this.source = source;
    this.views = new TableViews(tables);
    this.since = since;
    this.extras = extras;
    this.progress = progress;
  }

  /**
   * Compares whole collections.
   *
   * @param gone collections that no longer exist, and whose tables should have no rows
   */
  void compareAll(Map<Namespace, Entry.Copyable> replicated, Set<Namespace> gone) {
    unfinished.addAll(replicated.keySet());
    unfinished.addAll(gone);
    for (Namespace name : unfinished.reversed()) {
      Entry.Copyable entry = replicated.get(name);
      if (entry == null) {
        new CollectionScan(name).readKeys(null, -1);
      } else {
        new CollectionScan(name).readDocuments(entry, null, documentBytes(entry));
      }
    }
    workers.finish();
  }

  /**
   * Compares only the documents in {@code ids} that belong to a collection in {@code replicated}.
   */
  void compareIds(Map<Namespace, Entry.Copyable> replicated, Map<RowId, BsonValue> ids) {
    Map<Namespace, List<RowId>> byName =
        ids.keySet().stream().collect(Collectors.groupingBy(RowId::namespace));
    replicated.forEach((name, entry) -> {
      Scan scan = new Scan(name, since, views, new Lookup(source), suspects);
      List<RowId> all = byName.getOrDefault(name, List.of());
      int rows = pageRows(documentBytes(entry));
      for (int at = 0; at < all.size() && !suspects.isFull(); at += rows) {
        Map<String, BsonValue> some =
            all.subList(at, Math.min(all.size(), at + rows)).stream()
                .collect(Collectors.toMap(RowId::key, ids::get));
        countPage();
        workers.push(
            some.size() * documentBytes(entry),
            () -> scan.compareIds(some),
            count -> documents += count);
      }
    });
    workers.finish();
  }

  private static long documentBytes(Entry.Copyable entry) {
    return entry.rows() > 0 && entry.bytes() > 0
        ? Math.ceilDiv(entry.bytes(), entry.rows())
        : ASSUMED_BYTES;
  }

  private static int pageRows(long documentBytes) {
    return Math.clamp(PAGE_BYTES / documentBytes, 1, MAX_ROWS);
  }

  private void countPage() {
    if (pages++ == PAGES_WITH_ONE_CONNECTION) {
      views.growTo(Workers.COUNT);
    }
  }

  /**
   * Compares each document of a collection with its row, then looks for the document of each row.
   */
  private final class CollectionScan {
    private final Namespace name;
    private final Scan scan;

    /**
     * Ends the reading at the greatest {@code _id} that the collection has after the first page.
     * Without it, continuous inserts could keep the scan from ever finishing.
     */
    private final FixedEnd end = new FixedEnd();

    /** The current phase: comparing the documents, or looking for rows without a document. */
    private Progress.Part part = Progress.Part.DOCUMENTS;

    /**
     * The keys of a collection that fits into one page. Their documents were just seen, so their
     * rows need no second query. That halves the requests for thousands of small collections.
     */
    private Set<String> withDocuments = Set.of();

    private int openSteps;

    /** The number of documents or rows that the current {@code part} has checked. */
    private long done;

    CollectionScan(Namespace name) {
      this.name = name;
      this.scan = new Scan(name, since, views, new Lookup(source), suspects);
    }

    void readDocuments(Entry.Copyable entry, @Nullable BsonValue after, long documentBytes) {
      int rows = pageRows(documentBytes);
      Chunk chunk = new Chunk(name, entry.uuid(), new Span(after, null, null), since, false, rows);
      submitStep(
          rows * documentBytes,
          () -> end.applyTo(source.read(chunk), chunk, source),
          outcome -> {
            switch (outcome) {
              case Outcome.Rows page -> compare(entry, page, after == null);
              case Outcome.Gone gone ->
                  leaveOut(", because it was dropped or renamed during the comparison");
              case Outcome.Refused refused -> leaveOut(": " + refused.reason());
              case Outcome.NotAtThatTime not -> throw Lookup.sourceIsBehind();
            }
          });
    }

    private void compare(Entry.Copyable entry, Outcome.Rows page, boolean isFirst) {
      if (!page.complete() && page.last() != null) {
        readDocuments(entry, page.last(), 1 + page.bytes() / Math.max(1, page.count()));
      }
      countPage();
      submitStep(
          page.bytes(),
          () -> scan.compare(page),
          keys -> {
            if (isFirst && page.complete()) {
              withDocuments = keys;
            }
            documents += page.count();
            advance(page.count(), entry.rows());
          });
    }

    private void leaveOut(String why) {
      leftOut.add(name);
      progress.say("not compared: " + name + why);
    }

    /**
     * Reads the table's keys page by page, to find rows without a document.
     *
     * @param estimated the expected number of rows, for the progress display; -1 if unknown
     */
    void readKeys(@Nullable String after, long estimated) {
      part = Progress.Part.ROWS;
      submitStep(
          0,
          () -> views.with(tables -> tables.keys(name, after, MAX_ROWS)),
          keys -> {
            if (keys.size() >= MAX_ROWS) {
              readKeys(keys.getLast(), estimated);
            }
            List<String> unseen = keys.stream().filter(it -> !withDocuments.contains(it)).toList();
            if (unseen.isEmpty()) {
              advance(keys.size(), estimated);
            } else {
              submitStep(
                  0, () -> scan.lookForDocuments(unseen), _ -> advance(keys.size(), estimated));
            }
          });
    }

    private void advance(int count, long estimated) {
      done += count;
      if (unfinished.getFirst().equals(name)) {
        progress.at(name, part, done, estimated);
      }
    }

    /**
     * Queues {@code work} for a worker thread. The scan's own thread later passes the result to
     * {@code then}. Both are skipped once the list of suspects is full.
     *
     * @param bytes the memory that the work is expected to need
     */
    private <T> void submitStep(long bytes, Supplier<T> work, Consumer<T> then) {
      openSteps++;
      workers.push(
          bytes,
          () -> suspects.isFull() ? Optional.<T>empty() : Optional.of(work.get()),
          result -> {
            result.ifPresent(then);
            if (--openSteps == 0) {
              endPart();
            }
          });
    }

    /** Continues with the rows after the documents are done, or finishes the collection. */
    private void endPart() {
      if (part == Progress.Part.DOCUMENTS && extras && !leftOut.contains(name)) {
        long estimated = done;
        done = 0;
        readKeys(null, estimated);
        return;
      }
      unfinished.remove(name);
      missing.addAll(name, scan.missingValues());
      unreadable.put(name, scan.unreadable());
    }
  }

  /**
   * Whether the collection was compared completely, so that each row either was found equal or is
   * among the suspects.
   */
  boolean hasCovered(Namespace name) {
    return !suspects.isFull() && !leftOut.contains(name) && unreadable.getOrDefault(name, 0L) == 0;
  }

  long documents() {
    return documents;
  }

  SuspectedDifferences suspects() {
    return suspects;
  }

  /**
   * Sums up the comparison.
   *
   * @param settled the result of checking the suspects again
   */
  Findings findings(Selection selection, RecheckResult settled, long time) {
    Set<Namespace> compared = new HashSet<>(selection.followed().keySet());
    compared.addAll(selection.gone());
    compared.removeAll(leftOut);
    return new Findings(
        compared,
        selection.leftOut() + leftOut.size(),
        documents,
        settled.differing(),
        settled.unsettled().size() + unreadable.values().stream().mapToLong(it -> it).sum(),
        settled.undelivered().size(),
        settled.deadLetters().size(),
        !suspects.isFull(),
        time,
        missing.counts());
  }

  @Override
  public void close() {
    workers.close();
    views.close();
  }
}
