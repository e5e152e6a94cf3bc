package dev.millrace.engine.sweep;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.internal.sweep.Verdict;
import dev.millrace.source.CopySource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks a {@linkplain dev.millrace.model.Change.Swept sweep} before it deletes anything. The
 * documents of the stale rows should no longer exist, so this class looks up a sample of them in
 * the source. That stops a wrong sweep whatever its cause is: an incomplete snapshot, a wrong write
 * time stored with a row, or an outdated list of stale rows from the target.
 *
 * <p>A stale row can have a document without any error: the document may have been inserted again
 * after the snapshot had passed its id. To recognize that case, the document is read again as of
 * the time up to which the table has all changes. If it existed then, the snapshot has missed it,
 * and the sweep is refused. Some sources cannot read the past, as in a pipeline that scans. Every
 * stale row is then looked up, and only those without a document are deleted.
 */
public final class SecondOpinion implements SweepCheck, AutoCloseable {
  /**
   * How many stale rows are looked up. If 1 % of all stale rows still have documents, the chance
   * that the sample contains none of those rows is about 1 in 20,000.
   */
  static final int SAMPLE_SIZE = 1_000;

  /**
   * When every stale row is looked up, the sweep is refused if more stale rows than this have
   * documents. A faulty snapshot is then likelier than so many inserts. A refusal causes another
   * snapshot, which is useful even if the documents really were inserted: their rows are outdated.
   */
  static final int MAX_INSERTED_MEANWHILE = 1_000;

  /**
   * When every stale row is looked up, the keys of the rows to delete are held in memory. A sweep
   * with more such keys than this is refused.
   */
  private static final int MAX_CONFIRMED_KEYS = 200_000;

  private final Function<CopyState.Edits, CopySource> sourceFactory;
  private @Nullable CopySource source;
  private boolean isClosed;

  /**
   * @param sourceFactory connects to the source, given the collections that an operator has added
   *     or removed. It is called at the first sweep that has stale rows
   */
  public SecondOpinion(Function<CopyState.Edits, CopySource> sourceFactory) {
    this.sourceFactory = sourceFactory;
  }

  /** Decides whether the sweep may delete all stale rows, only some of them, or none. */
  @Override
  public <E extends Exception> Verdict review(
      Namespace collection, Checkpoint checkpoint, StaleRowKeys<E> stale) throws E {
    // The table has all changes only up to just before the position's cluster time, because more
    // events with that same time may follow.
    long time = ClusterTime.before(checkpoint.position().clusterTime());
    KeySample sample = new KeySample(SAMPLE_SIZE, time);
    stale.forEach(sample);
    if (sample.total() == 0) {
      return new Verdict.NothingStale();
    }
    SourceLookups lookups = new SourceLookups(() -> source(checkpoint), collection, time);
    try {
      Set<String> existing = lookups.existing(sample.keys());
      if (existing.isEmpty()) {
        return new Verdict.All();
      }
      String example = existing.iterator().next();
      if (awaitsDrop(collection, checkpoint)) {
        return refuse(collection, sample.total(), stillHas(example));
      }
      Optional<Set<String>> missedBySnapshot =
          checkpoint.position().isOfScan() ? Optional.empty() : lookups.existingThen(existing);
      if (missedBySnapshot.isEmpty()) {
        // The source cannot read the past, so a new document looks the same as a missed one.
        return reviewAllRows(collection, stale, lookups, sample.total(), example);
      }
      // If none of the documents existed at that time, all were inserted later. Their rows may be
      // deleted, because the insert events will write them again.
      return missedBySnapshot.get().isEmpty()
          ? new Verdict.All()
          : refuse(collection, sample.total(), stillHas(missedBySnapshot.get().iterator().next()));
    } catch (SourceLookups.NoAnswerException e) {
      return refuse(
          collection,
          sample.total(),
          "MongoDB cannot confirm that their documents were deleted: " + e.getMessage());
    }
  }

  /**
   * Whether a scan has not found the collection at all. Its table is dropped after this sweep, so
   * keeping single rows would not help.
   */
  private static boolean awaitsDrop(Namespace collection, Checkpoint checkpoint) {
    CollectionCopy copy = checkpoint.copy().collections().get(collection);
    return copy != null && copy.isPending() && copy.uuid() == null;
  }

  private static <E extends Exception> Verdict reviewAllRows(
      Namespace collection, StaleRowKeys<E> stale, SourceLookups lookups, long rows, String example)
      throws E {
    AllRowsCheck check = new AllRowsCheck(lookups);
    stale.forEach(check);
    check.lookUpPage();
    if (check.lookupError != null) {
      throw check.lookupError;
    }
    if (check.isOverLimit()) {
      return refuse(collection, rows, stillHas(example));
    }
    if (rows > check.absent.size()) {
      Warning.of(
              "MR-SWEEP-PARTIAL",
              "some rows of {collection} ({count} in all) stay and can be outdated, because MongoDB has documents that the snapshot lacked, such as _id {id}",
              collection,
              rows - check.absent.size(),
              example)
          .advice(
              "They were probably inserted meanwhile, and arrive with their changes or the next scan. If the same ids are reported again, run `millrace verify`")
          .log(SecondOpinion.class);
    }
    return new Verdict.Only(check.absent);
  }

  /** Divides all stale rows into those with a document, and those without one. */
  private static final class AllRowsCheck implements Consumer<String> {
    private int existing;
    final Set<String> absent = new HashSet<>();

    /**
     * The error of a failed lookup. It is thrown only after the target has listed all keys.
     * Throwing it from {@code accept} would abort the target's query halfway, and the target reuses
     * that query.
     */
    SourceLookups.@Nullable NoAnswerException lookupError;

    private final SourceLookups lookups;
    private final List<String> page = new ArrayList<>();

    AllRowsCheck(SourceLookups lookups) {
      this.lookups = lookups;
    }

    @Override
    public void accept(String key) {
      if (lookupError == null && !isOverLimit() && SourceLookups.idOf(key).isPresent()) {
        page.add(key);
      }
      if (page.size() == SAMPLE_SIZE) {
        lookUpPage();
      }
    }

    void lookUpPage() {
      try {
        Set<String> found = lookups.existing(page);
        existing += found.size();
        page.stream().filter(key -> !found.contains(key)).forEach(absent::add);
      } catch (SourceLookups.NoAnswerException e) {
        lookupError = e;
      }
      page.clear();
    }

    boolean isOverLimit() {
      return existing > MAX_INSERTED_MEANWHILE || absent.size() > MAX_CONFIRMED_KEYS;
    }
  }

  private static String stillHas(String key) {
    return "MongoDB still has documents of them, such as _id " + key;
  }

  private static Verdict refuse(Namespace collection, long rows, String why) {
    Warning warning =
        Warning.of(
                "MR-SWEEP-REFUSED",
                "Millrace deletes no rows of {collection}. Its snapshot would have deleted {count}, but {}",
                collection,
                rows,
                why)
            .advice(
                "Millrace takes another snapshot; if that is refused too, run `millrace explain SWEEP-REFUSED`");
    warning.log(SecondOpinion.class);
    return new Verdict.Refused(Reason.Kind.SWEEP_REFUSED.with(warning.message().toString()));
  }

  private synchronized CopySource source(Checkpoint checkpoint) {
    if (isClosed) {
      throw Failure.transientFailure("MR-INTERRUPTED", "the pipeline stops during a sweep", null);
    }
    if (source == null) {
      source = sourceFactory.apply(checkpoint.copy().edits());
    }
    return source;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (source != null) {
      source.close();
    }
  }
}
