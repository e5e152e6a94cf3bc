package dev.millrace.connect;

import dev.millrace.connect.heartbeat.Heartbeats;
import dev.millrace.connect.heartbeat.WorkerSettings;
import dev.millrace.connect.record.RecordFormat;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.Scope;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What a connector does, in whichever form it was configured: Millrace's own keys, or those of the
 * connector that it replaces.
 *
 * @param source what is read; its URI holds the password and is never logged
 * @param snapshot whether existing documents are delivered first
 * @param first where changes begin if no offset is stored
 * @param format what changes look like in Kafka
 * @param heartbeat how often, and where, a connector without changes stores its position
 * @param divideFrom the bytes of a collection from which on several tasks may share it
 * @param predecessor where the replaced connector stored its offset
 * @param storedScope which collections a scope in the offsets stands for
 * @param scanLimit how fast the snapshots of one task read
 */
public record CapturePlan(
    MongoSourceOptions source,
    boolean snapshot,
    StartFrom first,
    RecordFormat format,
    Heartbeat heartbeat,
    long divideFrom,
    Optional<Predecessor> predecessor,
    UnaryOperator<Scope> storedScope,
    ScanLimit scanLimit) {

  /** Without a scan limit. */
  public CapturePlan(
      MongoSourceOptions source,
      boolean snapshot,
      StartFrom first,
      RecordFormat format,
      Heartbeat heartbeat,
      long divideFrom,
      Optional<Predecessor> predecessor,
      UnaryOperator<Scope> storedScope) {
    this(
        source,
        snapshot,
        first,
        format,
        heartbeat,
        divideFrom,
        predecessor,
        storedScope,
        ScanLimit.NONE);
  }

  /** Each collection belongs to one task. */
  public CapturePlan(
      MongoSourceOptions source,
      boolean snapshot,
      StartFrom first,
      RecordFormat format,
      Heartbeat heartbeat,
      Optional<Predecessor> predecessor) {
    this(
        source,
        snapshot,
        first,
        format,
        heartbeat,
        Long.MAX_VALUE,
        predecessor,
        UnaryOperator.identity());
  }

  /**
   * @param everyMillis 0 for Millrace's own interval
   */
  public record Heartbeat(String topic, long everyMillis, WorkerSettings worker) {
    /** For the transforms and converters of a connector. */
    public Heartbeat(String topic, long everyMillis, Map<String, String> connector) {
      this(topic, everyMillis, new WorkerSettings(connector));
    }
  }

  /** Applies the {@link SourceLoadKeys} of a connector's configuration. */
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
        storedScope,
        keys.scanLimit());
  }

  /** Tries the transforms, and throws what {@link Heartbeats#Heartbeats} throws. */
  public Heartbeats heartbeats() {
    List<String> patterns = source.scope().patterns();
    List<String> topics =
        (patterns.isEmpty() ? List.of("*") : patterns)
            .stream().map(this::exampleOf).map(format::topic).toList();
    return new Heartbeats(heartbeat.topic(), topics, heartbeat.worker());
  }

  private Namespace exampleOf(String pattern) {
    String name = pattern.replace("*", "any");
    String database = source.scope().database();
    return database != null
        ? new Namespace(database, name)
        : Namespace.parse(name.contains(".") ? name : name + ".any");
  }

  /** Reads what another connector of the same name stored with the worker. */
  public interface Predecessor {
    /** The key of its offset. */
    Map<String, String> partition();

    /**
     * The position in its offset; empty if it had not completed its snapshot.
     *
     * @throws dev.millrace.model.MillraceException if it cannot be read
     */
    Optional<Position> position(Map<String, ?> offset);
  }
}
