package dev.millrace.verify.audit;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.verify.ComparedCollection;
import dev.millrace.verify.RangeComparison;
import dev.millrace.verify.audit.CollectionAudit.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** The work of the audit on one set of connections. After any error, a new session continues. */
final class Session {
  private static final Duration IDLE = Duration.ofMillis(250);

  /** How often the checkpoint is read, to notice new collections and snapshots. */
  private static final Duration LOOK_EVERY = Duration.ofSeconds(5);

  /** Checkpoint and listing grow with the number of collections, and so does the pause. */
  private static final Duration LOOK_PER_COLLECTION = Duration.ofMillis(20);

  /** How often collections are listed and counted, and listed differences are checked again. */
  private static final Duration ROUTINE = Duration.ofMinutes(1);

  /** The shortest pause between two {@link NoticeReview}s of a collection. */
  private static final Duration NOTICES_EVERY = Duration.ofSeconds(10);

  /** Those reviews get at most the audit's budget divided by this number. */
  private static final int NOTICES_DIVISOR = 10;

  /** A view compares only the columns that it has seen first, so it is opened again. */
  private static final Duration LIFETIME = Duration.ofMinutes(10);

  /** Elections and renames cause single errors, which are not worth a warning. */
  static final int ERRORS_BEFORE_WARNING = 3;

  private final AuditContext context;
  private final AuditResults results;
  private final Schedule schedule;
  private final RowCountCheck counts;
  private final long opened = System.nanoTime();
  private final Map<Namespace, Long> reviewed = new HashMap<>();
  private final Map<Namespace, Long> noticesReviewed = new HashMap<>();
  private Optional<Listed> listed = Optional.empty();
  private long lookedAt;

  /**
   * The last listing.
   *
   * @param at as {@link System#nanoTime}
   */
  private record Listed(Map<Namespace, String> outline, long at) {}

  /** Work on one collection. It returns false if the collection must be listed again. */
  @FunctionalInterface
  private interface Work {
    boolean run() throws InterruptedException;
  }

  Session(AuditContext context, Schedule schedule, RowCountCheck counts) {
    this.context = context;
    this.results = context.results();
    this.schedule = schedule;
    this.counts = counts;
  }

  /** Does a few seconds of work at most, unless it waits. Returns false if the session is over. */
  boolean step() throws InterruptedException {
    context.throttle().await();
    if (listed.isEmpty() || since(lookedAt).compareTo(lookEvery()) >= 0) {
      Optional<CopyState> snapshots = context.comparison().snapshots();
      if (snapshots.isEmpty() || !look(snapshots.get())) {
        return false;
      }
    }
    if (listed.isEmpty()) {
      context.throttle().pause(IDLE);
      return true;
    }
    if (results.retyped(context.pipeline().retyped())) {
      context.save();
    }
    Optional<ComparedCollection> toReview =
        nextReview(it -> !it.differences().isEmpty(), reviewed, context.settings().every(ROUTINE));
    if (toReview.isPresent() && !attempt(toReview.get(), () -> review(toReview.get()))) {
      return false;
    }
    Optional<ComparedCollection> noticed =
        nextReview(it -> NoticeReview.cost(it) > 0, noticesReviewed, noticesEvery());
    if (noticed.isPresent() && !attempt(noticed.get(), () -> reviewNotices(noticed.get()))) {
      return false;
    }
    Optional<ComparedCollection> next = schedule.next(results, Instant.now());
    if (next.isEmpty()) {
      context.throttle().pause(IDLE);
    } else if (!attempt(next.get(), () -> turn(next.get()))) {
      return false;
    }
    return since(opened).compareTo(LIFETIME) < 0;
  }

  private Duration lookEvery() {
    return context
        .settings()
        .every(LOOK_EVERY)
        .plus(LOOK_PER_COLLECTION.multipliedBy(results.collections().size()));
  }

  /** Lists the collections if the snapshots show a change, or if it is time. */
  private boolean look(CopyState snapshots) throws InterruptedException {
    lookedAt = System.nanoTime();
    if (snapshots.active() && !snapshots.listed()) {
      listed = Optional.empty();
      return true;
    }
    Map<Namespace, String> outline = RangeComparison.outline(snapshots);
    Duration age = listed.map(it -> since(it.at())).orElse(Duration.ZERO);
    boolean isSame = listed.map(Listed::outline).equals(Optional.of(outline));
    if (isSame && age.compareTo(context.settings().every(ROUTINE)) < 0) {
      return true;
    }
    results.listed(context.comparison().list(snapshots), context.comparison().findsExtraRows());
    listed = Optional.of(new Listed(outline, System.nanoTime()));
    reviewed.keySet().retainAll(results.collections().keySet());
    noticesReviewed.keySet().retainAll(results.collections().keySet());
    boolean isIntact = count(age);
    context.save();
    return isIntact;
  }

  private boolean count(Duration sinceLast) throws InterruptedException {
    List<ComparedCollection> whole =
        results.collections().values().stream()
            .filter(it -> !context.settings().filtered().test(it.namespace()))
            .toList();
    for (ComparedCollection each : counts.choose(whole, sinceLast)) {
      Namespace name = each.namespace();
      if (schedule.isPausing(name, Instant.now())) {
        continue;
      }
      context.throttle().requireRunning();
      context.throttle().spent(RowCountCheck.cost(each));
      try {
        OptionalLong rows = context.comparison().countRows(name, RowCountCheck.MAX_ROWS);
        boolean isDue = schedule.isDue(results.of(name), Instant.now());
        if (rows.isPresent()
            && counts.isSuspicious(each, withoutKept(rows.getAsLong(), each), isDue)) {
          results.put(name, results.of(name).with(Urgency.COUNTS));
        }
      } catch (MillraceException e) {
        failed(name, e);
        return false;
      }
    }
    return true;
  }

  /** If the target keeps deleted rows, having more rows is no reason for an early pass. */
  private long withoutKept(long rows, ComparedCollection collection) {
    return context.comparison().findsExtraRows() ? rows : Math.min(rows, collection.documents());
  }

  private Duration noticesEvery() {
    long cost = results.all().values().stream().mapToLong(NoticeReview::cost).sum();
    return NOTICES_EVERY.plusSeconds(cost * NOTICES_DIVISOR / context.settings().rate());
  }

  /**
   * @param times when each collection was last reviewed, as {@link System#nanoTime}
   */
  private Optional<ComparedCollection> nextReview(
      Predicate<CollectionAudit> needsOne, Map<Namespace, Long> times, Duration every) {
    Instant now = Instant.now();
    return results.collections().values().stream()
        .filter(it -> needsOne.test(results.of(it.namespace())))
        .filter(it -> !schedule.isPausing(it.namespace(), now))
        .filter(it -> {
          Long last = times.get(it.namespace());
          return last == null || since(last).compareTo(every) >= 0;
        })
        .findFirst();
  }

  private boolean review(ComparedCollection collection) throws InterruptedException {
    if (context.pipeline().isIncomplete(collection.namespace())) {
      return false;
    }
    new Repair(context, collection).review();
    afterReview(collection, reviewed);
    return true;
  }

  private boolean reviewNotices(ComparedCollection collection) throws InterruptedException {
    if (context.pipeline().isIncomplete(collection.namespace())) {
      return false;
    }
    new NoticeReview(context, collection).run();
    afterReview(collection, noticesReviewed);
    return true;
  }

  private void afterReview(ComparedCollection collection, Map<Namespace, Long> times) {
    times.put(collection.namespace(), System.nanoTime());
    // A review reads only a few rows, so its success does not clear the error of a turn.
    if (!schedule.isDue(results.of(collection.namespace()), Instant.now())) {
      succeeded(collection.namespace());
    }
  }

  private boolean turn(ComparedCollection collection) throws InterruptedException {
    boolean isTaken = new Turn(context, collection).take();
    if (isTaken) {
      succeeded(collection.namespace());
    }
    return isTaken;
  }

  private void succeeded(Namespace name) {
    schedule.succeeded(name);
    results.error(name, Optional.empty());
  }

  /** Returns false after an error, which may have broken a connection. */
  private boolean attempt(ComparedCollection collection, Work work) throws InterruptedException {
    Namespace name = collection.namespace();
    try {
      if (!work.run()) {
        // Until the checkpoint shows what has happened, the other collections get the turns.
        schedule.failed(name, Instant.now());
        listed = listed.map(it -> new Listed(Map.of(), it.at()));
      }
      return true;
    } catch (Throttle.PipelineEnded e) {
      throw e;
    } catch (RuntimeException e) {
      failed(name, e);
      return false;
    }
  }

  private void failed(Namespace name, RuntimeException e) throws InterruptedException {
    context.throttle().requireRunning();
    context.log().debug(e);
    boolean mayPass =
        e instanceof MillraceException known && !(known.failure() instanceof Failure.Fatal);
    int times = schedule.failed(name, Instant.now());
    String error = AuditLog.describe(e);
    if ((!mayPass || times >= ERRORS_BEFORE_WARNING) && !error.equals(results.error(name))) {
      results.error(name, Optional.of(error));
      LogContext.runFor(name, () -> context.log().failed("cannot compare " + name, error));
    }
  }

  private static Duration since(long nanoTime) {
    return Duration.ofNanos(System.nanoTime() - nanoTime);
  }
}
