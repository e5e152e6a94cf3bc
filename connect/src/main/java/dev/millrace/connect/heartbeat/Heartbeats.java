package dev.millrace.connect.heartbeat;

import dev.millrace.connect.heartbeat.HeartbeatRecord.Shape;
import dev.millrace.connect.heartbeat.TransformChain.Step;
import dev.millrace.connect.offsets.Entry;
import dev.millrace.connect.offsets.Pointer;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Position;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates heartbeats: records whose only purpose is to make the Kafka Connect worker store an
 * offset. The worker applies the user's transforms to every record, and does not store the offset
 * of a record that they drop or fail on. So this class first tests the transforms on a sample
 * heartbeat.
 *
 * <p>If the transforms would damage a heartbeat, each transform receives a <em>placeholder</em>
 * instead: a record with a key and value that it accepts, such as empty maps. A {@code Shape} names
 * the kind of key and value. A transform builds its result with {@code newRecord}, which a
 * placeholder overrides to return the next placeholder, or finally the real heartbeat. So the
 * transform has no effect.
 */
public final class Heartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

  private static final Entry SAMPLE = new Entry(Pointer.partition(Pointer.CATCH_ALL), Map.of());
  private static final String SAMPLE_POSITION = "826B283D13000000022B0229296E04";

  private final String topic;
  private final Optional<HeartbeatStructs> structs;

  /** The topic of heartbeats after the transforms. */
  private final String destination;

  /** The form in which the worker's key converter accepts a text. */
  private final ConverterInput keyInput;

  /** The form in which the worker's value converter accepts a text. */
  private final ConverterInput valueInput;

  /** The placeholders to show to the transforms, in order; empty to show the real content. */
  private final List<Shape> shapes;

  private final boolean mayDropRecords;

  /**
   * Tests the transforms, and chooses placeholders if heartbeats need them.
   *
   * @param dataTopics example topics of change records, before the transforms
   * @param structs empty for heartbeats whose key and value are text
   * @throws ConnectException with advice, if a transform lets no heartbeat pass
   */
  public Heartbeats(
      String topic,
      List<String> dataTopics,
      WorkerSettings settings,
      Optional<HeartbeatStructs> structs) {
    this.topic = topic;
    this.structs = structs;
    keyInput = inputOf(settings, WorkerSettings.KEY_CONVERTER);
    valueInput = inputOf(settings, WorkerSettings.VALUE_CONVERTER);
    try (TransformChain chain = new TransformChain()) {
      List<Step> steps = load(chain, settings);
      Optional<String> routed = steps == null ? Optional.empty() : harmlessRoute(steps, dataTopics);
      destination = routed.orElse(topic);
      shapes = steps == null || routed.isPresent() ? List.of() : shapesFor(steps);
      if (!shapes.isEmpty()) {
        LOG.info(
            "heartbeats skip the transforms, which would damage them or mix them with changes. The connector must be allowed to write to the topic {}",
            topic);
      }
      mayDropRecords =
          steps == null
              || steps.stream().anyMatch(Step::mayDrop)
              || settings.text(WorkerSettings.TOLERANCE).equalsIgnoreCase("all");
    }
  }

  private ConverterInput inputOf(WorkerSettings settings, String converter) {
    return structs.isPresent()
        ? ConverterInput.forStructs(settings, converter)
        : ConverterInput.of(settings.text(converter));
  }

  /**
   * Loads the transforms, one {@code Step} for each; null if that fails. The task can continue
   * without testing them: the worker itself reports invalid settings, and {@link #problem} detects
   * a lost heartbeat later.
   */
  private static @Nullable List<Step> load(TransformChain chain, WorkerSettings settings) {
    try {
      return chain.load(settings);
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      // Log only the class, because the message could quote a transform's password.
      Warning.of(
              "MR-CONNECT-HEARTBEAT",
              "cannot try the transforms on a heartbeat ({}). The task stops if they drop or reroute one",
              e.getClass().getName())
          .log(Heartbeats.class);
      return null;
    }
  }

  /**
   * Returns the topic to which the transforms route heartbeats; empty if the transforms damage
   * heartbeats or route them to a topic of changes. Accepting that topic is better than bypassing
   * the transforms with placeholders, because the broker's ACLs may forbid writing to the original
   * topic.
   */
  private Optional<String> harmlessRoute(List<Step> steps, List<String> dataTopics) {
    SourceRecord record = sample(List.of());
    for (Step step : steps) {
      record = step.apply(record);
      if (record == null) {
        return Optional.empty();
      }
    }
    // A heartbeat must keep its key, because a compacted topic rejects records without one.
    boolean isWritable =
        record.key() != null
            && keyInput.accepts(record.keySchema())
            && valueInput.accepts(record.valueSchema());
    return Optional.ofNullable(isWritable ? record.topic() : null)
        .filter(routed ->
            isHeartbeatTopic(routed, topic)
                || dataTopics.stream().noneMatch(it -> routed.equals(route(steps, it))));
  }

  /**
   * Predicts where the transforms route a data topic. Ignores a transform that drops the sample
   * record or fails on it, as it may if it needs a real document.
   */
  private String route(List<Step> steps, String dataTopic) {
    SourceRecord record = record(SAMPLE, SAMPLE_POSITION, dataTopic, dataTopic, List.of());
    for (Step step : steps) {
      record = Objects.requireNonNullElse(step.apply(record), record);
    }
    return record.topic();
  }

  private static boolean isHeartbeatTopic(@Nullable String routed, String topic) {
    return routed != null && normalized(routed).contains(normalized(topic));
  }

  /**
   * Unifies separators and letter case, so that {@code My.Heartbeat} equals {@code my_heartbeat}. A
   * transform that renames topics in this way still keeps heartbeats in a topic of their own.
   */
  private static String normalized(String topic) {
    return topic.replace('.', '_').replace('-', '_').toLowerCase(Locale.ROOT);
  }

  /**
   * Chooses for each transform a placeholder ({@link Shape}) that it neither drops nor fails on.
   * The search runs backwards, because a transform that returns its input unchanged passes its
   * placeholder on, so the next transform must accept that one too.
   */
  private List<Shape> shapesFor(List<Step> steps) {
    // Key: a placeholder that the remaining transforms accept as their input. Value: the whole
    // sequence of placeholders to show to them.
    Map<Shape, List<Shape>> acceptedByRest = Map.of(Shape.OWN, List.of());
    for (Step step : steps.reversed()) {
      Map<Shape, List<Shape>> acceptedFromHere = new EnumMap<>(Shape.class);
      for (Shape shape : Shape.values()) {
        if (step.apply(sample(List.of(shape))) instanceof HeartbeatRecord result) {
          if (!result.isPlaceholder()) {
            // The transform has called newRecord, which ends this placeholder. So any sequence
            // that the remaining transforms accept can follow.
            List<Shape> all = new ArrayList<>(List.of(shape));
            all.addAll(acceptedByRest.values().iterator().next());
            acceptedFromHere.put(shape, all);
          } else if (acceptedByRest.containsKey(shape)) {
            acceptedFromHere.put(shape, acceptedByRest.get(shape));
          }
        }
      }
      if (acceptedFromHere.isEmpty()) {
        throw refusal(step);
      }
      acceptedByRest = acceptedFromHere;
    }
    return acceptedByRest.values().iterator().next();
  }

  private ConnectException refusal(Step step) {
    return new ConnectException(
        "MR-CONFIG: the transform `%s` does not let heartbeats pass. They carry the resume position, so a restart would lose changes. %s"
            .formatted(
                step.name(),
                step.predicate() == null
                    ? exemptionAdvice(step.name(), topic)
                    : "Change its predicate so that the transform skips the topic `%s`."
                        .formatted(topic)));
  }

  private static String exemptionAdvice(String transform, String topic) {
    return ("To exempt them, add `heartbeat` to `predicates`, and set"
            + " predicates.heartbeat.type=org.apache.kafka.connect.transforms.predicates.TopicNameMatches,"
            + " predicates.heartbeat.pattern=%2$s, transforms.%1$s.predicate=heartbeat and"
            + " transforms.%1$s.negate=true.")
        .formatted(transform, topic);
  }

  private SourceRecord sample(List<Shape> placeholders) {
    return record(SAMPLE, SAMPLE_POSITION, topic, topic, placeholders);
  }

  /** Creates a heartbeat that makes the worker store this offset entry. */
  public SourceRecord of(Entry entry, Position position) {
    return record(entry, position.data(), topic, destination, shapes);
  }

  /**
   * Creates a heartbeat.
   *
   * @param from its topic before the transforms
   * @param to the topic that it should have after the transforms
   */
  private SourceRecord record(
      Entry entry, String position, String from, String to, List<Shape> placeholders) {
    String key = String.join("/", entry.partition().values().stream().sorted().toList());
    return HeartbeatRecord.of(
        entry,
        from,
        to,
        keyInput.wrap(structs.map(HeartbeatStructs::key), key),
        valueInput.wrap(structs.map(HeartbeatStructs::value), position),
        placeholders);
  }

  /** Whether the worker may drop the record of a change, and with it that record's offset. */
  public boolean mayDropRecords() {
    return mayDropRecords;
  }

  /**
   * Returns the error message with which the task must stop if this record is a heartbeat that did
   * not reach its topic; otherwise empty.
   *
   * @param written where the worker has written the record; null if the worker dropped the record
   */
  public static Optional<String> problem(SourceRecord record, @Nullable RecordMetadata written) {
    if (!(record instanceof HeartbeatRecord heartbeat)
        || (written != null && written.topic().equals(heartbeat.destination()))
        || (written != null && isHeartbeatTopic(written.topic(), record.topic()))) {
      return Optional.empty();
    }
    String what =
        written == null
            ? "the worker dropped a heartbeat. Heartbeats carry the resume position, so a restart could lose changes. Set errors.tolerance=none to see why. Set key.converter and value.converter in the connector, and allow it to write to the topic `%s`."
                .formatted(heartbeat.destination())
            : "a transform routed a heartbeat to the topic `%s`.".formatted(written.topic());
    return Optional.of(
        "MR-CONFIG: %s Each transform must let heartbeats pass. %s Replace NAME with the name of each transform."
            .formatted(what, exemptionAdvice("NAME", record.topic())));
  }
}
