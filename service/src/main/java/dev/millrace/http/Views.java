package dev.millrace.http;

import dev.millrace.api.HealthInfo;
import dev.millrace.api.InstanceInfo;
import dev.millrace.api.InterruptionInfo;
import dev.millrace.api.NoticeInfo;
import dev.millrace.api.PipelineInfo;
import dev.millrace.codes.Codes;
import dev.millrace.engine.supervisor.PipelineMetrics;
import dev.millrace.ha.ClusterView;
import dev.millrace.health.RemarkGroup;
import dev.millrace.internal.log.Remark;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Position;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.table.MissingValues;
import dev.millrace.verify.MissingValueReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the HTTP API's response bodies for pipelines, the cluster and this process. */
final class Views {
  private Views() {}

  /**
   * Describes a pipeline's state and metrics, with the progress of its snapshots ({@code
   * CopyViews}) and of its audit.
   *
   * @param listsCollections whether to list the individual collections
   */
  static PipelineInfo pipeline(
      PipelineHandle pipeline, boolean listsCollections, Instance instance, Disclosure shown) {
    PipelineMetrics metrics = pipeline.metrics();
    // Present if the target has not answered for too long.
    Optional<Failure> targetTimeout = pipeline.silence();
    Optional<Position> delivered = Optional.ofNullable(metrics.deliveredPosition());
    Optional<Position> saved = pipeline.savedPosition();
    return new PipelineInfo(
        pipeline.name(),
        pipeline.config().source().summary(),
        pipeline.config().target().type(),
        pipeline.state().name(),
        pipeline.since().toString(),
        targetTimeout.isPresent(),
        targetTimeout.map(shown::error).orElse(shown.detail(pipeline.state())),
        targetTimeout
            .flatMap(it -> Codes.action(it.code()))
            .orElse(StateAdvice.of(pipeline.state())),
        metrics.events(),
        metrics.bytesIn(),
        metrics.bytesOut(),
        metrics.parcels(), // batches
        metrics.inParts(), // batches that ended inside a large transaction
        known(metrics.lagSeconds()),
        known(metrics.streamLagSeconds()),
        AgeMetrics.scanPause(pipeline), // seconds between repeated snapshots; 0 if streaming
        pipeline.queueBytes(),
        known(pipeline.knownDeadLetters()),
        new MissingValueReport(pipeline.missingValues()).entries(),
        postponedChanges(pipeline, shown)
            .map(it -> new PipelineInfo.PostponedChange(it.code(), it.message()))
            .toList(),
        pipeline.typeNotices().stream().map(it -> columnType(it, shown)).toList(),
        metrics.restarts(),
        metrics.retries(),
        delivered.map(shown::position),
        delivered.map(it -> ClusterTime.iso(it.clusterTime())),
        saved.map(shown::position),
        saved.map(it -> ClusterTime.iso(it.clusterTime())),
        known(metrics.savedAgeSeconds()),
        metrics.saves(),
        Optional.of(CopyViews.of(pipeline, listsCollections, shown)),
        pipeline
            .audit()
            .map(it -> new AuditViews(it, Instant.now(), shown).summary(listsCollections)),
        pipeline.views().stream().map(Views::liveView).toList(),
        health(pipeline, instance, shown),
        pipeline
            .requestedStop()
            .map(it -> new PipelineInfo.Stop(it.time().toString(), it.isStored())),
        LagCause.of(pipeline).info());
  }

  static Optional<HealthInfo> health(PipelineHandle pipeline, Instance instance, Disclosure shown) {
    boolean isFollower =
        instance.cluster().get().filter(it -> it.role() == ClusterView.Role.FOLLOWER).isPresent();
    return PipelineHealth.of(pipeline, isFollower, Instant.now(), shown);
  }

  private static PipelineInfo.View liveView(ViewState it) {
    return new PipelineInfo.View(
        it.name().toString(),
        it.method(),
        it.description(),
        it.missingIndexes(),
        it.cost().map(ViewState.Cost::share),
        it.cost().flatMap(ViewState.Cost::lastUpdate).map(Duration::toMillis));
  }

  /** A change that has a code is blocked, and its message can quote the target's refusal. */
  private static Stream<Finding> postponedChanges(PipelineHandle pipeline, Disclosure shown) {
    return pipeline.postponedChanges().stream()
        .map(it -> shown == Disclosure.ALL || it.code().isEmpty() ? it : disclosed(it, shown));
  }

  private static PipelineInfo.ColumnTypeNotice columnType(TypeNotice notice, Disclosure shown) {
    return new PipelineInfo.ColumnTypeNotice(
        notice.collection().toString(),
        MissingValues.shown(notice.field()),
        switch (notice) {
          case TypeNotice.Changed _ -> "changed";
          case TypeNotice.Needed _ -> "needs_command";
        },
        notice instanceof TypeNotice.Changed it
            ? Optional.of(toSecond(it.time()))
            : Optional.empty(),
        findingOf(notice, shown).message());
  }

  /** Millrace's own notices quote no data. A plugin's, which has no parts, might. */
  private static Finding findingOf(TypeNotice notice, Disclosure shown) {
    Finding finding = notice.finding();
    return finding.parts() == null ? disclosed(finding, shown) : finding;
  }

  /** A finding whose message is replaced loses its parts, because they hold the same words. */
  private static Finding disclosed(Finding finding, Disclosure shown) {
    String message = shown.message(finding.code(), finding.message());
    return message.equals(finding.message())
        ? finding
        : new Finding(finding.level(), finding.code(), message);
  }

  static List<NoticeInfo> notices(PipelineHandle pipeline, Disclosure shown) {
    List<Remark> postponed =
        postponedChanges(pipeline, shown).map(it -> Warning.from(it).message()).toList();
    List<Remark> types =
        pipeline.typeNotices().stream()
            .map(it -> Warning.from(findingOf(it, shown)).message())
            .toList();
    return Stream.of(
            notices(NoticeInfo.POSTPONED_CHANGES, postponed),
            notices(
                NoticeInfo.MISSING_VALUES,
                new MissingValueReport(pipeline.missingValues()).remarks()),
            notices(NoticeInfo.COLUMN_TYPES, types))
        .flatMap(it -> it)
        .toList();
  }

  private static Stream<NoticeInfo> notices(String list, List<Remark> remarks) {
    return RemarkGroup.of(remarks).stream()
        .map(it -> new NoticeInfo(it.text(), it.headings(), it.rows(), it.shortText(), list));
  }

  static List<InterruptionInfo> history(PipelineHandle pipeline, Disclosure shown) {
    return pipeline.metrics().interruptions().stream()
        .map(it ->
            new InterruptionInfo(
                word(it.kind()),
                it.code(),
                it.code().isEmpty() ? it.message() : shown.message(it.code(), it.message()),
                toSecond(it.first()),
                toSecond(it.last()),
                it.count(),
                it.resumed().map(Views::toSecond)))
        .toList();
  }

  /** Returns the value of a metric; empty if it is negative, which means unknown. */
  static Optional<Long> known(long value) {
    return value < 0 ? Optional.empty() : Optional.of(value);
  }

  static InstanceInfo.Cluster cluster(ClusterView cluster) {
    return new InstanceInfo.Cluster(
        cluster.name(),
        cluster.size(),
        cluster.self(),
        word(cluster.role()),
        cluster.leader(),
        cluster.term(),
        cluster.logPosition(),
        cluster.waitingFor(),
        cluster.members().stream()
            .map(it -> new InstanceInfo.Member(it.id(), word(it.role()), it.address(), it.http()))
            .toList());
  }

  static InstanceInfo instance(Instance it) {
    return new InstanceInfo(it.version(), it.id(), it.started().toString(), it.address());
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  static String toSecond(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
