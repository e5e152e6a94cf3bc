package dev.millrace.http;

import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.audit.AuditView.Verdict;
import dev.millrace.verify.audit.CollectionAudit;
import dev.millrace.verify.audit.ConfirmedDifference;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the API shows of an audit, as maps that become JSON. */
final class AuditViews {
  private final AuditView audit;
  private final AuditWording wording;

  AuditViews(AuditView audit, Instant now) {
    this.audit = audit;
    this.wording = new AuditWording(audit, now);
  }

  /**
   * @param collections whether to list the individual collections
   */
  Map<String, @Nullable Object> summary(boolean collections) {
    Map<String, @Nullable Object> view = new LinkedHashMap<>();
    view.put("state", word(audit.state()));
    view.put("summary", wording.ofAll());
    view.put("error", audit.error());
    view.put(
        "verdict",
        word(
            audit.collections().stream()
                .map(AuditView.Collection::verdict)
                .min(Comparator.naturalOrder())
                .orElse(Verdict.UNCHECKED)));
    view.put("differing", audit.differing());
    view.put("missing_value_count", audit.missingValueCount());
    view.put("documents", audit.totals().documents());
    view.put("rows", audit.totals().rows());
    view.put("found", audit.totals().found());
    view.put("repaired", audit.totals().repaired());
    if (collections) {
      view.put("collections", audit.collections().stream().map(this::collection).toList());
    }
    return view;
  }

  /**
   * The summary with the worst collections, the rows that differ, and those that were repaired.
   *
   * @param search a part of the collections' names; empty for all
   * @param limit the length of each list
   * @param fields whether the request may see names of fields
   */
  Map<String, @Nullable Object> details(String search, int limit, boolean fields) {
    String part = search.toLowerCase(Locale.ROOT);
    List<AuditView.Collection> matching =
        audit.collections().stream()
            .filter(it -> it.namespace().toString().toLowerCase(Locale.ROOT).contains(part))
            .sorted(Comparator.comparing(AuditView.Collection::verdict))
            .toList();
    Map<String, @Nullable Object> view = summary(false);
    view.put("collection_count", matching.size());
    view.put("collections", matching.stream().limit(limit).map(this::collection).toList());
    view.put("fields_hidden", !fields);
    view.put("differences", rows(matching, CollectionAudit::differences, limit, fields));
    view.put("repairs", rows(matching, CollectionAudit::repaired, limit, fields));
    return view;
  }

  private Map<String, @Nullable Object> collection(AuditView.Collection collection) {
    Map<String, @Nullable Object> view = new LinkedHashMap<>();
    view.put("name", collection.namespace().toString());
    view.put("verdict", word(collection.verdict()));
    view.put("summary", wording.of(collection));
    view.put("detail", collection.detail());
    view.put("checked", collection.checked().map(AuditViews::text).orElse(null));
    view.put("differing", collection.differing());
    view.put("missing_value_count", collection.missingValueCount());
    Optional<CollectionAudit.Pass> pass = collection.audit().flatMap(CollectionAudit::pass);
    view.put("pass_documents", pass.map(it -> it.tally().documents()).orElse(null));
    view.put("pass_rows", pass.map(it -> it.tally().rows()).orElse(null));
    return view;
  }

  private record Line(AuditView.Collection collection, ConfirmedDifference row) {}

  /** Lists the differing or repaired rows of these collections, newest first. */
  private static List<Map<String, Object>> rows(
      List<AuditView.Collection> collections,
      Function<CollectionAudit, List<ConfirmedDifference>> rowsOf,
      int limit,
      boolean fields) {
    Stream<Line> lines =
        collections.stream()
            .flatMap(it ->
                it.audit().map(rowsOf).orElse(List.of()).stream().map(row -> new Line(it, row)));
    return lines
        .sorted(Comparator.comparing(it -> it.row().found(), Comparator.reverseOrder()))
        .limit(limit)
        .map(it -> row(it, fields))
        .toList();
  }

  private static Map<String, Object> row(Line line, boolean fields) {
    Map<String, Object> view = new LinkedHashMap<>();
    view.put("collection", line.collection().namespace().toString());
    view.put("id", line.row().key());
    view.put("how", word(line.row().how()));
    view.put("found", text(line.row().found()));
    if (fields) {
      view.put("fields", line.row().fields());
    }
    return view;
  }

  private static String text(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
