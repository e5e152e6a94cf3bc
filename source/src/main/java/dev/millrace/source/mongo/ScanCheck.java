package dev.millrace.source.mongo;

import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.Scanning.When;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.scan.ScannedServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Extends the {@link Preflight} of a pipeline that may scan. For one check. */
public final class ScanCheck {
  private static final String LEFT_OUT = "MR-SOURCE-NO-STREAM";

  private final ScanningOpener opener;
  private final MongoSourceOptions options;
  private final When when;
  private final Preflight preflight;
  private boolean scans;

  ScanCheck(ScanningOpener opener, MongoSourceOptions options, When when, Preflight preflight) {
    this.opener = opener;
    this.options = options;
    this.when = when;
    this.preflight = preflight;
  }

  /** As {@link Preflight#run(Map)}. */
  public List<Finding> run(Map<String, Set<String>> namedByTarget) {
    if (when != When.ALWAYS) {
      List<Finding> ofStream = preflight.run(namedByTarget, opener.mayScan());
      if (!ScanningOpener.NO_STREAM.contains(ofStream.getFirst().code())) {
        return ofStream.stream().map(ScanCheck::withAdviceToScan).toList();
      }
      if (when == When.NEVER) {
        return List.of(withBothWays(ofStream.getFirst()));
      }
    }
    scans = true;
    try {
      ScannedServer server = opener.withClient(ScannedServer::ask);
      opener.refuseObstacle(server);
      List<Finding> findings = new ArrayList<>(List.of(promise(server)));
      findings.addAll(preflight.runForScans(namedByTarget, when == When.ALWAYS));
      findings.addAll(leftOut());
      return findings;
    } catch (MillraceException e) {
      return List.of(withBothWays(Finding.fault(Members.explain(options.uri(), e.failure()))));
    }
  }

  private static Finding withAdviceToScan(Finding it) {
    // A view comes with its own advice, which is better than a scan.
    Warning warning = Warning.from(it);
    return it.code().equals(LEFT_OUT) && warning.advice().isEmpty()
        ? warning
            .advice("To scan all documents instead, add --scan, or set `source.scan: always`")
            .finding(it.level())
        : it;
  }

  private static Finding withBothWays(Finding error) {
    return Finding.fault(
        ScanningOpener.withBothWays(new Failure.Fatal(error.code(), error.message())));
  }

  private static Finding promise(ScannedServer server) {
    String why =
        server.hasStream()
            ? ""
            : ", because %s has no change stream that it can use".formatted(server.description());
    return Finding.warning(
        "MR-SCAN",
        "Millrace scans all documents%s. A document that changes during a scan may be right in the target only after the next one"
            .formatted(why));
  }

  private List<Finding> leftOut() {
    List<Namespace> named = options.scope().named();
    List<Namespace> views = new ArrayList<>();
    List<Finding> findings = new ArrayList<>();
    try (CopySource source = opener.copying(CopyState.Edits.NONE)) {
      new TreeMap<>(source.list(ClusterTime.NONE).collections())
          .forEach((name, entry) -> {
            if (entry.equals(Entry.NotCopyable.ABSENT)) {
              findings.add(
                  Warning.of(
                          "MR-SOURCE-ABSENT",
                          "{collection} {}",
                          name,
                          Entry.NotCopyable.ABSENT.reason())
                      .finding());
            } else if (entry instanceof Entry.NotCopyable(Reason reason)
                && reason.is(Reason.Kind.VIEW)) {
              views.add(name);
            } else if (entry instanceof Entry.NotCopyable(Reason reason)) {
              Finding.Level level =
                  named.contains(name) ? Finding.Level.FAULT : Finding.Level.WARNING;
              findings.add(Warning.of(LEFT_OUT, "{collection} is {}", name, reason).finding(level));
            }
          });
    }
    if (!views.isEmpty()) {
      findings.add(SkippedViews.leftOut("the pipeline", views).finding());
    }
    return findings;
  }

  /** Checks whether the pipeline can continue from a checkpoint; empty if no scan is involved. */
  public Optional<Finding> position(Checkpoint stored) {
    return position(stored, opener);
  }

  /**
   * As {@link #position(Checkpoint)}, for a pipeline whose source is not the collections
   * themselves.
   */
  public Optional<Finding> position(Checkpoint stored, SourceOpener ofPipeline) {
    if (!scans && !stored.position().isOfScan()) {
      return Optional.empty();
    }
    try (Source source =
        ofPipeline.open(Optional.of(stored), new StartFrom.Now(), stored.copy().edits())) {
      return Optional.of(
          Finding.ok(
              source.opened().isOfScan()
                  ? "the next start scans all documents again"
                  : "the next start takes a snapshot, and then follows the change stream"));
    } catch (MillraceException e) {
      return Optional.of(Finding.fault(e.failure()));
    }
  }
}
