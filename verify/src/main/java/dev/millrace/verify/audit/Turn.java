package dev.millrace.verify.audit;

import dev.millrace.model.Namespace;
import dev.millrace.table.Proof;
import dev.millrace.verify.ComparedCollection;
import dev.millrace.verify.Differing;
import dev.millrace.verify.PassEnd;
import dev.millrace.verify.Place;
import dev.millrace.verify.RangeComparison;
import dev.millrace.verify.RangeComparison.Range;
import dev.millrace.verify.RecheckResult;
import dev.millrace.verify.RepairObstacle;
import dev.millrace.verify.RowId;
import dev.millrace.verify.audit.CollectionAudit.Pass;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/**
 * Compares the next few ranges of one collection, decides about each row that seems to differ, and
 * then stores its progress and the differences together. An interrupted turn stores nothing.
 */
final class Turn {
  private static final int RANGES = 4;
  private static final int LARGEST_RANGE = 1_000;

  /** The fixed cost of the requests for one range, counted in documents. */
  private static final int LEAST_COST = 20;

  /** Usually enough for a change to arrive, which saves opening a change stream for its row. */
  private static final Duration DELIVERY_WAIT = Duration.ofMillis(250);

  private final AuditContext context;
  private final RangeComparison comparison;
  private final ComparedCollection collection;
  private final Namespace name;
  private final PassEnd end;
  private final Map<RowId, BsonValue> suspects = new LinkedHashMap<>();
  private List<String> advice = List.of();
  private Place place;
  private Tally tally;
  private Optional<Proof> proof;
  private boolean isAtEnd;

  Turn(AuditContext context, ComparedCollection collection) {
    this.context = context;
    this.comparison = context.comparison();
    this.name = collection.namespace();
    Optional<Pass> pass = context.results().of(name).pass();
    this.end = context.results().endOfPass(name);
    this.place = pass.map(Pass::place).orElse(collection.beginning());
    this.tally = pass.map(Pass::tally).orElse(Tally.NONE);
    this.proof =
        pass.isEmpty()
            ? comparison.beginProof(collection)
            : pass.flatMap(Pass::proof).filter(comparison::canContinue);
    this.collection =
        proof.map(it -> collection.notBefore(it.mark().sourceTime())).orElse(collection);
  }

  /** Returns false if the collection is no longer the one that was listed. */
  boolean take() throws InterruptedException {
    comparison.forgetColumns(collection);
    if (context.results().of(name).pass().isEmpty()) {
      context
          .results()
          .missingValues()
          .passBegins(name, context.pipeline().missingValues().getOrDefault(name, Map.of()));
    }
    for (int i = 0; i < RANGES && !isAtEnd; i++) {
      context.throttle().await();
      if (context.pipeline().isIncomplete(name) || !compareRange()) {
        return false;
      }
    }
    Map<RowId, BsonValue> left = withoutLateRows();
    if (left.isEmpty()) {
      record(List.of());
      return true;
    }
    List<ConfirmedDifference> found = confirm(left);
    if (!context.isCurrent(collection)) {
      return false;
    }
    // Rows that a sudden lag has left undecided get another turn.
    if (found.size() == left.size() || !context.throttle().isLagging()) {
      record(found);
    }
    return true;
  }

  private boolean compareRange() {
    // Half a second of the budget, so that the load is even.
    int size = Math.clamp(context.settings().rate() / 2, 1, LARGEST_RANGE);
    if (collection.exists() && tally.rows() > tally.documents()) {
      end.tableHasGrown();
    }
    Optional<Range> compared = comparison.compare(collection, place, end, size);
    compared.ifPresent(range -> {
      boolean ofDocuments = place instanceof Place.Documents;
      tally =
          (ofDocuments ? tally.plusRead(range.read(), 0) : tally.plusRead(0, range.read()))
              .plusUndecided(range.unreadable())
              .plusMissing(range.missingValues(), range.lackingValues());
      context.throttle().spent(Math.max(Math.min(size, LEAST_COST), range.read()));
      if (range.unreadable() > 0) {
        proof = proof.map(Proof::incomplete);
      }
      suspects.putAll(range.suspects());
      isAtEnd = range.next().isEmpty();
      place = range.next().orElse(place);
    });
    return compared.isPresent();
  }

  private Map<RowId, BsonValue> withoutLateRows() throws InterruptedException {
    if (suspects.isEmpty()) {
      return suspects;
    }
    context.throttle().pause(DELIVERY_WAIT);
    context.throttle().await();
    context.throttle().spent(suspects.size());
    return comparison.stillSuspect(collection, suspects);
  }

  /**
   * Checks the rows twice, although once proves a difference. A row may change while its differing
   * fields are read, and a table's columns may change during the first check.
   */
  private List<ConfirmedDifference> confirm(Map<RowId, BsonValue> rows)
      throws InterruptedException {
    RecheckResult first = settle(rows);
    Map<RowId, BsonValue> open = new LinkedHashMap<>(rows);
    open.keySet().removeIf(first::isCurrent);
    proof = proof.map(it -> it.except(open.values()));
    if (first.differing().isEmpty()) {
      return List.of();
    }
    Map<String, List<String>> fields = comparison.fields(collection, first.differing());
    context.throttle().spent(fields.size());
    Map<RowId, BsonValue> again = new LinkedHashMap<>(rows);
    again.keySet().retainAll(first.differing().keySet());
    List<ConfirmedDifference> found = new ArrayList<>();
    Instant now = Instant.now();
    Map<RowId, Differing> confirmed = settle(again).differing();
    advice = Differing.advice(confirmed.values());
    confirmed.forEach((row, it) ->
        found.add(
            new ConfirmedDifference(
                row.key(),
                it.id(),
                it.how(),
                fields.getOrDefault(row.key(), List.of()),
                now,
                it.obstacle().map(RepairObstacle::kind))));
    return found;
  }

  private RecheckResult settle(Map<RowId, BsonValue> rows) throws InterruptedException {
    context.throttle().await();
    context.throttle().spent(rows.size());
    RecheckResult result = comparison.settle(collection, rows);
    tally =
        tally
            .plusUndecided((long) result.unsettled().size() + result.undelivered().size())
            .plusDeadLetters(result.deadLetters().stream().map(RowId::key).toList());
    return result;
  }

  /** Logs before it saves, and saves before it repairs, so that a crash hides no difference. */
  private void record(List<ConfirmedDifference> found) throws InterruptedException {
    context.throttle().requireRunning();
    AuditSettings settings = context.settings();
    CollectionAudit before = context.results().of(name);
    context.log().compared(before.pass().map(Pass::tally).orElse(Tally.NONE), tally);
    Map<String, Optional<RepairObstacle.Kind>> known =
        before.differences().stream()
            .collect(Collectors.toMap(ConfirmedDifference::key, ConfirmedDifference::obstacle));
    context
        .log()
        .found(
            name,
            found.stream().filter(it -> !it.obstacle().equals(known.get(it.key()))).toList(),
            advice);
    CollectionAudit after =
        before.advanced(
            new Pass(place, tally, proof),
            found,
            context.results().room(name, settings.maxDeletes()));
    context.save(name, isAtEnd ? after.finished(Instant.now()) : after);
    if (isAtEnd) {
      context.results().missingValues().passEnded(name);
    }
    if (!settings.repair()) {
      return;
    }
    if (isAtEnd && context.results().of(name).hasTooManyExtra(settings.maxDeletes())) {
      context.log().tooManyExtra(name, context.results().of(name).extra());
    }
    new Repair(context, collection).of(found);
  }
}
