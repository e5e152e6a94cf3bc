package dev.millrace.source.mongo;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.Origin;
import dev.millrace.source.Scanning;
import dev.millrace.source.Scanning.When;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.internal.holds.Holds;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.RequestTimes;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.fields.SourceFields;
import dev.millrace.source.mongo.fields.SourceSamples;
import dev.millrace.source.mongo.fields.UnknownFields;
import dev.millrace.source.mongo.holds.Bypass;
import dev.millrace.source.mongo.holds.PrivacyHolds;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.scan.EmptyStream;
import dev.millrace.source.mongo.scan.SameServer;
import dev.millrace.source.mongo.scan.ScanClock;
import dev.millrace.source.mongo.scan.ScanReader;
import dev.millrace.source.mongo.scan.ScannedNames;
import dev.millrace.source.mongo.scan.ScannedServer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the source of a pipeline, which either follows the change stream or {@linkplain Scanning
 * scans}, with an {@link EmptyStream} in place of the change stream. The setting {@code
 * source.scan} and the server determine which. This class also decides whether a checkpoint that
 * was written in one mode may be continued in the other.
 *
 * <p>A scanned server may have no cluster times for the versions of rows, so {@code ScanClock}
 * generates substitutes.
 *
 * <p>A <em>start</em> is each opening of the source, including those after an error. The {@code
 * edits} parameters hold the collections that an operator has added to or removed from the
 * configured ones.
 */
public final class ScanningOpener implements SourceOpener {
  private static final Logger LOG = LoggerFactory.getLogger(ScanningOpener.class);

  /** The codes of the errors that mean that the server has no usable change stream. */
  static final Set<String> NO_STREAM = Set.of("MR-SOURCE-STANDALONE", "MR-SOURCE-VERSION");

  /**
   * How long a switch from scans to the change stream waits for the cluster time to pass the last
   * scan. The times of scans come from {@code ScanClock}, and each start can move that clock one
   * second ahead of the server's clock. This limit allows for that, but not for a wrong clock.
   */
  private static final long LONGEST_WAIT_SECONDS = 5;

  private final MongoSourceOptions options;
  private final Scanning scanning;
  private final Optional<String> obstacle;
  private final MongoSourceOpener streamOpener;
  private final ScanClock clock = new ScanClock();
  private final ScannedNames scanned = new ScannedNames();
  private final RequestTimes times = new RequestTimes(System::nanoTime);

  /** Whether the pipeline's latest start chose scans; null before the first start. */
  private volatile @Nullable Boolean isScanning;

  /** Notices if the server that is being scanned is replaced; null until a start chooses scans. */
  private volatile @Nullable SameServer serverGuard;

  private volatile boolean hasCheckedFilterTypes;

  /** The time at which this process first scanned. */
  private volatile long firstScan = ClusterTime.NONE;

  /**
   * @param obstacle why this pipeline cannot scan, with the remedy; empty if it can scan
   */
  public ScanningOpener(MongoSourceOptions options, Scanning scanning, Optional<String> obstacle) {
    this.options = options;
    this.scanning = scanning;
    this.obstacle = obstacle;
    this.streamOpener = new MongoSourceOpener(options);
  }

  @Override
  public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
    return open(streamOpener::open, checkpoint, first, edits);
  }

  @Override
  public Connecting connect() {
    Connecting stream =
        scanning.when() == When.ALWAYS ? streamOpener::open : streamOpener.connect();
    return new Connecting() {
      @Override
      public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
        Source source = ScanningOpener.this.open(stream, checkpoint, first, edits);
        warnOfFilterTypesOnce(edits);
        return source;
      }

      @Override
      public void close() {
        stream.close();
      }
    };
  }

  /** Compares the fields in the source's settings, and these of the target, with the documents. */
  public List<Finding> checkFields(List<NamedField> ofTarget, CopyState.Edits edits) {
    List<NamedField> fields = SourceFields.with(ofTarget, options);
    if (fields.isEmpty()) {
      return List.of();
    }
    return sampling(edits, it -> new UnknownFields(fields, it.all(), System::nanoTime).findings());
  }

  /**
   * Creates the holds of a pipeline that reads from this source.
   *
   * @param publishesEvents whether the target's readers get change events with their resume tokens
   */
  public Holds holds(Predicate<Namespace> needsEveryChange, boolean publishesEvents) {
    Bypass ofStream = publishesEvents ? Bypass.RESUME_TOKENS : Bypass.NONE;
    Bypass bypass = scanning.when() == When.ALWAYS ? Bypass.SCANNED_VIEWS : ofStream;
    return new PrivacyHolds(options, bypass, this::sampling, needsEveryChange, System::nanoTime);
  }

  private <T> T sampling(CopyState.Edits edits, Function<SourceSamples, T> question) {
    boolean hasViews = scanning.when() == When.ALWAYS;
    return withClient(
        client -> question.apply(SourceSampler.samplesOf(client, options.edited(edits), hasViews)));
  }

  /**
   * Warns once if the filter compares a field with a value of another type than the documents have.
   * The pipeline works without this check, so after an error it is just tried again at the next
   * start.
   */
  private void warnOfFilterTypesOnce(CopyState.Edits edits) {
    if (hasCheckedFilterTypes || !options.subset().filtersAny()) {
      return;
    }
    try {
      withClient(client -> new UnusedRules(client, options.edited(edits)).ofFilterTypes())
          .forEach(it -> Warning.from(it).log(ScanningOpener.class));
      hasCheckedFilterTypes = true;
    } catch (MillraceException e) {
      LOG.debug("cannot compare the types in the filter with the documents: {}", e.getMessage());
    }
  }

  private Source open(
      Connecting stream, Optional<Checkpoint> stored, StartFrom first, CopyState.Edits edits) {
    try {
      if (scanning.when() == When.ALWAYS) {
        return scan(stored, edits);
      }
      boolean hasScanned = stored.filter(it -> it.position().isOfScan()).isPresent();
      if (hasScanned && !withClient(client -> mayStream(client, stored.get(), edits))) {
        return scan(stored, edits);
      }
      Source source =
          hasScanned
              ? stream.open(Optional.empty(), new StartFrom.Now(), edits)
              : stream.open(stored, first, edits);
      isScanning = false;
      return source;
    } catch (MillraceException e) {
      if (scanning.when() == When.AUTO && isForLackOfStream(e.failure())) {
        stored.ifPresent(it -> refuseLeavingStream(it, e));
        return scan(stored, edits);
      }
      if (scanning.when() != When.ALWAYS && mayScan() && Privileges.areMissing(e)) {
        throw Failure.fatal(
            e.failure().code(), e.failure().message() + ". " + Privileges.SCAN_OFFER, e);
      }
      throw stored.filter(it -> it.position().isOfScan()).isPresent()
          ? transientIfUninitiated(withBothWays(e))
          : withBothWays(e);
    }
  }

  /**
   * Turns the error about an uninitiated replica set into a temporary one. A scanned server that
   * becomes a replica set is unusable between its restart and {@code rs.initiate()}.
   */
  private static MillraceException transientIfUninitiated(MillraceException e) {
    Failure failure = e.failure();
    return failure.code().equals("MR-SOURCE-UNINITIATED")
        ? Failure.transientFailure(failure.code(), failure.message(), e)
        : e;
  }

  public static boolean isForLackOfStream(Failure failure) {
    return failure instanceof Failure.Fatal && NO_STREAM.contains(failure.code());
  }

  /**
   * Extends an error about a missing change stream so that it names both remedies. The message
   * already tells how to get a change stream, and this adds the advice to scan instead. Other
   * errors are returned unchanged.
   */
  public static MillraceException withBothWays(MillraceException e) {
    return NO_STREAM.contains(e.failure().code())
        ? new MillraceException(withBothWays(e.failure()), e)
        : e;
  }

  static Failure withBothWays(Failure failure) {
    if (!NO_STREAM.contains(failure.code())) {
      return failure;
    }
    String message =
        failure.message()
            + ". Or let Millrace read all documents at an interval: add `scan: auto` under `source` in the file (the URI of a standalone must not name a replica set)";
    return failure instanceof Failure.Transient
        ? new Failure.Transient(failure.code(), message)
        : new Failure.Fatal(failure.code(), message);
  }

  /**
   * Throws if the checkpoint comes from a change stream, so that the pipeline does not switch to
   * scans by itself. The server may be a replica set member that runs alone for maintenance. Such a
   * member can lack documents, and a scan would delete their rows from the target.
   */
  private static void refuseLeavingStream(Checkpoint stored, MillraceException e) {
    if (!stored.position().isOfScan()) {
      throw Failure.fatal(
          e.failure().code(),
          "this pipeline has followed a change stream, but the server no longer has one. If it is a member under maintenance, return it to its replica set. To scan it as it is, and DELETE the rows whose documents it lacks, add --scan, or set `source.scan: always`",
          e);
    }
  }

  /**
   * Whether a pipeline that has scanned can switch to the change stream now. The cluster time must
   * have passed the time of the last scan, or the target would ignore the stream's changes as older
   * than its rows.
   */
  private boolean mayStream(MongoClient client, Checkpoint stored, CopyState.Edits edits) {
    // This fails if the server has no stream.
    ServerFacts.probe(client);
    ScannedServer server = ScannedServer.ask(client);
    long lastScan = ClusterTime.seconds(stored.position().clusterTime());
    clock.skipPast(stored.position().clusterTime());
    new SameServer(server, options.edited(edits)).refuseOther(client, stored);
    if (lastScan - ClusterTime.seconds(server.time()) < LONGEST_WAIT_SECONDS
        && awaitClusterTimeAfter(lastScan, edits)) {
      return true;
    }
    if (scanning.when() == When.NEVER) {
      throw Failure.transientFailure(
          "MR-SCAN-AHEAD",
          "Millrace cannot follow the change stream yet, because MongoDB's clock is behind the last scan (%s). Correct the clock; or set `source.scan: auto`, to scan until then"
              .formatted(ClusterTime.iso(stored.position().clusterTime())),
          null);
    }
    return false;
  }

  private boolean awaitClusterTimeAfter(long seconds, CopyState.Edits edits) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LONGEST_WAIT_SECONDS + 1);
    try (CopySource source = streamOpener.copying(edits)) {
      while (ClusterTime.seconds(source.now()) <= seconds) {
        if (System.nanoTime() - deadline > 0) {
          return false;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
      return true;
    }
  }

  private Source scan(Optional<Checkpoint> stored, CopyState.Edits edits) {
    MongoSourceOptions edited = options.edited(edits);
    ScannedServer server =
        withClient(client -> {
          ScannedServer found = ScannedServer.ask(client);
          refuseObstacle(found);
          clock.follow(found.time());
          stored.ifPresent(it -> clock.skipPast(it.position().clusterTime()));
          stored.ifPresent(it -> new SameServer(found, edited).refuseOther(client, it));
          // Warn of entries in the setting private.collections that match no collection.
          new UnusedRules(client, edited, scanning.when() == When.ALWAYS)
              .ofPrivateCollections()
              .forEach(unused -> Warning.from(unused).log(ScanningOpener.class));
          return found;
        });
    if (firstScan == ClusterTime.NONE) {
      awaitUnusedSecond(stored, server);
      firstScan = clock.tick();
    }
    // Continue an interrupted scan only if this process began it. The rows that an earlier process
    // has scanned may be long out of date, so its scan starts from the beginning.
    boolean continuesScan =
        stored
            .filter(it -> it.position().isOfScan() && it.copy().isAnyPending())
            .filter(it -> ClusterTime.isAfter(it.position().clusterTime(), firstScan))
            .filter(it -> it.deployment().equals(server.id()))
            .isPresent();
    stored.ifPresent(it -> scanned.addAll(it.copy()));
    serverGuard = new SameServer(server, edited);
    isScanning = true;
    return new EmptyStream(
        clock,
        server.id(),
        edited.fingerprint(),
        edited.privateFingerprints(),
        scanning.every(),
        !continuesScan);
  }

  /**
   * Waits a second, unless the stored position lies before the server's current second. Each run of
   * Millrace moves {@code ScanClock} to the second after the stored position. Without this wait,
   * several runs within one second would give rows versions that lie in the future. A later scan
   * without a stored position would then regard those rows as newer than the documents that it
   * reads.
   */
  private static void awaitUnusedSecond(Optional<Checkpoint> stored, ScannedServer server) {
    long now = ClusterTime.seconds(server.time());
    if (stored.filter(it -> ClusterTime.seconds(it.position().clusterTime()) < now).isPresent()) {
      return;
    }
    try {
      Thread.sleep(Duration.ofSeconds(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  boolean mayScan() {
    return obstacle.isEmpty();
  }

  /** Throws if the constructor was given a reason why this pipeline cannot scan. */
  void refuseObstacle(ScannedServer server) {
    if (obstacle.isPresent()) {
      throw Failure.fatal(
          "MR-SCAN-REFUSED",
          "Millrace cannot scan %s, because %s".formatted(server.description(), obstacle.get()));
    }
  }

  /** Opens the reader for snapshots that suits the mode: scans or the change stream. */
  @Override
  public CopySource copying(CopyState.Edits edits) {
    Boolean lastChoice = isScanning;
    boolean isScan =
        lastChoice != null
            ? lastChoice
            : switch (scanning.when()) {
              case NEVER -> false;
              case AUTO -> !withClient(ScannedServer::ask).hasStream();
              case ALWAYS -> true;
            };
    return isScan ? scanReader(edits) : streamOpener.copying(edits);
  }

  private CopySource scanReader(CopyState.Edits edits) {
    MongoSourceOptions edited = options.edited(edits);
    SameServer guard = serverGuard;
    if (guard == null) {
      // No start has read the server's clock yet, so use the local clock. A cluster time has the
      // seconds in its upper 32 bits.
      clock.follow(InstantSource.system().instant().getEpochSecond() << Integer.SIZE);
    }
    return MongoFailures.opened(
        "the source",
        () ->
            new ScanReader(
                edited,
                scanning.when() == When.ALWAYS,
                clock,
                scanned,
                times,
                guard == null ? client -> {} : client -> restartIfChanged(client, guard)));
  }

  /**
   * Restarts the pipeline if the server may have been replaced, or has gained a change stream that
   * the pipeline should use. The checks of the new start then decide how to continue.
   */
  private void restartIfChanged(MongoClient client, SameServer guard) {
    ScannedServer now;
    try {
      now = ScannedServer.ask(client);
    } catch (MillraceException e) {
      throw transientIfUninitiated(e);
    }
    boolean mayStream =
        scanning.when() == When.AUTO
            && now.hasStream()
            && ClusterTime.seconds(clock.tick()) <= ClusterTime.seconds(now.time()) + 1;
    if (mayStream || guard.mayHaveChanged(client, now)) {
      throw new MillraceException(
          new Failure.Again("MR-SCAN-SERVER", "the server has changed; starting again"), null);
    }
  }

  /** The checks of the source, for the stream or for scans, whichever this pipeline would use. */
  public ScanCheck check(Preflight preflight) {
    return new ScanCheck(this, options, scanning.when(), preflight);
  }

  <T> T withClient(Function<MongoClient, T> request) {
    try (MongoClient client =
        MongoFailures.opened("the source", () -> MongoClients.connect(options.uri()))) {
      return request.apply(client);
    } catch (MongoException e) {
      throw MongoFailures.of(e, "asking the server what it is");
    }
  }

  @Override
  public Origin origin(CopyState.Edits edits) {
    return new Origin(
        MongoUri.hosts(options.uri()),
        options.scope().edited(edits)::includes,
        options.subset(),
        () -> withClient(ScannedServer::userId));
  }
}
