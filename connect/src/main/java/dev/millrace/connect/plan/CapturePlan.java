package dev.millrace.connect.plan;

import dev.millrace.connect.heartbeat.HeartbeatStructs;
import dev.millrace.connect.heartbeat.Heartbeats;
import dev.millrace.connect.heartbeat.WorkerSettings;
import dev.millrace.connect.offsets.OffsetName;
import dev.millrace.connect.record.RecordFormat;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * The parsed configuration of a connector, whether it uses Millrace's own keys or those of a
 * connector that Millrace replaces.
 *
 * @param source what to read; its URI contains the password and is never logged
 * @param snapshot whether to take a snapshot of existing documents
 * @param first where the change stream starts if no offset is stored
 * @param format converts changes to Kafka records
 * @param heartbeat how often, and through which topic, an idle connector stores its position
 * @param divideFrom the minimum size in bytes of a collection that several tasks may share
 * @param predecessor reads the offset of the replaced connector
 * @param patternReading how releases up to 1.2 read the lists of collections, if that differs
 * @param scanLimit the rate limit for the snapshots of one task
 */
public record CapturePlan(
    MongoSourceOptions source,
    boolean snapshot,
    StartFrom first,
    RecordFormat format,
    Heartbeat heartbeat,
    long divideFrom,
    Optional<Predecessor> predecessor,
    Optional<PatternReading> patternReading,
    ScanLimit scanLimit) {

  /** Creates a plan without a scan limit. */
  public CapturePlan(
      MongoSourceOptions source,
      boolean snapshot,
      StartFrom first,
      RecordFormat format,
      Heartbeat heartbeat,
      long divideFrom,
      Optional<Predecessor> predecessor,
      Optional<PatternReading> patternReading) {
    this(
        source,
        snapshot,
        first,
        format,
        heartbeat,
        divideFrom,
        predecessor,
        patternReading,
        ScanLimit.NONE);
  }

  /** Creates a plan that never divides a collection among tasks. */
  public CapturePlan(
      MongoSourceOptions source,
      boolean snapshot,
      StartFrom first,
      RecordFormat format,
      Heartbeat heartbeat,
      Optional<Predecessor> predecessor) {
    this(source, snapshot, first, format, heartbeat, Long.MAX_VALUE, predecessor, Optional.empty());
  }

  /**
   * The settings of heartbeats: records whose only purpose is to make the worker store an offset.
   *
   * @param everyMillis the interval; 0 for the default
   * @param structs empty for heartbeats whose key and value are text
   */
  public record Heartbeat(
      String topic, long everyMillis, WorkerSettings worker, Optional<HeartbeatStructs> structs) {
    /** Reads the transform and converter settings from the connector's configuration. */
    public Heartbeat(String topic, long everyMillis, Map<String, String> connector) {
      this(topic, everyMillis, new WorkerSettings(connector), Optional.empty());
    }

    /** Returns these settings for heartbeats whose key and value are text. */
    public Heartbeat asText() {
      return new Heartbeat(topic, everyMillis, worker, Optional.empty());
    }
  }

  /**
   * Returns a copy with the secondaries and the scan limit that {@code config} sets through the
   * {@link SourceLoadKeys}.
   */
  public CapturePlan withLoadOf(Map<String, String> config) {
    SourceLoadKeys keys = new SourceLoadKeys(config);
    return new CapturePlan(
        source.with(keys.secondaries()),
        snapshot,
        first,
        format,
        heartbeat,
        divideFrom,
        predecessor,
        patternReading,
        keys.scanLimit());
  }

  /** Returns a copy with other options of the source and of heartbeats. */
  public CapturePlan with(MongoSourceOptions nextSource, Heartbeat nextHeartbeat) {
    return new CapturePlan(
        nextSource,
        snapshot,
        first,
        format,
        nextHeartbeat,
        divideFrom,
        predecessor,
        patternReading,
        scanLimit);
  }

  /** Creates the factory of heartbeat records. Throws if the user's transforms would drop them. */
  public Heartbeats heartbeats() {
    // Regular expressions give no examples of names, but their reading as patterns does.
    List<String> patterns =
        patternReading.map(PatternReading::source).orElse(source).scope().patterns();
    List<String> topics =
        (patterns.isEmpty() ? List.of("*") : patterns)
            .stream().map(this::exampleOf).map(format::topic).toList();
    return new Heartbeats(heartbeat.topic(), topics, heartbeat.worker(), heartbeat.structs());
  }

  private Namespace exampleOf(String pattern) {
    String name = pattern.replace("*", "any");
    String database = source.scope().database();
    return database != null
        ? new Namespace(database, name)
        : Namespace.parse(name.contains(".") ? name : name + ".any");
  }

  /** Reads the offset that the replaced connector stored under the same connector name. */
  public interface Predecessor {
    /** Returns the source partition of the offset. */
    Map<String, String> partition();

    /**
     * Returns the resume position; empty if the connector had not completed its snapshot.
     *
     * @throws dev.millrace.model.MillraceException if the offset cannot be read
     */
    Optional<Position> position(Map<String, ?> offset);

    /** Returns the name that the configuration gives to the connector's offsets. */
    OffsetName offsetName();

    /**
     * Looks up the stored offset. Only a connector that read each shard separately has several, and
     * then a shard without an offset has an empty map.
     *
     * @param uri MongoDB's address, for partitions that contain the names of replica sets
     */
    default List<Map<String, Object>> find(OffsetStorageReader offsets, String uri) {
      return Stream.ofNullable(offsets.offset(partition())).toList();
    }
  }
}
