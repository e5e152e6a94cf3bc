package dev.millrace;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import java.time.Clock;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The classes that may sleep or read the wall clock. Other code takes time as an argument, so that
 * tests and the simulator need not wait. A scheduled task and a wait that another thread can end
 * are no sleep, and {@code System.nanoTime} is no wall clock. The connector is not on this module's
 * class path, and so is not checked.
 */
final class RealTime {
  static final List<String> SLEEPERS =
      List.of(
          // The default of a pause that tests replace.
          "sink.internal.Escalation",
          "source.internal.ScanLimiter",
          // A thread of its own that waits for its next check, or for a deadline.
          "cli.common.HeapTrimmer",
          "cli.common.StopDeadline",
          "cli.run.LoginRotation",
          "cli.verify.FileScanLimit",
          "engine.pipeline.TargetWatchdog",
          "verify.audit.Audit",
          // Polls or retries, because a server or a pipeline does not announce the awaited state.
          "cli.common.SilentOwner",
          "cli.control.RebuildCommand",
          "cli.copy.CopyCheck",
          "cli.copy.CopyWatch",
          "cli.cutover.LastChanges",
          "cli.cutover.SourceWrites",
          "cli.tables.RunningRetypes",
          "conformance.FailPoints",
          "ha.raft.ElectedLead",
          "source.mongo.Members",
          "source.mongo.connection.SecondaryMembers",
          "sql.SqlTableUpgrade",
          "sql.retype.RetypeUpgrade",
          "targets.kafka.topics.TopicAdmin",
          "targets.nats.stream.StreamCreation",
          "verify.Backoff",
          // Waits for the next second of the server's clock.
          "source.mongo.ScanningOpener",
          // Keeps the audit's load on the servers low.
          "verify.audit.Throttle");

  static final List<String> CLOCK_READERS =
      List.of(
          // Passes the system's clock, or its time, to code that takes it as an argument.
          "cli.run.HealthProbes",
          "engine.pipeline.MetricsRecorder",
          "http.AuditMetrics",
          "http.AuditRoutes",
          "http.ChartHistory",
          "http.PageRoutes",
          "http.Views",
          "sql.SqlSink",
          "sql.SqlTableUpgrade",
          "tap.TapFactory",
          "targets.iceberg.IcebergTarget",
          "targets.iceberg.TrialTable",
          "targets.iceberg.catalog.TableJobs",
          "targets.iceberg.storage.StorageClients",
          "verify.audit.Session",
          "verify.audit.Turn",
          // Records or shows when something happened, or how long it takes.
          "cli.copy.CopyCommand",
          "cli.run.RunningProgram",
          "cli.status.StoredStatus",
          "cli.verify.BackgroundVerifications",
          "cli.verify.VerifyCommand",
          "engine.pipeline.SupervisorRequests",
          "engine.pipeline.SupervisorStatus",
          "targets.mongodb.cutover.CutoverRecord",
          "targets.mongodb.cutover.MongoCutover",
          "targets.mongodb.cutover.StepEstimates",
          "verify.audit.Audit",
          // Compares with the time of a pipeline's state, or of a file.
          "cli.run.Relief",
          "internal.NativeLibraries",
          "targets.iceberg.storage.TemporaryFolder",
          // Stands in for the time of a server that reports none, or has not been asked yet.
          "source.mongo.ScanningOpener",
          "source.mongo.scan.ScannedServer");

  private static final Pattern SLEEP =
      Pattern.compile(".*[.](sleep|sleepUninterruptibly|LockSupport[.]park(Nanos|Until))[(].*");

  private static final Pattern CLOCK =
      Pattern.compile(
          "java[.](lang[.]System[.]currentTimeMillis|time[.].*[.](now|system.*|tick[A-Z].*)|util[.]Calendar[.]getInstance)[(].*"
              + "|java[.]util[.](Date|GregorianCalendar)[.]<init>[(][)]");

  private RealTime() {}

  static boolean sleeps(CodeUnitAccessTarget target) {
    return SLEEP.matcher(target.getFullName()).matches();
  }

  /** A method such as {@code Instant.now(clock)} reads its argument. */
  static boolean readsTheWallClock(CodeUnitAccessTarget target) {
    return CLOCK.matcher(target.getFullName()).matches()
        && target.getRawParameterTypes().stream().noneMatch(it -> it.isEquivalentTo(Clock.class));
  }

  /** Names the top-level classes that call such a method, or refer to it, as the lists here do. */
  static Stream<String> callers(List<JavaClass> classes, Predicate<CodeUnitAccessTarget> method) {
    return classes.stream()
        .filter(type ->
            type.getCodeUnitAccessesFromSelf().stream().anyMatch(it -> method.test(it.getTarget())))
        .map(it -> it.getName().replaceAll("^dev[.]millrace[.]|[$].*", ""))
        .distinct();
  }
}
