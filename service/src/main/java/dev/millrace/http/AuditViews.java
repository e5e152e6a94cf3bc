package dev.millrace.http;

import dev.millrace.api.AuditInfo;
import dev.millrace.verify.RepairObstacle;
import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.audit.AuditView.Verdict;
import dev.millrace.verify.audit.CollectionAudit;
import dev.millrace.verify.audit.ConfirmedDifference;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Describes an audit for the API. */
final class AuditViews {
  private final AuditView audit;
  private final AuditWording wording;
  private final Disclosure shown;

  AuditViews(AuditView audit, Instant now, Disclosure shown) {
    this.shown = shown;
    this.audit = audit;
    this.wording = new AuditWording(audit, now);
  }

  /**
   * @param collections whether to list the individual collections
   */
  AuditInfo summary(boolean collections) {
    Stream<Verdict> verdicts = audit.collections().stream().map(AuditView.Collection::verdict);
    return new AuditInfo(
        Views.word(audit.state()),
        wording.ofAll(),
        shown.error(audit.error()),
        word(verdicts.min(Comparator.naturalOrder()).orElse(Verdict.UNCHECKED)),
        audit.differing(),
        audit.missingValueCount(),
        audit.totals().documents(),
        audit.totals().rows(),
        audit.totals().found(),
        audit.totals().repaired(),
        collections
            ? Optional.of(audit.collections().stream().map(this::collection).toList())
            : Optional.empty());
  }

  /** These words are part of the API. */
  private static String word(Verdict verdict) {
    return switch (verdict) {
      case TOO_MANY_TO_DELETE -> "decision";
      case PARTLY_COMPARED -> "undecided";
      case DIFFERENT, FAILED, INCOMPLETE, UNCHECKED, EQUAL -> Views.word(verdict);
    };
  }

  /**
   * The summary with the worst collections, the rows that differ, and those that were repaired.
   *
   * @param search a part of the collections' names; empty for all
   * @param limit the length of each list
   */
  AuditInfo.Details details(String search, int limit) {
    String part = search.toLowerCase(Locale.ROOT);
    List<AuditView.Collection> matching =
        audit.collections().stream()
            .filter(it -> it.namespace().toString().toLowerCase(Locale.ROOT).contains(part))
            .sorted(Comparator.comparing(AuditView.Collection::verdict))
            .toList();
    return new AuditInfo.Details(
        summary(false),
        matching.size(),
        matching.stream().limit(limit).map(this::collection).toList(),
        shown == Disclosure.PUBLIC,
        rows(matching, CollectionAudit::differences, limit),
        rows(matching, CollectionAudit::repaired, limit));
  }

  private AuditInfo.Collection collection(AuditView.Collection collection) {
    Optional<CollectionAudit.Pass> pass = collection.audit().flatMap(CollectionAudit::pass);
    return new AuditInfo.Collection(
        collection.namespace().toString(),
        word(collection.verdict()),
        wording.of(collection),
        detail(collection),
        collection.checked().map(Views::toSecond),
        collection.differing(),
        collection.missingValueCount(),
        pass.map(it -> it.tally().documents()),
        pass.map(it -> it.tally().rows()));
  }

  /** A detail is either an error or Millrace's own advice, which names no row. */
  private String detail(AuditView.Collection collection) {
    String detail = collection.detail();
    boolean isAdvice =
        collection.verdict() == Verdict.TOO_MANY_TO_DELETE
            || Stream.of(RepairObstacle.Kind.values())
                .anyMatch(it -> detail.startsWith(it.advice()));
    return isAdvice ? detail : shown.error(detail);
  }

  private record Line(AuditView.Collection collection, ConfirmedDifference row) {}

  /** Lists the differing or repaired rows of these collections, newest first. */
  private List<AuditInfo.Row> rows(
      List<AuditView.Collection> collections,
      Function<CollectionAudit, List<ConfirmedDifference>> rowsOf,
      int limit) {
    Stream<Line> lines =
        collections.stream()
            .flatMap(it ->
                it.audit().map(rowsOf).orElse(List.of()).stream().map(row -> new Line(it, row)));
    return lines
        .sorted(Comparator.comparing(it -> it.row().found(), Comparator.reverseOrder()))
        .limit(limit)
        .map(this::row)
        .toList();
  }

  private AuditInfo.Row row(Line line) {
    return new AuditInfo.Row(
        line.collection().namespace().toString(),
        shown.ofDocument(line.row().key()),
        Views.word(line.row().how()),
        Views.toSecond(line.row().found()),
        shown.ofDocument(line.row().fields()));
  }
}
