package dev.millrace.source.mongo.scan;

import static dev.millrace.source.SourceTraits.Flag.SKIPS_CHANGES;

import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Position;
import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.Source;
import dev.millrace.source.SourceTraits;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.parts.SourceParts;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import org.bson.BsonTimestamp;

/**
 * The stream of a pipeline that scans. It has no changes and no connection, but its position
 * advances with a {@link ScanClock}, which generates substitutes for cluster times. The position
 * must advance because the engine delivers the rows of a snapshot only when the stream has reached
 * the time at which they were read.
 */
public final class EmptyStream implements Source {
  private final ScanClock clock;
  private final Position opened;
  private final String deployment;
  private final String scope;
  private final SourceTraits traits;
  private long lastTick;
  private volatile boolean closed;

  /**
   * An empty batch that only advances the stream's position.
   *
   * @param frontier the cluster time that the stream has reached with this batch
   */
  private record Tick(long frontier) implements Batch {
    @Override
    public Iterator<Change.Streamed> changes() {
      return Collections.emptyIterator();
    }

    /** The resume position after this batch. */
    @Override
    public Position through() {
      return Position.ofScan(frontier);
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public BsonTimestamp sourceTime() {
      return new BsonTimestamp(frontier);
    }
  }

  /**
   * @param deployment the id of the scanned server
   * @param scope a fingerprint of the settings that select the collections, documents and fields
   * @param scanEvery the pause between two scans
   * @param skipsChanges true to report that changes since the stored position were missed, so that
   *     the engine scans all collections again; false to continue an interrupted scan
   */
  public EmptyStream(
      ScanClock clock,
      String deployment,
      String scope,
      PrivateFingerprints privateFields,
      Duration scanEvery,
      boolean skipsChanges) {
    this.clock = clock;
    this.lastTick = clock.tick();
    this.opened = Position.ofScan(lastTick);
    this.deployment = deployment;
    this.scope = scope;
    this.traits =
        SourceTraits.USUAL
            .withPrivateFields(privateFields)
            .withScans(scanEvery)
            .withIf(skipsChanges, SKIPS_CHANGES);
  }

  /** The position at which this stream began. */
  @Override
  public Position opened() {
    return opened;
  }

  @Override
  public String deployment() {
    return deployment;
  }

  @Override
  public String scope() {
    return scope;
  }

  @Override
  public SourceTraits traits() {
    return traits;
  }

  @Override
  public SourceParts parts() {
    return SourceParts.NONE;
  }

  @Override
  public Batch poll(long waitMillis) {
    try {
      lastTick = clock.awaitTick(lastTick, waitMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      closed = true;
    }
    if (closed) {
      throw MongoFailures.closed("scanning", null);
    }
    return new Tick(lastTick);
  }

  @Override
  public void keepAlive() {}

  @Override
  public void close() {
    closed = true;
  }
}
