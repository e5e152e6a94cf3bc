package dev.millrace.http;

import static dev.millrace.api.HealthInfo.BEHIND;
import static dev.millrace.api.HealthInfo.NEEDS_YOU;
import static dev.millrace.api.HealthInfo.WELL;

import dev.millrace.api.HealthInfo;
import dev.millrace.checkpoint.internal.age.TableAge;
import dev.millrace.codes.Codes;
import dev.millrace.config.LoginFiles.Server;
import dev.millrace.config.RefusedLogins;
import dev.millrace.config.SourceConfig;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.health.FailedProbes.FailedProbe;
import dev.millrace.internal.Outage;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.progress.Wording;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.internal.oplog.OplogForecast;
import dev.millrace.table.MissingValues;
import dev.millrace.verify.MissingValueReport;
import dev.millrace.verify.audit.AuditView;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides a pipeline's verdict, for {@code status}, the API, the metrics and the web page. It is
 * <em>well</em> only if the target is complete and current, as far as Millrace knows. It is
 * <em>behind</em> if the target is not current, and it <em>needs you</em> if only a person can
 * change that.
 */
final class PipelineHealth {
  /** A longer lag is behind, unless the target's commits or the pauses of the stream explain it. */
  static final long USUAL_LAG_SECONDS = 10;

  /** The time that a scan may take, and the lag from which a short oplog is a danger. */
  static final long LONG_LAG_SECONDS = 60;

  /** A restart or a failover of a server ends sooner. */
  static final Duration LONG_OUTAGE = Duration.ofMinutes(10);

  private final PipelineHandle pipeline;
  private final PipelineState state;
  private final CopyView copy;
  private final Instant now;
  private final Disclosure shown;

  private PipelineHealth(PipelineHandle pipeline, Instant now, Disclosure shown) {
    this.pipeline = pipeline;
    this.state = pipeline.state();
    this.copy = pipeline.copy();
    this.now = now;
    this.shown = shown;
  }

  /**
   * @param isFollower whether another instance is known to lead
   * @return empty on a follower, because only the leader can tell
   */
  static Optional<HealthInfo> of(
      PipelineHandle pipeline, boolean isFollower, Instant now, Disclosure shown) {
    PipelineHealth health = new PipelineHealth(pipeline, now, shown);
    return isFollower && health.state instanceof PipelineState.Waiting
        ? Optional.empty()
        : Optional.of(health.verdict());
  }

  /** The main reason is the first that needs a person; without one, the first that applies. */
  private HealthInfo verdict() {
    Optional<HealthInfo> ofState =
        firstOf(
            this::stoppedByError,
            this::shortOplog,
            this::stoppedOnRequest,
            this::finished,
            this::notDelivering);
    if (ofState.filter(PipelineHealth::needsPerson).isPresent()) {
      return ofState.get();
    }
    Optional<HealthInfo> ofTarget =
        firstOf(
            this::blockedCollections,
            this::leftOutCollections,
            this::differingRows,
            this::rowsThatVerifyFound,
            this::sharedIds,
            this::deadLetters,
            this::valuesAsText,
            this::missingValues,
            this::failingAudit);
    if (ofTarget.isPresent()) {
      return ofState.map(it -> both(ofTarget.get(), it)).orElse(ofTarget.get());
    }
    return ofState
        .or(() ->
            firstOf(
                this::silence,
                this::failedProbe,
                this::laggingStream,
                this::incompleteSnapshots,
                this::oldTables,
                this::postponedChanges,
                this::unreadRecords))
        .orElse(new HealthInfo(WELL, "", ""));
  }

  @SafeVarargs
  private static Optional<HealthInfo> firstOf(Supplier<Optional<HealthInfo>>... rules) {
    Optional<HealthInfo> first = Optional.empty();
    for (Supplier<Optional<HealthInfo>> rule : rules) {
      first = first.or(rule);
    }
    return first;
  }

  private static boolean needsPerson(HealthInfo it) {
    return it.verdict().equals(NEEDS_YOU);
  }

  /**
   * Trouble in the target does not end when the pipeline stops delivering, and must not hide that.
   */
  private static HealthInfo both(HealthInfo ofTarget, HealthInfo ofState) {
    return new HealthInfo(
        NEEDS_YOU,
        ofTarget.reason() + "; " + ofState.reason(),
        Stream.of(ofTarget.advice(), ofState.advice())
            .filter(it -> !it.isEmpty())
            .map(it -> it.endsWith(".") ? it : it + ".")
            .collect(Collectors.joining(" ")));
  }

  private static Optional<HealthInfo> found(String verdict, String reason, String advice) {
    return Optional.of(new HealthInfo(verdict, reason, advice));
  }

  private Optional<HealthInfo> stoppedByError() {
    return state instanceof PipelineState.Stopped
        ? found(NEEDS_YOU, shown.detail(state), StateAdvice.of(state))
        : Optional.empty();
  }

  private Optional<HealthInfo> shortOplog() {
    long left = pipeline.historyLeftSeconds();
    boolean isLate = pipeline.streamLagSeconds() > LONG_LAG_SECONDS + intendedDelay();
    if (left < 0 || left >= OplogForecast.SHORT_SECONDS || !(isStopped() || isLate)) {
      return Optional.empty();
    }
    HealthInfo cause =
        stoppedOnRequest().or(this::notDelivering).or(this::silence).orElseGet(this::lag);
    return found(
        NEEDS_YOU,
        "MongoDB's oplog loses the resume position in about %s; %s"
            .formatted(Wording.time(left), cause.reason()),
        (cause.advice() + " To gain time, enlarge the oplog.").strip());
  }

  private Optional<HealthInfo> stoppedOnRequest() {
    return pipeline.requestedStop().map(this::describe);
  }

  private HealthInfo describe(RequestedStop stop) {
    String reason = "stopped on request at " + stop.time();
    if (pipeline.hasNoPosition()) {
      return new HealthInfo(
          BEHIND,
          reason + ", and it has no resume position",
          "If you have removed it, delete it from the configuration, and run `millrace reload`.");
    }
    return stop.storeError()
        .map(why ->
            new HealthInfo(
                BEHIND,
                "%s, but the stop is not stored (%s)".formatted(reason, shown.error(why)),
                "A restart of Millrace can end this stop. To store it, run `millrace stop` again. To continue, run `millrace start`."))
        .orElse(new HealthInfo(BEHIND, reason, "To continue, run `millrace start`."));
  }

  /**
   * An attempt can get as far as {@code Running} before it fails again, which must not change the
   * verdict.
   */
  private Optional<HealthInfo> notDelivering() {
    Optional<Outage> outage = pipeline.metrics().outage();
    boolean isRunning = state instanceof PipelineState.Running;
    if (isRunning && outage.isEmpty()) {
      return Optional.empty();
    }
    Optional<Failure> error =
        state instanceof PipelineState.Retrying it
            ? Optional.of(it.failure())
            : outage.map(Outage::lastError);
    String code = error.map(Failure::code).orElse("");
    Instant since = outage.map(Outage::since).orElse(pipeline.since());
    boolean needsPerson =
        // A pipeline that runs again has logged in.
        (onlyAPersonCures(code) && !(isRunning && RefusedLogins.isRefusal(code)))
            || since.plus(LONG_OUTAGE).plusSeconds(intendedDelay()).isBefore(now);
    String reason =
        isRunning
            ? "nothing was delivered since the error " + shown.error(error.orElseThrow())
            : shown.detail(state);
    return found(
        needsPerson ? NEEDS_YOU : BEHIND,
        reason.isEmpty() ? state.name() : reason,
        Codes.action(code).orElse(""));
  }

  private static boolean onlyAPersonCures(String code) {
    return RefusedLogins.isRefusal(code)
        || Codes.all().find(code).filter(it -> it.reaction().needsPerson()).isPresent();
  }

  /** Its target gets no later changes, so it is never well. */
  private Optional<HealthInfo> finished() {
    return state instanceof PipelineState.Ended
            && pipeline.config().copy().snapshot() == CopyPlan.Snapshot.ONLY
        ? found(BEHIND, "its only snapshot has ended, so it delivers no later changes", "")
        : Optional.empty();
  }

  private Optional<HealthInfo> blockedCollections() {
    List<CopyView.Collection> blocked =
        collections(it ->
            it.suspended() ? !it.reason().is(Reason.Kind.SNAPSHOT_DUE) : it.status().isBlocked());
    return blocked.stream().findFirst().map(it -> explained(it, andMore(blocked.size())));
  }

  private HealthInfo explained(CopyView.Collection blocked, String more) {
    if (blocked.reason().is(Reason.Kind.PRIVATE_HELD)) {
      return new HealthInfo(
          NEEDS_YOU,
          "%s is held back, because it would show private values%s"
              .formatted(blocked.namespace(), more),
          shown.reason(blocked) + ". Then run `millrace reload`");
    }
    String what =
        (blocked.suspended()
                ? "%s is suspended, and gets no changes"
                : "the snapshot of %s is blocked")
            .formatted(blocked.namespace());
    return new HealthInfo(NEEDS_YOU, what + more, shown.reason(blocked));
  }

  /**
   * A name that does not exist yet leaves nothing out. Nor does a pattern that also matches a view.
   */
  private Optional<HealthInfo> leftOutCollections() {
    Set<String> named = new HashSet<>(pipeline.config().source().patterns());
    named.addAll(copy.edits().added());
    List<CopyView.Collection> leftOut =
        collections(it ->
            it.status() == Status.NOT_COPYABLE
                && !it.reason().is(Reason.Kind.ABSENT)
                && (named.contains(it.namespace().collection())
                    || named.contains(it.namespace().toString())));
    return leftOut.stream()
        .findFirst()
        .map(it ->
            new HealthInfo(
                NEEDS_YOU,
                "the settings name %s, but it is left out%s"
                    .formatted(it.namespace(), andMore(leftOut.size())),
                shown.reason(it)));
  }

  private List<CopyView.Collection> collections(Predicate<CopyView.Collection> which) {
    return copy.collections().stream().filter(which).toList();
  }

  private static String andMore(int all) {
    return andMore(all, "collection");
  }

  private static String andMore(int all, String noun) {
    return all == 1 ? "" : " (and %s)".formatted(Wording.counted(all - 1, "more " + noun));
  }

  private Optional<HealthInfo> differingRows() {
    return pipeline
        .audit()
        .filter(it -> it.differing() > 0 || it.count(AuditView.Verdict.TOO_MANY_TO_DELETE) > 0)
        .map(it ->
            new HealthInfo(
                NEEDS_YOU,
                "the audit has found rows that differ from the source",
                "The web page lists them. " + repairAdvice()));
  }

  private String repairAdvice() {
    if (!pipeline.config().copy().isOn()) {
      return "Find out what wrote to the target. With `snapshot: never`, only a change of its document repairs a row.";
    }
    return isStopped()
        ? "Find out what wrote to the target. `millrace verify --repair` repairs them once the pipeline runs."
        : "Find out what wrote to the target, then run `millrace verify --repair`.";
  }

  private boolean isStopped() {
    return pipeline.requestedStop().isPresent();
  }

  private Optional<HealthInfo> rowsThatVerifyFound() {
    Map<Namespace, Long> rows = pipeline.verified().differingRows();
    return rows.entrySet().stream()
        .findFirst()
        .map(it ->
            new HealthInfo(
                NEEDS_YOU,
                "verify has found a difference in %s of %s%s"
                    .formatted(
                        Wording.counted(it.getValue(), "row"), it.getKey(), andMore(rows.size())),
                repairAdvice()));
  }

  private Optional<HealthInfo> sharedIds() {
    List<CopyView.Collection> incomplete = collections(CopyView.Collection::hasSharedIds);
    return incomplete.stream()
        .findFirst()
        .map(it ->
            new HealthInfo(
                NEEDS_YOU,
                "the target lacks documents of " + it.namespace() + andMore(incomplete.size()),
                it.sharedIdsAdvice().orElseThrow()));
  }

  private Optional<HealthInfo> deadLetters() {
    long count = pipeline.deadLetters();
    return count > 0
        ? found(
            NEEDS_YOU,
            "the target has rejected " + Wording.counted(count, "document"),
            "To see why, run `millrace deadletters list`.")
        : Optional.empty();
  }

  private Optional<HealthInfo> missingValues() {
    List<MissingValueReport.Field> fields =
        new MissingValueReport(pipeline.missingValues()).fields().toList();
    long count = fields.stream().mapToLong(MissingValueReport.Field::count).sum();
    return fields.stream()
        .findFirst()
        .map(it ->
            new HealthInfo(
                NEEDS_YOU,
                "queries miss %s, %s field %s of %s"
                    .formatted(
                        Wording.counted(count, "value"),
                        fields.size() == 1 ? "in" : "for example in",
                        it.path(),
                        it.collection()),
                missingValueAdvice(it)));
  }

  private String missingValueAdvice(MissingValueReport.Field field) {
    boolean isOfVerify =
        pipeline.verified().collections().values().stream()
            .anyMatch(it -> !it.missingValues().isEmpty());
    return new RetypeAdvice(pipeline, field.collection()).forMissing(field.cause().in(field.path()))
        + (isOfVerify ? " To count them again, run `millrace verify`." : "");
  }

  private Optional<HealthInfo> valuesAsText() {
    List<TypeNotice.Needed> needed =
        pipeline.typeNotices().stream()
            .filter(TypeNotice.Needed.class::isInstance)
            .map(TypeNotice.Needed.class::cast)
            .toList();
    return needed.stream()
        .findFirst()
        .map(it ->
            new HealthInfo(
                NEEDS_YOU,
                "queries compare the values of field %s of %s as %s%s"
                    .formatted(
                        MissingValues.shown(it.field()),
                        it.collection(),
                        TypeNotice.Needed.word(it.comparedAs()),
                        andMore(needed.size(), "field")),
                new RetypeAdvice(pipeline, it.collection()).forNeeded(it)));
  }

  private Optional<HealthInfo> failingAudit() {
    return pipeline
        .audit()
        .filter(it -> it.state() == AuditView.State.FAILING)
        .map(it -> new HealthInfo(NEEDS_YOU, "the audit fails: " + shown.error(it.error()), ""))
        .or(this::collectionsThatTheAuditCannotRead);
  }

  private Optional<HealthInfo> collectionsThatTheAuditCannotRead() {
    List<AuditView.Collection> failed =
        pipeline.audit().filter(it -> it.state() != AuditView.State.WAITING).stream()
            .flatMap(it -> it.collections().stream())
            .filter(it -> it.verdict() == AuditView.Verdict.FAILED)
            .toList();
    return failed.stream()
        .findFirst()
        .map(it ->
            new HealthInfo(
                NEEDS_YOU,
                "the audit cannot compare %s%s: %s"
                    .formatted(it.namespace(), andMore(failed.size()), shown.error(it.detail())),
                ""));
  }

  /** Deliveries outweigh a probe, whose time limit is too short for some servers. */
  private Optional<HealthInfo> failedProbe() {
    Optional<FailedProbe> failed = pipeline.failedProbe();
    if (failed.isEmpty()) {
      return Optional.empty();
    }
    Instant delivered = pipeline.lastDelivery();
    if (delivered.isAfter(failed.get().previous())) {
      return Optional.empty();
    }
    Instant since = Collections.max(List.of(failed.get().since(), delivered));
    return found(
        since.plus(LONG_OUTAGE).isBefore(now) ? NEEDS_YOU : BEHIND,
        "%s has not answered the health check since %s"
            .formatted(
                failed.get().server() == Server.SOURCE ? "MongoDB" : "the target",
                Views.toSecond(since)),
        "Check the server. `millrace check` shows why it does not answer.");
  }

  private Optional<HealthInfo> unreadRecords() {
    return pipeline.awaitsRecords()
        ? found(BEHIND, "Millrace is still reading what earlier runs have stored", "")
        : Optional.empty();
  }

  private Optional<HealthInfo> silence() {
    return pipeline
        .silence()
        .map(it -> new HealthInfo(BEHIND, shown.error(it), Codes.action(it.code()).orElse("")));
  }

  private long intendedDelay() {
    return pipeline
        .config()
        .target()
        .traits()
        .commitDelay()
        .plus(pipeline.config().gather())
        .toSeconds();
  }

  private Optional<HealthInfo> laggingStream() {
    long seconds = pipeline.streamLagSeconds();
    if (AgeMetrics.scanPause(pipeline) > 0) {
      return Optional.empty();
    }
    if (seconds < 0) {
      return found(BEHIND, "the lag is not known yet", "");
    }
    return seconds >= USUAL_LAG_SECONDS + intendedDelay() ? Optional.of(lag()) : Optional.empty();
  }

  private HealthInfo lag() {
    LagCause cause = LagCause.of(pipeline);
    return new HealthInfo(
        BEHIND,
        "the lag is " + Wording.time(pipeline.streamLagSeconds()) + cause.explanation(),
        cause.advice());
  }

  private Optional<HealthInfo> incompleteSnapshots() {
    if (copy.active() && !copy.listed()) {
      return found(BEHIND, "the collections are not listed yet", "");
    }
    // Repeated scans are the usual work of a pipeline that scans, so there only the age counts.
    Map<Namespace, TableAge> ages = pipeline.metrics().ages();
    Predicate<CopyView.Collection> isRescan =
        it ->
            rereadPause() > 0
                && ages.getOrDefault(it.namespace(), TableAge.UNKNOWN).completeUpTo().isPresent();
    List<CopyView.Collection> pending =
        collections(it ->
            it.suspended() || (it.status().isPending() && (it.paused() || !isRescan.test(it))));
    boolean isPaused = pending.stream().allMatch(CopyView.Collection::paused);
    return pending.stream()
        .findFirst()
        .map(it ->
            new HealthInfo(
                BEHIND,
                "the snapshot of %s is %s%s"
                    .formatted(
                        it.namespace(),
                        isPaused ? "paused" : "not complete",
                        andMore(pending.size())),
                isPaused ? "To continue it, run `millrace resume`." : ""));
  }

  /**
   * The pause between scans. A view that depends on the time is read as often, even with a change
   * stream.
   */
  private long rereadPause() {
    SourceConfig source = pipeline.config().source();
    return source.views().isNone()
        ? AgeMetrics.scanPause(pipeline)
        : source.scanning().every().toSeconds();
  }

  private Optional<HealthInfo> oldTables() {
    long pause = rereadPause();
    long usual = intendedDelay() + (pause > 0 ? pause + LONG_LAG_SECONDS : USUAL_LAG_SECONDS);
    return pipeline.metrics().ages().entrySet().stream()
        .max(Comparator.comparingLong(it -> it.getValue().seconds()))
        .filter(it -> it.getValue().seconds() >= usual)
        .map(it ->
            new HealthInfo(
                BEHIND,
                "the table of %s is %s old%s"
                    .formatted(
                        it.getKey(),
                        Wording.time(it.getValue().seconds()),
                        LagCause.of(pipeline).explanation()),
                ""));
  }

  private Optional<HealthInfo> postponedChanges() {
    int count = pipeline.postponedChanges().size();
    return count > 0
        ? found(
            BEHIND, "changes of %s are postponed".formatted(Wording.counted(count, "table")), "")
        : Optional.empty();
  }
}
