package dev.millrace.wiring;

import static dev.millrace.targets.TargetTraits.Flag.MIRRORS_DOCUMENTS;

import dev.millrace.api.PipelineInfo;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.scope.RecordedPrivateFields;
import dev.millrace.checkpoint.internal.scope.RestoredSource;
import dev.millrace.client.ConfigurationMatch;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.SettingChanges;
import dev.millrace.http.Listener;
import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Finding.Level;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.progress.Wording;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopySource;
import dev.millrace.source.OplogState;
import dev.millrace.source.internal.oplog.OplogForecast;
import dev.millrace.source.mongo.Members;
import dev.millrace.source.mongo.Members.Condition;
import dev.millrace.source.mongo.Members.Member;
import dev.millrace.source.mongo.Preflight;
import dev.millrace.source.mongo.ScanCheck;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.targets.PositionFile;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.views.ViewOpener;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of {@code millrace check}. They test each part of a pipeline without moving data. */
public final class Checks {
  private static final Set<String> WITHOUT_OPLOG = Set.of("MR-SOURCE-OPLOG-UNKNOWN", "MR-SCAN");

  private final MillraceConfig config;
  private final Wiring wiring;

  public Checks(MillraceConfig config) {
    this.config = config;
    this.wiring = new Wiring(config);
  }

  /**
   * The result of checking a pipeline's source.
   *
   * @param ofTarget the error, if the resume position could not be read from the target
   * @param ofViews the findings that are about the views themselves
   */
  public record SourceCheck(
      List<Finding> findings,
      Optional<Stored> stored,
      SourceSample sample,
      Optional<Finding> ofTarget,
      List<Finding> ofViews) {
    /** Returns a copy with at most this many documents. */
    public SourceCheck withFirst(int limit) {
      return new SourceCheck(
          findings,
          stored,
          new SourceSample(
              sample.uuids(), sample.documents().stream().limit(limit).toList(), sample.refusals()),
          ofTarget,
          ofViews);
    }

    /** How the pipeline's settings differ from the stored ones. */
    public SettingChanges changesOf(PipelineConfig pipeline) {
      return new SettingChanges(stored.flatMap(Stored::checkpoint), pipeline.lastingSettings());
    }
  }

  /** Checks that the HTTP port is free, or used by an instance that runs these pipelines. */
  public Finding http() {
    HttpConfig http = config.http();
    try {
      Listener.bind(http).close();
      return Finding.ok("port %d of %s is free".formatted(http.port(), http.host()));
    } catch (MillraceException e) {
      return e.failure().code().equals("MR-HTTP-PORT")
          ? checkPortOwner(http, e)
          : Finding.fault(e.failure());
    }
  }

  private Finding checkPortOwner(HttpConfig http, MillraceException inUse) {
    try {
      RunningInstance instance = RunningInstance.of(http);
      return instance
          .pipelineInfos()
          .flatMap(running -> compareWith(instance, running, http.port()))
          .orElseGet(() -> Finding.fault(inUse.failure()));
    } catch (MillraceException unverified) {
      String both =
          inUse.failure().message() + ". If it is Millrace: " + unverified.failure().message();
      return Finding.fault(Failure.fatal(inUse.failure().code(), both).failure());
    }
  }

  /**
   * Compares the names and sources of a running instance's pipelines with the configuration, and
   * returns a warning if they differ. Empty if no name matches, because the instance is then
   * unrelated.
   */
  private Optional<Finding> compareWith(
      RunningInstance instance, List<PipelineInfo> running, int port) {
    Map<String, String> reported = new HashMap<>();
    running.forEach(it -> reported.put(it.name(), it.source()));
    Map<String, String> configured =
        config.pipelines().stream()
            .collect(Collectors.toMap(PipelineConfig::name, it -> it.source().summary()));
    if (Collections.disjoint(reported.keySet(), configured.keySet())) {
      return Optional.empty();
    }
    Optional<String> difference =
        ConfigurationMatch.ask(instance, config, false)
            .filter(it -> !it.isUnreadableOwnFile(false))
            .flatMap(it -> it.difference(false));
    if (difference.isPresent()) {
      return Optional.of(
          Finding.warning(
              "MR-HTTP-PORT",
              "Millrace is already running on port %d, with another configuration: %s. A second instance needs another http.port"
                  .formatted(port, difference.get())));
    }
    return Optional.of(
        reported.equals(configured)
            ? Finding.ok(
                "Millrace is already running pipelines with these names and sources, on port "
                    + port)
            : Finding.warning(
                "MR-HTTP-PORT",
                "Millrace is already running on port %d, but its pipelines or collections differ from these. If you have edited its file, run `millrace reload`; a second instance needs another http.port"
                    .formatted(port)));
  }

  /** Checks the source, and that the pipeline can resume from its stored position. */
  public SourceCheck source(PipelineConfig pipeline) {
    SourceCheck source = source(pipeline, true, Set.of());
    if (source.findings().stream().anyMatch(it -> it.level() == Level.FAULT)) {
      return source;
    }
    CopyState.Edits edits =
        source
            .stored()
            .flatMap(Stored::checkpoint)
            .map(Checkpoint::copy)
            .orElse(CopyState.NONE)
            .edits();
    List<Finding> findings = new ArrayList<>(source.findings());
    source
        .stored()
        .flatMap(Stored::checkpoint)
        .flatMap(it -> RecordedPrivateFields.refusal(it, wiring.recordedSettings(pipeline)))
        .map(Finding::fault)
        .ifPresent(findings::add);
    try {
      if (findings.stream().map(Finding::code).noneMatch(WITHOUT_OPLOG::contains)) {
        try (CopySource reader = wiring.source(pipeline).copying(edits)) {
          reader.oplog().map(it -> longestStop(it, pipeline)).ifPresent(findings::add);
        }
      }
      findings.addAll(wiring.checkFields(pipeline, edits));
      wiring
          .holds(pipeline)
          .predict(source.stored().flatMap(Stored::checkpoint))
          .forEach(it -> findings.add(it.finding(Level.FAULT)));
    } catch (MillraceException e) {
      findings.add(Finding.fault(e.failure()));
    }
    return new SourceCheck(
        findings, source.stored(), source.sample(), source.ofTarget(), source.ofViews());
  }

  /** Uses the estimate of {@code millrace status}, which counts the oplog's free space too. */
  private static Finding longestStop(OplogState oplog, PipelineConfig pipeline) {
    long seconds = new OplogForecast(oplog).secondsLeft(oplog, oplog.newestSeconds());
    return Finding.ok(
        "at its average rate of writes, the oplog has room for %s. After a longer stop, %s"
            .formatted(
                seconds < 0
                    ? "at least " + Wording.time(oplog.windowSeconds())
                    : "about " + Wording.time(seconds),
                pipeline.copy().historyLost() != HistoryLost.FAIL
                    ? "Millrace takes a new snapshot"
                    : "the pipeline cannot resume, and reports an error"));
  }

  /**
   * As {@link #source}, but a view that an earlier run had is no error if it cannot be read. The
   * pipeline leaves its table as it is, and the other views must get their changes. It does not
   * check the names of fields, because the start of the pipeline does.
   *
   * @param readsAll whether the sample has the collections whose snapshots are complete too
   */
  public SourceCheck sourceOfCopy(PipelineConfig pipeline, boolean readsAll) {
    return source(
        pipeline, readsAll, Wiring.hasViews(pipeline) ? recordedViews(pipeline) : Set.of());
  }

  private Set<Namespace> recordedViews(PipelineConfig pipeline) {
    try (CheckpointStore store = wiring.store(pipeline)) {
      return store
          .read()
          .flatMap(Stored::checkpoint)
          .map(it -> it.copy().collections().keySet())
          .orElse(Set.of());
    } catch (MillraceException e) {
      // The check reads the store again, and reports this error after those of the source.
      return Set.of();
    }
  }

  private SourceCheck source(PipelineConfig pipeline, boolean readsAll, Set<Namespace> tolerated) {
    Optional<Namespace> checkpoint =
        pipeline.checkpoint() instanceof CheckpointConfig.Source in
            ? Optional.of(in.namespace())
            : Optional.empty();
    List<Finding> ofViews = List.of();
    MongoSourceOptions options = wiring.sourceOptions(pipeline);
    if (Wiring.hasViews(pipeline)) {
      ViewOpener.Checked views = wiring.views(pipeline, false).check(tolerated);
      ofViews = views.findings();
      options = views.ofCollections();
    }
    Preflight preflight = new Preflight(options, checkpoint);
    ScanCheck scans =
        (Wiring.hasViews(pipeline)
                ? wiring.views(pipeline, false).inputs(options)
                : wiring.collections(pipeline))
            .check(preflight);
    List<Finding> findings = new ArrayList<>();
    if (!Wiring.hasViews(pipeline)) {
      findings.addAll(scans.run(pipeline.target().traits().namedCollections()));
      // Only the listing for a snapshot finds the views.
      if (pipeline.target().traits().has(TargetTraits.Flag.COPIES_VIEWS)
          && pipeline.copy().isOn()) {
        findings.removeIf(SkippedViews::isLeftOut);
      }
    } else if (ofViews.stream().noneMatch(it -> it.level() == Level.FAULT)) {
      // Views and time series among the inputs are read, although they have no stream.
      scans.run(Map.of()).stream()
          .filter(it -> !it.code().equals("MR-SOURCE-NO-STREAM"))
          .forEach(findings::add);
    }
    findings.addAll(ofViews);
    if (findings.stream().anyMatch(finding -> finding.level() == Level.FAULT)) {
      return new SourceCheck(
          findings, Optional.empty(), SourceSample.NONE, Optional.empty(), ofViews);
    }
    Optional<Stored> stored = Optional.empty();
    SourceSample sample = SourceSample.NONE;
    boolean hasReadStore = false;
    try (CheckpointStore store = wiring.store(pipeline)) {
      stored = store.read();
      hasReadStore = true;
      Optional<Checkpoint> last = stored.flatMap(Stored::checkpoint);
      findings.add(
          last.flatMap(it ->
                  Wiring.hasViews(pipeline)
                      ? scans.position(it, wiring.views(pipeline, true))
                      : scans.position(it))
              .orElseGet(() -> position(pipeline, preflight, last)));
      store.rehearse();
      if (pipeline.checkpoint() instanceof CheckpointConfig.File file) {
        findings.addAll(
            PositionFile.format()
                .check(file.path(), new Trial(pipeline.name(), stored, List.of())));
      }
      if (pipeline.copy().isOn()) {
        CopyState progress = last.map(Checkpoint::copy).orElse(CopyState.NONE);
        try (CopySource source = wiring.source(pipeline).copying(progress.edits())) {
          sample = SourceSample.read(source, readsAll ? CopyState.NONE : progress, tolerated);
        }
        findings.addAll(sample.refusals());
      }
    } catch (MillraceException e) {
      if (!hasReadStore && pipeline.checkpoint() instanceof CheckpointConfig.InSink) {
        return new SourceCheck(
            findings, stored, sample, Optional.of(Finding.fault(e.failure())), ofViews);
      }
      findings.add(Finding.fault(e.failure()));
    }
    return new SourceCheck(findings, stored, sample, Optional.empty(), ofViews);
  }

  private static Finding position(
      PipelineConfig pipeline, Preflight preflight, Optional<Checkpoint> stored) {
    if (stored.isEmpty()) {
      return Finding.ok("no resume position is stored: the first start begins as configured");
    }
    HistoryLost reaction = pipeline.copy().historyLost();
    Finding found = preflight.position(stored.get(), reaction != HistoryLost.FAIL);
    // The only warnings are those of a lost position.
    boolean needsConsent =
        found.level() == Level.WARNING
            && (found.code().equals(RestoredSource.CODE) || RestoredSource.isNotedIn(stored.get()))
            && reaction == HistoryLost.RESNAPSHOT_UNLESS_RESTORED
            && pipeline.target().traits().has(MIRRORS_DOCUMENTS);
    return needsConsent ? Finding.fault(RestoredSource.refusal()) : found;
  }

  /** Checks the target: writes the sample documents, and undoes that as far as possible. */
  public List<Finding> sink(PipelineConfig pipeline, SourceCheck source) {
    Target target = pipeline.target();
    List<Finding> findings = new ArrayList<>();
    try (DeclaredTypes types = wiring.schemaTypes(pipeline)) {
      Trial trial = new Trial(pipeline.name(), source.stored(), source.sample().documents());
      findings.addAll(
          target
              .parts()
              .columns()
              .map(it -> it.check(trial, types))
              .orElseGet(() -> target.check(trial)));
      if (findings.stream().noneMatch(it -> it.level() == Level.FAULT)) {
        target
            .parts()
            .roomCheck()
            .flatMap(it -> it.check(pipeline.name(), source.sample().collections()))
            .ifPresent(findings::add);
      }
    } catch (MillraceException e) {
      findings.add(Finding.fault(e.failure()));
    } catch (RuntimeException | LinkageError e) {
      // A plugin may have failed. Report it, so that the other pipelines are still checked.
      findings.add(Finding.fault(Failure.fault(e).failure()));
    }
    source
        .ofTarget()
        .filter(error ->
            findings.stream()
                .noneMatch(it -> it.level() == Level.FAULT && it.code().equals(error.code())))
        .ifPresent(findings::add);
    if (findings.stream().noneMatch(finding -> finding.level() == Level.FAULT)) {
      try {
        // The check of the source has warned of the keys that the target lists as collections.
        new MappingCheck(wiring, pipeline)
            .run()
            .filter(it -> it.level() == Level.FAULT || target.traits().namedCollections().isEmpty())
            .ifPresent(findings::add);
      } catch (MillraceException e) {
        findings.add(Finding.fault(e.failure()));
      }
    }
    return findings;
  }

  /** As {@link #sink}, and also checks that no other pipeline owns one of the tables. */
  public List<Finding> sinkAndOwners(PipelineConfig pipeline, SourceCheck source) {
    List<Finding> findings = new ArrayList<>(sink(pipeline, source));
    if (Stream.concat(findings.stream(), source.findings().stream())
        .noneMatch(it -> it.level() == Level.FAULT)) {
      unknownColumns(pipeline, source.sample()).ifPresent(findings::add);
      try {
        findings.addAll(
            new OwnerCheck(wiring, pipeline).findings(source.stored().flatMap(Stored::checkpoint)));
      } catch (MillraceException e) {
        findings.add(Finding.fault(e.failure()));
      }
    }
    return findings;
  }

  private static Optional<Finding> unknownColumns(PipelineConfig pipeline, SourceSample sample) {
    Set<String> withoutRows = new TreeSet<>();
    sample.collections().forEach(it -> withoutRows.add(it.toString()));
    sample.documents().forEach(it -> withoutRows.remove(it.namespace().toString()));
    return pipeline
                .target()
                .parts()
                .columns()
                .filter(it -> it.options().allowsColumns())
                .isPresent()
            && !withoutRows.isEmpty()
        ? Optional.of(
            Finding.ok(
                "the sample has no row of %s, so Millrace chooses the columns when rows arrive"
                    .formatted(MappingCheck.shown(withoutRows))))
        : Optional.empty();
  }

  /**
   * Initiates a replica set with one member, if the server was never initiated. Prints its host and
   * set name first. Changes no other server.
   */
  public void initiate(PipelineConfig pipeline, Consumer<String> print) {
    Optional<Member> uninitiated =
        Members.ask(pipeline.source().uri().reveal()).stream()
            .filter(member -> member.condition() == Condition.NEVER_INITIATED)
            .findFirst();
    if (uninitiated.isEmpty()) {
      print.accept("initiate: nothing to do, because no member needs rs.initiate()");
      return;
    }
    Member member = uninitiated.get();
    print.accept(
        "initiate: running rs.initiate() on %s, replica set %s"
            .formatted(member.address(), member.setName()));
    Members.initiate(member);
    Members.awaitPrimary(member);
  }
}
