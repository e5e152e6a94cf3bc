package dev.millrace.verify.audit;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.verify.ComparedCollection;
import dev.millrace.verify.RepairObstacle;
import dev.millrace.verify.audit.AuditView.Collection;
import dev.millrace.verify.audit.AuditView.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Judges each collection by what the {@link AuditResults} has. Thread-safe. */
record Verdicts(AuditedPipeline pipeline, AuditSettings settings, AuditResults results) {
  List<Collection> all() {
    Map<Namespace, Collection> all = new TreeMap<>();
    Map<Namespace, ComparedCollection> listed = results.collections();
    Map<Namespace, Map<MissingField, Long>> ofTarget = pipeline.missingValues();
    results
        .all()
        .forEach((name, audit) -> {
          ComparedCollection facts = listed.get(name);
          Collection judged =
              judge(
                  name,
                  audit,
                  facts == null ? -1 : facts.documents(),
                  results.missingValues().of(name, audit, ofTarget.getOrDefault(name, Map.of())));
          // The empty table of a dropped collection is of no interest.
          if (!ComparedCollection.isOfDropped(audit.identity()) || isNotable(judged, audit)) {
            all.put(name, judged);
          }
        });
    // The pipeline knows of a snapshot before the audit does, and of its end too.
    Set<Namespace> incomplete = pipeline.incomplete();
    for (Namespace name : results.incomplete()) {
      all.putIfAbsent(name, without(name, Verdict.UNCHECKED, false));
    }
    Set<Namespace> suspended = pipeline.suspended();
    for (Namespace name : incomplete) {
      all.put(name, without(name, Verdict.INCOMPLETE, suspended.contains(name)));
    }
    return List.copyOf(all.values());
  }

  private static boolean isNotable(Collection judged, CollectionAudit audit) {
    return !audit.repaired().isEmpty()
        || (judged.verdict() != Verdict.EQUAL && judged.verdict() != Verdict.UNCHECKED);
  }

  private static Collection without(Namespace name, Verdict verdict, boolean suspended) {
    return new Collection(name, verdict, Optional.empty(), -1, "", Map.of(), suspended);
  }

  private Collection judge(
      Namespace name,
      CollectionAudit audit,
      long estimated,
      Map<MissingField, Long> missingValues) {
    String error = results.error(name);
    Verdict verdict = verdict(audit, !error.isEmpty());
    String detail = error.isEmpty() ? advice(audit) : error;
    if (verdict == Verdict.TOO_MANY_TO_DELETE) {
      detail = AuditLog.decision(pipeline.name(), name, audit.extra());
    }
    return new Collection(name, verdict, Optional.of(audit), estimated, detail, missingValues);
  }

  private static String advice(CollectionAudit audit) {
    return audit.differences().stream()
        .flatMap(it -> it.obstacle().stream())
        .distinct()
        .map(RepairObstacle.Kind::advice)
        .collect(Collectors.joining("; "));
  }

  private Verdict verdict(CollectionAudit audit, boolean fails) {
    if (audit.differing() > 0) {
      return settings.repair() && audit.hasTooManyExtra(settings.maxDeletes())
          ? Verdict.TOO_MANY_TO_DELETE
          : Verdict.DIFFERENT;
    }
    if (fails) {
      return Verdict.FAILED;
    }
    return audit
        .last()
        .map(it ->
            it.tally().undecided() + it.tally().deadLetters() > 0
                ? Verdict.PARTLY_COMPARED
                : Verdict.EQUAL)
        .orElse(Verdict.UNCHECKED);
  }
}
