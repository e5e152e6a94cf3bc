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
 * Limits the first pass to the documents that have changed since a {@link Proof}, and stores the
 * next proof. A collection in any doubt is compared completely. For one verification.
 */
final class ProvenScan {
  /** So many change events are read even for a smaller collection. */
  private static final long FEW_CHANGES = 10_000;

  private static final int MAX_NAMED = 5;

  private final TableView tables;
  private final Proofs proofs;
  private final String scope;
  private final Selection selection;
  private final Progress progress;
  private final Map<Namespace, String> doubts = new TreeMap<>();
  private final Map<Namespace, Proof.Mark> present;
  private final Map<Namespace, Proof.Mark> proven = new HashMap<>();
  private final Map<Namespace, Long> events = new HashMap<>();

  /** Changed documents that are not compared yet. Each is listed once. */
  private SuspectedDifferences waiting = new SuspectedDifferences();

  private long changed;

  /** Marks the present, so create it before any document is read. */
  ProvenScan(
      TableView tables, Proofs proofs, String scope, Selection selection, Progress progress) {
    this.tables = tables;
    this.proofs = proofs;
    this.scope = scope;
    this.selection = selection;
    this.progress = progress;
    this.present = proofs.mark(selection.followed().keySet(), doubts::putIfAbsent);
  }

  /** Documents must be read as of this cluster time or later. */
  long time() {
    return present.values().stream()
        .mapToLong(Proof.Mark::sourceTime)
        .reduce(ClusterTime.NONE, ClusterTime::later);
  }

  void doubtAll(String why) {
    selection.followed().keySet().forEach(name -> doubts.putIfAbsent(name, why));
  }

  void run(ParallelScan scan, AuditEvidence audit) {
    Map<Namespace, Proof> known = new HashMap<>(read());
    audit.proofs().forEach((name, proof) -> known.merge(name, proof, Proof::orNewer));
    for (Namespace name : selection.followed().keySet()) {
      usable(name, known.get(name))
          .ifPresent(proof -> {
            proven.put(name, proof.mark());
            proof.open().forEach(id -> add(name, id, scan));
            audit.differing().getOrDefault(name, List.of()).forEach(id -> add(name, id, scan));
          });
    }
    proofs.changes(proven, present, (name, id) -> addChange(name, id, scan), doubts::putIfAbsent);
    proven.keySet().removeAll(doubts.keySet());
    compareWaiting(scan);
    changed = scan.documents();
    // Before the long work, so that the user can still start the applications again.
    explain("comparing", doubts);
    scan.compareAll(allBut(proven.keySet()), selection.gone());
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
      doubtAll(refusal(e));
      return Map.of();
    }
  }

  /** A user whose role names single collections may lack the one of the proofs. */
  private static String refusal(MillraceException e) {
    if (!(e.failure() instanceof Failure.Fatal)) {
      throw e;
    }
    return e.failure().message();
  }

  private Optional<Proof> usable(Namespace name, @Nullable Proof proof) {
    if (proof == null) {
      doubts.putIfAbsent(name, "no earlier comparison is stored");
    } else if (!proof.scope().equals(scope)) {
      doubts.putIfAbsent(name, "the settings of the source have changed");
    } else if (!proof.complete()) {
      doubts.putIfAbsent(
          name, "the last comparison was not complete, or found too many differences");
    }
    return doubts.containsKey(name) ? Optional.empty() : Optional.ofNullable(proof);
  }

  /** An estimate; negative if unknown. */
  private long documents(Namespace name) {
    return Objects.requireNonNull(selection.followed().get(name)).rows();
  }

  private boolean addChange(Namespace name, BsonValue id, ParallelScan scan) {
    long documents = documents(name);
    if (documents >= 0 && events.merge(name, 1L, Long::sum) > Math.max(FEW_CHANGES, documents)) {
      doubts.putIfAbsent(name, "that is faster than reading so many changes");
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
    scan.compareIds(allBut(doubts.keySet()), ids);
  }

  /** Returns whether there was something to explain. An empty collection takes no time. */
  private boolean explain(String work, Map<Namespace, String> reasons) {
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
                    work,
                    names.size() > MAX_NAMED
                        ? names.size() + " collections"
                        : String.join(", ", names),
                    why)));
    return !byReason.isEmpty();
  }

  /** Tries the new marks: a privilege may be missing, or the comparison has outlasted the oplog. */
  private boolean canFollowNewMarks() {
    Map<Namespace, Proof.Mark> untried = new HashMap<>(present);
    untried.keySet().removeAll(proven.keySet());
    Map<Namespace, String> reasons = new TreeMap<>();
    proofs.changes(untried, present, (name, id) -> true, reasons::putIfAbsent);
    return !explain("the next run too will compare", reasons);
  }

  /** Stores the new proofs. */
  ProvenFindings conclude(ParallelScan scan, RecheckResult settled, Findings findings) {
    Map<Namespace, List<BsonValue>> open = new HashMap<>();
    scan.suspects()
        .found()
        .forEach((row, id) -> {
          if (!settled.isCurrent(row)) {
            open.computeIfAbsent(row.namespace(), any -> new ArrayList<>()).add(id);
          }
        });
    Map<Namespace, Proof> next = new HashMap<>();
    present.forEach((name, mark) -> {
      Proof begun = new Proof(mark, scope);
      Proof proof =
          scan.hasCovered(name)
              ? begun.except(open.getOrDefault(name, List.of()))
              : begun.incomplete();
      // An old proof that has led to these differences stays, and leads to them again.
      if (proof.complete() || !proven.containsKey(name)) {
        next.put(name, proof);
      }
    });
    boolean stored =
        save(next)
            && next.values().stream().filter(Proof::complete).count() == selection.followed().size()
            && canFollowNewMarks();
    long now = ClusterTime.seconds(time());
    long oldest =
        proven.values().stream()
            .mapToLong(it -> ClusterTime.seconds(it.sourceTime()))
            .min()
            .orElse(now);
    return new ProvenFindings(
        findings, proven.size(), changed, Duration.ofSeconds(now - oldest), stored);
  }

  private boolean save(Map<Namespace, Proof> next) {
    try {
      proofs.save(next);
      return true;
    } catch (MillraceException e) {
      progress.say("    " + refusal(e));
      return false;
    }
  }
}
