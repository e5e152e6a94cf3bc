package dev.millrace.verify;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.table.Proof;
import dev.millrace.table.Proofs;
import dev.millrace.table.TableView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Compares source and target, but only for the documents that have changed since an earlier
 * comparison. Each instance serves one comparison, and stores its results at the end.
 *
 * <p>The stored result for one collection is a {@link Proof}. The next comparison needs to read
 * only the proof's open ids, and the documents that have changed since its mark. A collection
 * without a usable proof is compared completely.
 */
final class IncrementalScan {
  /**
   * A collection is compared completely if it has more change events than documents, but only if
   * there are also more events than this.
   */
  private static final long MIN_EVENTS_FOR_FULL_SCAN = 10_000;

  /** The most collections that a message names. For more, it shows only their number. */
  private static final int MAX_NAMED = 5;

  private final TableView tables;
  private final Proofs proofs;

  /**
   * A fingerprint of the settings that select and alter documents. A proof is valid only if it has
   * the same fingerprint.
   */
  private final String scope;

  /**
   * The collections to compare: {@code followed()} are replicated and exist in the source, and
   * {@code gone()} no longer exist there.
   */
  private final Selection selection;

  private final Progress progress;
  private final Map<Namespace, String> fullScanReasons = new TreeMap<>();
  private final Map<Namespace, Proof.Mark> newMarks;
  private final Map<Namespace, Proof.Mark> oldMarks = new HashMap<>();
  private final Map<Namespace, Long> eventCounts = new HashMap<>();

  /** Changed documents that are not compared yet. Each is listed once. */
  private SuspectedDifferences waiting = new SuspectedDifferences();

  private long changedDocuments;

  /**
   * Records the present moment as the mark of the new proofs. So create this object before any
   * document is read.
   */
  IncrementalScan(
      TableView tables, Proofs proofs, String scope, Selection selection, Progress progress) {
    this.tables = tables;
    this.proofs = proofs;
    this.scope = scope;
    this.selection = selection;
    this.progress = progress;
    this.newMarks = proofs.mark(selection.followed().keySet(), fullScanReasons::putIfAbsent);
  }

  /**
   * Returns the cluster time of the latest new mark. Documents must be read as of this time or
   * later.
   */
  long time() {
    return newMarks.values().stream()
        .mapToLong(Proof.Mark::sourceTime)
        .reduce(ClusterTime.NONE, ClusterTime::later);
  }

  void compareAllBecause(String why) {
    selection.followed().keySet().forEach(name -> fullScanReasons.putIfAbsent(name, why));
  }

  /**
   * Compares the changed documents, and then the collections that have no usable proof.
   *
   * @param audit the proofs and differences that the pipeline's background comparison has stored
   */
  void run(ParallelScan scan, AuditEvidence audit) {
    Map<Namespace, Proof> oldProofs = new HashMap<>(read());
    audit.proofs().forEach((name, proof) -> oldProofs.merge(name, proof, Proof::orNewer));
    for (Namespace name : selection.followed().keySet()) {
      usable(name, oldProofs.get(name))
          .ifPresent(proof -> {
            oldMarks.put(name, proof.mark());
            proof.open().forEach(id -> add(name, id, scan));
            audit.differing().getOrDefault(name, List.of()).forEach(id -> add(name, id, scan));
          });
    }
    proofs.changes(
        oldMarks, newMarks, (name, id) -> addChange(name, id, scan), fullScanReasons::putIfAbsent);
    oldMarks.keySet().removeAll(fullScanReasons.keySet());
    compareWaiting(scan);
    changedDocuments = scan.documents();
    // Announce the slow, complete comparisons before they begin. A user who has stopped the
    // applications for this check can then restart them instead of waiting.
    explain("comparing", fullScanReasons);
    scan.compareAll(allBut(oldMarks.keySet()), selection.gone());
  }

  private Map<Namespace, Entry.Copyable> allBut(Set<Namespace> names) {
    Map<Namespace, Entry.Copyable> others = new TreeMap<>(selection.followed());
    others.keySet().removeAll(names);
    return others;
  }

  private Map<Namespace, Proof> read() {
    try {
      return proofs.read();
    } catch (MillraceException e) {
      compareAllBecause(denialReason(e));
      return Map.of();
    }
  }

  /**
   * Returns why access to the proofs was denied, for example because the user's role covers only
   * certain collections. A denial is a {@code Fatal} failure, which means that a retry cannot help.
   * Any other error, such as a lost connection, is rethrown.
   */
  private static String denialReason(MillraceException e) {
    if (!(e.failure() instanceof Failure.Fatal)) {
      throw e;
    }
    return e.failure().message();
  }

  private Optional<Proof> usable(Namespace name, @Nullable Proof proof) {
    if (proof == null) {
      fullScanReasons.putIfAbsent(name, "no earlier comparison is stored");
    } else if (!proof.scope().equals(scope)) {
      fullScanReasons.putIfAbsent(name, "the settings of the source have changed");
    } else if (!proof.complete()) {
      fullScanReasons.putIfAbsent(
          name, "the last comparison was not complete, or found too many differences");
    }
    return fullScanReasons.containsKey(name) ? Optional.empty() : Optional.ofNullable(proof);
  }

  /** The estimated number of documents; negative if unknown. */
  private long documents(Namespace name) {
    return Objects.requireNonNull(selection.followed().get(name)).rows();
  }

  /**
   * Queues a changed document for comparison. Returns false if the collection has so many changes
   * that it is compared completely instead.
   */
  private boolean addChange(Namespace name, BsonValue id, ParallelScan scan) {
    long documents = documents(name);
    if (documents >= 0
        && eventCounts.merge(name, 1L, Long::sum) > Math.max(MIN_EVENTS_FOR_FULL_SCAN, documents)) {
      fullScanReasons.putIfAbsent(name, "that is faster than reading so many changes");
      return false;
    }
    add(name, id, scan);
    return true;
  }

  private void add(Namespace name, BsonValue id, ParallelScan scan) {
    waiting.add(new RowId(name, tables.key(RawValue.of(id))), id);
    if (waiting.isFull()) {
      compareWaiting(scan);
      progress.say("    compared %,d changed documents so far".formatted(scan.documents()));
    }
  }

  private void compareWaiting(ParallelScan scan) {
    Map<RowId, BsonValue> ids = waiting.found();
    waiting = new SuspectedDifferences();
    scan.compareIds(allBut(fullScanReasons.keySet()), ids);
  }

  /**
   * Prints why collections need a complete comparison, omitting empty collections. Returns whether
   * it printed anything.
   *
   * @param action the first words of each message, such as "comparing"
   */
  private boolean explain(String action, Map<Namespace, String> reasons) {
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    reasons.forEach((name, why) -> {
      if (documents(name) != 0) {
        byReason.computeIfAbsent(why, any -> new ArrayList<>()).add(name.toString());
      }
    });
    byReason.forEach((why, names) ->
        progress.say(
            "    %s all documents of %s, because %s"
                .formatted(
                    action,
                    names.size() > MAX_NAMED
                        ? names.size() + " collections"
                        : String.join(", ", names),
                    why)));
    return !byReason.isEmpty();
  }

  /**
   * Whether the next comparison will be able to read the changes since the new marks. False if a
   * privilege is missing, or the oplog no longer reaches back to the new marks.
   */
  private boolean canFollowNewMarks() {
    Map<Namespace, Proof.Mark> untried = new HashMap<>(newMarks);
    untried.keySet().removeAll(oldMarks.keySet());
    Map<Namespace, String> reasons = new TreeMap<>();
    proofs.changes(untried, newMarks, (name, id) -> true, reasons::putIfAbsent);
    return !explain("the next run too will compare", reasons);
  }

  /**
   * Stores the new proofs, and returns the findings together with statistics of this run.
   *
   * @param rechecked the result of checking again the rows that seemed to differ (the suspects)
   */
  IncrementalFindings conclude(ParallelScan scan, RecheckResult rechecked, Findings findings) {
    Map<Namespace, List<BsonValue>> unprovenIds = new HashMap<>();
    scan.suspects()
        .found()
        .forEach((row, id) -> {
          if (!rechecked.isCurrent(row)) {
            unprovenIds.computeIfAbsent(row.namespace(), any -> new ArrayList<>()).add(id);
          }
        });
    Map<Namespace, Proof> next = new HashMap<>();
    newMarks.forEach((name, mark) -> {
      Proof begun = new Proof(mark, scope);
      Proof proof =
          scan.hasCovered(name)
              ? begun.except(unprovenIds.getOrDefault(name, List.of()))
              : begun.incomplete();
      // An incomplete proof forces the next run to compare everything. So keep a usable old proof
      // instead: starting from its mark, the next run checks this run's documents again.
      if (proof.complete() || !oldMarks.containsKey(name)) {
        next.put(name, proof);
      }
    });
    boolean stored =
        save(next)
            && next.values().stream().filter(Proof::complete).count() == selection.followed().size()
            && canFollowNewMarks();
    long now = ClusterTime.seconds(time());
    long oldest =
        oldMarks.values().stream()
            .mapToLong(it -> ClusterTime.seconds(it.sourceTime()))
            .min()
            .orElse(now);
    return new IncrementalFindings(
        findings, oldMarks.size(), changedDocuments, Duration.ofSeconds(now - oldest), stored);
  }

  private boolean save(Map<Namespace, Proof> next) {
    try {
      proofs.save(next);
      return true;
    } catch (MillraceException e) {
      progress.say("    " + denialReason(e));
      return false;
    }
  }
}
