package dev.millrace.verify.audit;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.verify.ComparedCollection;
import dev.millrace.verify.PassEnd;
import dev.millrace.verify.RangeComparison;
import dev.millrace.verify.RetypedFields;
import dev.millrace.verify.audit.CollectionAudit.Room;
import dev.millrace.verify.audit.CollectionAudit.Urgency;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * What the audit knows of all collections during one term. The auditing thread changes it; any
 * thread may read it.
 */
final class AuditResults {
  /** A collection may always list this many differences of each kind. */
  private static final int LISTED = 1_000;

  /** Keeps the memory small if all collections differ. */
  private static final int LISTED_IN_ALL = 20_000;

  private final Term term;
  private final MissingValueEstimates missingValues = new MissingValueEstimates();
  private final Map<Namespace, CollectionAudit> audits = new ConcurrentSkipListMap<>();
  private final Map<Namespace, PassEnd> ends = new HashMap<>();
  private final Set<Namespace> unsaved = new HashSet<>();
  private final Map<Namespace, String> errors = new ConcurrentHashMap<>();
  private volatile Map<Namespace, ComparedCollection> listed = Map.of();
  private volatile Set<Namespace> incomplete = Set.of();
  private volatile boolean findsExtraRows = true;
  private volatile String saveError = "";
  private boolean wasListed;

  /**
   * @param stored the texts of the store
   */
  AuditResults(Term term, Map<Namespace, String> stored) {
    this.term = term;
    stored.forEach((name, text) -> AuditJson.read(text).ifPresent(it -> audits.put(name, it)));
  }

  Term term() {
    return term;
  }

  /** Forgets what was found in collections that have been replaced, or are no longer complete. */
  void listed(RangeComparison.Collections collections, boolean extraRows) {
    // At the audit's first listing all collections are unknown, so none counts as new.
    Urgency ofNew = wasListed || !audits.isEmpty() ? Urgency.CHANGED : Urgency.NONE;
    Map<Namespace, ComparedCollection> now = new ConcurrentHashMap<>();
    for (ComparedCollection each : collections.complete()) {
      now.put(each.namespace(), each);
      CollectionAudit known = audits.get(each.namespace());
      if (known == null || !known.identity().equals(each.identity())) {
        audits.put(each.namespace(), CollectionAudit.unknown(each.identity(), ofNew));
        if (known != null) {
          unsaved.add(each.namespace());
        }
      }
    }
    for (Namespace name : List.copyOf(audits.keySet())) {
      if (!now.containsKey(name)) {
        audits.remove(name);
        unsaved.add(name);
      }
    }
    ends.keySet().removeIf(name -> !now.containsKey(name) || of(name).pass().isEmpty());
    errors.keySet().retainAll(now.keySet());
    listed = now;
    incomplete = Set.copyOf(collections.incomplete());
    findsExtraRows = extraRows;
    wasListed = true;
  }

  /** The results of all collections, sorted by name. */
  Map<Namespace, CollectionAudit> all() {
    return Collections.unmodifiableMap(audits);
  }

  /** The facts of the last listing; none before the first. */
  Map<Namespace, ComparedCollection> collections() {
    return listed;
  }

  Set<Namespace> incomplete() {
    return incomplete;
  }

  boolean findsExtraRows() {
    return findsExtraRows;
  }

  CollectionAudit of(Namespace name) {
    return Objects.requireNonNull(audits.get(name));
  }

  /** The end of the collection's pass. A pass that has recorded no progress gets a new one. */
  PassEnd endOfPass(Namespace name) {
    if (of(name).pass().isEmpty()) {
      ends.remove(name);
    }
    return ends.computeIfAbsent(name, any -> new PassEnd());
  }

  void put(Namespace name, CollectionAudit audit) {
    if (!audit.equals(audits.put(name, audit))) {
      unsaved.add(name);
    }
  }

  /** Drops the counts that these retypes have outdated. Returns whether any of them was new. */
  boolean retyped(RetypedFields retyped) {
    boolean hasNew = false;
    for (TypeNotice.Changed change : retyped.changes()) {
      Namespace name = change.collection();
      CollectionAudit before = audits.get(name);
      if (before != null && before.retypedMillis() < retyped.lastMillis(name)) {
        CollectionAudit after = before.withoutRetyped(name, retyped);
        missingValues.recounted(name, before, after);
        put(name, after);
        hasNew = true;
      }
    }
    return hasNew;
  }

  /** How many more differences of a collection can be listed. */
  Room room(Namespace name, int maxDeletes) {
    CollectionAudit audit = of(name);
    int extra = audit.listedExtra().size();
    int left =
        LISTED_IN_ALL - audits.values().stream().mapToInt(it -> it.differences().size()).sum();
    return new Room(
        Math.min(left, LISTED - (audit.differences().size() - extra)),
        Math.min(left, Math.max(LISTED, maxDeletes) - extra));
  }

  /** Why the collection cannot be compared at present; empty if nothing is wrong. */
  String error(Namespace name) {
    return errors.getOrDefault(name, "");
  }

  void error(Namespace name, Optional<String> error) {
    errors.compute(name, (any, before) -> error.orElse(null));
  }

  /** Why the progress is not stored; empty if it is. */
  String saveError() {
    return saveError;
  }

  /**
   * Stores what has changed. If the store refuses, the audit continues from memory, and the next
   * call tries again.
   */
  void saveTo(AuditStore store) {
    try {
      for (Namespace name : List.copyOf(unsaved)) {
        CollectionAudit audit = audits.get(name);
        store.saveAudit(term, name, audit == null ? null : AuditJson.write(audit));
        unsaved.remove(name);
      }
      saveError = "";
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.Fenced) {
        throw e;
      }
      saveError = AuditLog.describe(e);
    }
  }

  MissingValueEstimates missingValues() {
    return missingValues;
  }
}
