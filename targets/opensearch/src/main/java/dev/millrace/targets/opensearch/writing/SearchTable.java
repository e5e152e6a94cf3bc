package dev.millrace.targets.opensearch.writing;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.MissingValues;
import dev.millrace.table.Row;
import dev.millrace.targets.opensearch.index.DerivedVectors;
import dev.millrace.targets.opensearch.index.Documents;
import dev.millrace.targets.opensearch.index.Index;
import dev.millrace.targets.opensearch.index.IndexRebuild;
import dev.millrace.targets.opensearch.index.Indexes;
import dev.millrace.targets.opensearch.mapping.Mapping;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.RowBatch;
import dev.millrace.writer.storage.StaleRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index of one collection and, during a rebuild, the index that is to replace it.
 *
 * <p>Users search the <em>live</em> index. A <em>rebuild</em> fills a new index, the <em>next</em>
 * one, from a snapshot of the collection, for example to change the mapping. Meanwhile each change
 * is written to both.
 *
 * <p>A <em>row</em> is a document or its deletion. A snapshot has a version, as each row does: a
 * row with a lower version was written before that snapshot.
 */
final class SearchTable {
  private static final Logger LOG = LoggerFactory.getLogger(SearchTable.class);

  /**
   * After this time, a write first reads the index's definition again, to notice if a user has
   * changed the mapping or moved the alias to another index.
   */
  private static final Duration RELOAD_AFTER = Duration.ofSeconds(10);

  private final String name;
  private final IndexRebuild rebuild;
  private final Function<Index, IndexWriter> writerFactory;
  private IndexWriter live;

  /** Writes to the index that a rebuild fills; null if there is no rebuild. */
  private @Nullable IndexWriter next;

  private Namespace collection = Namespace.NONE;
  private final WarnOnce warnings = new WarnOnce(SearchTable.class);
  private long loadedNanos = System.nanoTime();

  /**
   * The highest row version in the index. Only a row with a lower version, such as a change that is
   * repeated after a crash, must be compared with the stored row before it is written.
   */
  private String highestVersion;

  /**
   * @param name the index or alias that users search
   */
  SearchTable(
      String name, Index index, Indexes indexes, Function<Index, IndexWriter> writerFactory) {
    this.name = name;
    this.rebuild = new IndexRebuild(indexes, name);
    this.writerFactory = writerFactory;
    this.live = writerFactory.apply(index);
    this.highestVersion = live.refreshed().highestVersion();
    rebuild.filling().ifPresent(this::openNext);
    retryPostponedSwitch();
  }

  IndexWriter live() {
    return live;
  }

  void write(RowBatch batch) {
    collection = batch.collection();
    // A "refreshed" row was read from MongoDB again, at a user's request or to retry a rejected
    // document. The user may just have corrected the mapping for it.
    if (System.nanoTime() - loadedNanos > RELOAD_AFTER.toNanos()
        || batch.rows().keySet().stream().anyMatch(batch::isRefreshed)) {
      reload();
    }
    Map<String, Row> rows = withoutOutdated(batch);
    IndexWriter.Written written = live.write(collection, rows);
    inNextIndex(it -> writeNext(it, rows, written.rejections().keySet()));
    warnOfVectors();
    written.rejections().forEach(batch::reject);
    for (String key : rows.keySet()) {
      if (!written.rejections().containsKey(key)) {
        // Report the fields whose values do not fit the mapping, and so cannot be searched. The
        // batch returns the fields that were not reported before, and only these get a warning.
        List<String> fields = written.missedFields().getOrDefault(key, List.of());
        batch
            .reportMissingFields(
                key,
                fields.isEmpty()
                    ? List.of()
                    : fields.stream().map(live.mapping()::withCause).toList())
            .forEach(this::warnOf);
      }
    }
  }

  /** Tries again to switch searches to a rebuilt index, if a backup has delayed that switch. */
  private void retryPostponedSwitch() {
    IndexWriter waiting = next;
    if (waiting != null
        && IndexRebuild.isPostponed(waiting.index())
        && rebuild.swap(waiting.index())) {
      makeLive(waiting);
    }
  }

  private void reload() {
    retryPostponedSwitch();
    live.reload(name);
    loadedNanos = System.nanoTime();
  }

  private Map<String, Row> withoutOutdated(RowBatch batch) {
    Map<String, Row> rows = new LinkedHashMap<>(batch.rows());
    List<String> possiblyOutdated =
        rows.entrySet().stream()
            .filter(it -> it.getValue().version().compareTo(highestVersion) < 0)
            .map(Map.Entry::getKey)
            .toList();
    for (Documents.Found stored : live.documents().versions(possiblyOutdated)) {
      if (!batch.replaces(stored.key(), Objects.requireNonNullElse(stored.version(), ""))) {
        rows.remove(stored.key());
      }
    }
    for (Row row : rows.values()) {
      if (row.version().compareTo(highestVersion) > 0) {
        highestVersion = row.version();
      }
    }
    return rows;
  }

  private void warnOf(MissingField field) {
    Warning.of(
            "MR-SEARCH-MISMATCH",
            "searches of index {index} miss values of field {field}, because its mapping cannot hold them exactly",
            name,
            MissingValues.inSentence(field.path()))
        .advice("{}", ColumnAdvice.phrase(collection, field))
        .about(collection)
        .risk(Warning.Risk.MISSES_VALUES)
        .log(SearchTable.class);
  }

  private void warnOfVectors() {
    // A running rebuild is the cure.
    if (next == null) {
      DerivedVectors.warning(live.index(), collection).ifPresent(warnings::warn);
    }
  }

  void removeAll() {
    live.removeAll();
    inNextIndex(IndexWriter::removeAll);
  }

  /** Deletes the rows whose old versions show that their documents no longer exist in MongoDB. */
  void removeStale(StaleRows stale) {
    live.removeStale(stale);
    inNextIndex(it -> it.removeStale(stale));
  }

  /** If a rebuild was requested, begins to fill its index with this snapshot. */
  void beginSnapshot(String version) {
    reload();
    next = null;
    rebuild.startFilling(version).ifPresent(this::openNext);
  }

  /**
   * Completes a rebuild, if this snapshot has filled its index. Returns true if the new index has
   * replaced the live one, or will do so when a running backup has ended.
   */
  boolean endSnapshot(String version) {
    inNextIndex(it -> copyKeptRows(it, version));
    IndexWriter filled = next;
    if (filled == null || !rebuild.isFilledBy(filled.index(), version)) {
      return false;
    }
    Optional<String> loss = loss(live.refreshed(), filled.refreshed(), filled.mapping());
    if (loss.isPresent()) {
      abandon(filled.index(), loss.get());
      return false;
    }
    live.reload(name);
    if (rebuild.replace(live.index(), filled.index().name())) {
      makeLive(filled);
    } else {
      filled.reload(filled.index().name());
      LOG.info(
          "the rebuild of {} waits, because {}. Both indexes stay current",
          name,
          IndexRebuild.BACKUP);
    }
    return true;
  }

  private void makeLive(IndexWriter filled) {
    live = filled;
    next = null;
    LOG.info("the rebuild of {} is complete: searches use index {}", name, filled.index().name());
    rebuild
        .changes(filled.index().name())
        .forEach(it -> LOG.info("the rebuild of {} has changed {}", name, it));
  }

  /**
   * Describes what searches would lose with the new index: documents, or all values of a field.
   * Empty if neither. Single values that do not fit do not count, because they only cause warnings.
   * Extra fields inside a geo point do not count either.
   */
  private static Optional<String> loss(Documents old, Documents filled, Mapping mapping) {
    long lacking = old.count() - filled.count();
    if (lacking > 0) {
      return Optional.of(
          "it lacks %,d documents of the live index. Stop other programs that write to these indexes"
              .formatted(lacking));
    }
    return filled.countMissedFields().keySet().stream()
        .filter(it -> !mapping.isInsidePoint(it) && old.anyHas(it) && !filled.anyHas(it))
        .findFirst()
        .map(it ->
            "no value of field %s fits its new mapping. Change the mapping"
                .formatted(MissingValues.inSentence(it)));
  }

  /**
   * Copies rows from the live index to the new one if the snapshot did not write them. There are
   * two such cases: MongoDB has deleted the document, but the settings keep its row; or the index
   * rejects the current document, and so still has an older state of it.
   */
  private void copyKeptRows(IndexWriter into, String version) {
    live.refreshed()
        .scrollOlderThan(
            version,
            false,
            hits -> {
              List<String> keys = new ArrayList<>(hits.stream().map(Documents.Hit::key).toList());
              // Skip the documents that the new index already has. It may have accepted a newer
              // state that the live index has rejected.
              into.documents().versions(keys).forEach(it -> keys.remove(it.key()));
              live.readRows(keys, it -> it, rows -> writeNext(into, rows, Set.of()));
            });
  }

  /**
   * Writes rows to the new index. If it rejects a document that the live index has accepted, this
   * throws an error that names the new index as the cause ({@code Blame}), so that the rebuild is
   * abandoned.
   */
  private void writeNext(IndexWriter into, Map<String, Row> rows, Set<String> rejectedByLive) {
    into.write(collection, rows)
        .rejections()
        .forEach((key, reason) -> {
          if (!rejectedByLive.contains(key)) {
            throw Blame.table(
                Failure.fatal(
                    IndexRebuild.FAILED,
                    "it rejects document %s (%s). Change the mapping or the document"
                        .formatted(key, reason)));
          }
        });
  }

  private void openNext(Index index) {
    runOrAbandon(index, () -> next = writerFactory.apply(index));
  }

  private void inNextIndex(Consumer<IndexWriter> work) {
    IndexWriter filling = next;
    if (filling != null) {
      runOrAbandon(filling.index(), () -> work.accept(filling));
    }
  }

  /**
   * Runs work on the new index. If that index causes an error, this abandons the rebuild instead of
   * throwing, so that writes to the live index continue.
   */
  private void runOrAbandon(Index filling, Runnable work) {
    try {
      work.run();
    } catch (MillraceException e) {
      if (!Blame.isAssigned(e)) {
        throw e;
      }
      abandon(filling, e.failure().message());
    }
  }

  private void abandon(Index filling, String reason) {
    rebuild.fail(filling, reason);
    next = null;
    Warning.of(
            IndexRebuild.FAILED,
            "searches of {index} keep the old index, because the new one has failed: {}",
            name,
            reason)
        .log(SearchTable.class);
  }
}
