package dev.millrace.http;

import static dev.millrace.progress.Wording.counted;
import static dev.millrace.progress.Wording.number;

import dev.millrace.table.MissingValues;
import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.audit.AuditView.Verdict;
import dev.millrace.verify.audit.CollectionAudit;
import dev.millrace.verify.audit.Tally;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The sentences in which {@code status} and the web page report the audit. */
record AuditWording(AuditView audit, Instant now) {
  private static final long MINUTE = 60;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;

  /** Describes one collection, such as "equal to the source, checked 12 minutes ago". */
  String of(AuditView.Collection collection) {
    String checked =
        missingValuesSuffix(collection)
            + collection.checked().map(it -> ", checked " + ago(it)).orElse("");
    return switch (collection.verdict()) {
      case TOO_MANY_TO_DELETE, DIFFERENT -> differ(collection.differing()) + checked;
      case FAILED -> "cannot be compared";
      case PARTLY_COMPARED -> undecided(collection) + checked;
      case INCOMPLETE ->
          collection.suspended()
              ? "not checked, because its table is suspended"
              : "not checked, because its snapshot is not complete";
      case UNCHECKED -> "not checked yet" + progress(collection);
      case EQUAL -> equal(collection.missingValueCount()) + checked;
    };
  }

  /** Summarizes all collections in one sentence. */
  String ofAll() {
    List<String> parts = new ArrayList<>();
    long equal = audit.count(Verdict.EQUAL);
    int all = audit.collections().size();
    long missing = audit.missingValueCount();
    if (audit.differing() > 0) {
      parts.add(differ(audit.differing()));
    }
    if (missing > 0) {
      parts.add("columns lack " + counted(missing, "value"));
    }
    long suspended = audit.collections().stream().filter(AuditView.Collection::suspended).count();
    if (suspended > 0) {
      parts.add(counted(suspended, "table") + (suspended == 1 ? " is" : " are") + " suspended");
    }
    if (all > 0 && equal == all) {
      Instant oldest =
          audit.collections().stream()
              .flatMap(it -> it.checked().stream())
              .min(Comparator.naturalOrder())
              .orElseThrow();
      parts.add("%s, checked %s".formatted(equal(missing), ago(oldest)));
    } else if (all > 0) {
      parts.add("%s of %s %s".formatted(number(equal), counted(all, "collection"), equal(missing)));
    }
    switch (audit.state()) {
      case WAITING -> parts.add("waits until this instance runs the pipeline");
      case GIVING_WAY -> parts.add("waits until the pipeline has caught up");
      case FAILING -> parts.add("fails, and tries again");
      case RUNNING -> {}
    }
    return parts.isEmpty() ? "no collection to compare yet" : String.join("; ", parts);
  }

  private static String missingValuesSuffix(AuditView.Collection collection) {
    return collection.missingValues().isEmpty()
        ? ""
        : MissingValues.byField(collection.missingValues()).entrySet().stream()
            .map(it -> counted(it.getValue(), "value") + " of " + it.getKey())
            .collect(Collectors.joining(", ", "; columns lack ", ""));
  }

  /** Avoids the word "equal" if columns lack values, because queries then give other results. */
  private String equal(long missingValues) {
    if (missingValues > 0) {
      return "fully delivered";
    }
    return audit.findsExtraRows()
        ? "equal to the source"
        : "equal to the source, apart from rows that are kept without a document";
  }

  private static String differ(long rows) {
    return counted(rows, "row") + (rows == 1 ? " differs" : " differ") + " from the source";
  }

  private static String undecided(AuditView.Collection collection) {
    Tally tally = collection.audit().flatMap(CollectionAudit::last).orElseThrow().tally();
    List<String> parts = new ArrayList<>();
    if (tally.deadLetters() > 0) {
      parts.add(counted(tally.deadLetters(), "dead letter"));
    }
    if (tally.undecided() > 0) {
      parts.add(counted(tally.undecided(), "row") + " that could not be compared");
    }
    return "no difference except " + String.join(" and ", parts);
  }

  private static String progress(AuditView.Collection collection) {
    Optional<CollectionAudit.Pass> pass = collection.audit().flatMap(CollectionAudit::pass);
    long total = collection.estimated();
    if (pass.isEmpty() || total <= 0) {
      return "";
    }
    // One pass of the audit reads each document, and then the key of each row. So it is complete
    // after about twice as many reads as there are documents.
    long read = pass.get().tally().documents() + pass.get().tally().rows();
    return " (%d %% compared)".formatted(Math.min(99, 100 * read / (2 * total)));
  }

  private String ago(Instant then) {
    long seconds = Math.max(0, Duration.between(then, now).toSeconds());
    if (seconds < 2 * MINUTE) {
      return counted(seconds, "second") + " ago";
    }
    if (seconds < 2 * HOUR) {
      return counted(seconds / MINUTE, "minute") + " ago";
    }
    return (seconds < 2 * DAY ? counted(seconds / HOUR, "hour") : counted(seconds / DAY, "day"))
        + " ago";
  }
}
