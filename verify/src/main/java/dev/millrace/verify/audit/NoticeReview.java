package dev.millrace.verify.audit;

import dev.millrace.model.Namespace;
import dev.millrace.verify.ComparedCollection;
import dev.millrace.verify.RangeComparison.Range;
import dev.millrace.verify.RecheckResult;
import dev.millrace.verify.RowId;
import dev.millrace.verify.audit.CollectionAudit.Urgency;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/**
 * Checks whether the dead letters and missing values that a pass has counted still exist. Without
 * this, their notices would last until the end of the next pass, which can be hours away.
 *
 * <p>If all counted rows are {@linkplain NotedRows noted}, the review corrects the count. Otherwise
 * the noted rows are a sample, and an improvement among them starts the next pass early. The sample
 * then stays as it is, because the end of a running pass clears the request for another.
 */
final class NoticeReview {
  /** The fixed cost of the requests for one collection, counted in documents. */
  private static final int LEAST_COST = 20;

  private final AuditContext context;
  private final ComparedCollection collection;
  private final Namespace name;
  private boolean needsPass;

  NoticeReview(AuditContext context, ComparedCollection collection) {
    this.context = context;
    this.collection = collection;
    this.name = collection.namespace();
  }

  /** The cost of a review in documents; 0 if there is nothing to review. */
  static int cost(CollectionAudit audit) {
    int rows =
        audit.last().map(it -> it.tally().noted().size()).orElse(0)
            + audit.pass().map(it -> it.tally().noted().size()).orElse(0);
    return rows == 0 ? 0 : Math.max(LEAST_COST, rows);
  }

  void run() throws InterruptedException {
    CollectionAudit before = context.results().of(name);
    context.throttle().await();
    context.throttle().spent(cost(before));
    context.comparison().forgetColumns(collection);
    CollectionAudit after = before.withTallies(it -> withPresentValues(withPresentDeadLetters(it)));
    if (!context.isCurrent(collection)) {
      return;
    }
    context.results().missingValues().recounted(name, before, after);
    context.save(name, needsPass ? after.with(Urgency.CHANGED) : after);
  }

  private Tally withPresentDeadLetters(Tally tally) {
    List<String> rejected = tally.noted().rejected();
    Map<RowId, BsonValue> released = context.comparison().withoutDeadLetters(collection, rejected);
    if (released.isEmpty()) {
      return tally;
    }
    RecheckResult result = context.comparison().settle(collection, released);
    Set<String> equal =
        released.keySet().stream()
            .filter(result::isCurrent)
            .map(RowId::key)
            .collect(Collectors.toSet());
    boolean isSample = tally.deadLetters() > rejected.size();
    // After a dead letter is discarded, its row differs. A pass confirms and reports that.
    needsPass |= !result.differing().isEmpty() || (isSample && !equal.isEmpty());
    return isSample ? tally : tally.minusDeadLetters(equal);
  }

  private Tally withPresentValues(Tally tally) {
    List<String> lacking = tally.noted().lacking();
    if (lacking.isEmpty()) {
      return tally;
    }
    Range again = context.comparison().compareAgain(collection, lacking);
    if (tally.noted().hasAllLacking()) {
      return tally.withoutMissing().plusMissing(again.missingValues(), again.lackingValues());
    }
    needsPass |= again.lackingValues().size() < lacking.size();
    return tally;
  }
}
