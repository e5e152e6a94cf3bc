package dev.millrace.targets.kafka;

import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Change;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.kafka.Outgoing.CollectionChange;
import dev.millrace.targets.kafka.Outgoing.DocumentChange;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes records of changes. For one thread. */
abstract class RecordMaker {
  /** A key with fewer characters is never hashed in the id of a dead letter. */
  private static final int SHORT_KEY = 600;

  /** Collections may come and go for ever. */
  private static final int MOST_KNOWN = 10_000;

  final JsonMode mode;
  final JsonBuffer json = new JsonBuffer();
  private final TopicNames topics;
  private final String pipelineTopic;
  private final HeaderMaker headers;

  /** Making a topic's name takes longer than looking it up. */
  private final Map<Namespace, String> known = new HashMap<>();

  /** Rows that were read together have the same one. */
  private String copyVersion = "";

  private long copiedAt = -1;

  /**
   * @param pipelineTopic gets what is of no collection
   */
  RecordMaker(KafkaTarget config, String pipeline, String pipelineTopic) {
    this.mode = config.json();
    this.topics = config.topics();
    this.pipelineTopic = pipelineTopic;
    this.headers = new HeaderMaker(config.headers(), pipeline);
  }

  /** As the configuration wants them. */
  static RecordMaker of(KafkaTarget config, String pipeline) {
    return switch (config.value()) {
      case EVENT -> new EventRecords(config, pipeline);
      case DOCUMENT -> new DocumentRecords(config, pipeline);
    };
  }

  /**
   * The records of a change, in order; none of one without news.
   *
   * @throws MalformedBsonException for a change whose bytes are no BSON
   * @throws dev.millrace.model.MillraceException {@code Fatal} for one that records of this form
   *     cannot tell
   */
  abstract List<Outgoing> make(Change change);

  /** Of a change of the stream, with the JSON that is written as its value. */
  final Outgoing.OfDocument streamed(Change.OnDocument change, Event event, boolean hasValue) {
    return document(
        change,
        event.operation().wireName(),
        RowVersion.of(event),
        event.clusterTime(),
        hasValue ? json.toByteArray() : null);
  }

  /** Of a document as a snapshot read it. */
  final Outgoing.OfDocument read(
      Change.OnDocument change, String operation, long at, boolean hasValue) {
    return document(change, operation, afterAll(at), at, hasValue ? json.toByteArray() : null);
  }

  private String afterAll(long time) {
    if (time != copiedAt) {
      copiedAt = time;
      copyVersion = RowVersion.afterAll(time);
    }
    return copyVersion;
  }

  private Outgoing.OfDocument document(
      Change.OnDocument change,
      String operation,
      String version,
      long time,
      byte @Nullable [] value) {
    Namespace namespace = change.namespace();
    String canonical = CanonicalKey.of(change.id());
    String key = topics.isShared() ? prefix(namespace) + canonical : canonical;
    String id =
        canonical.length() < SHORT_KEY ? canonical : LoggedDeadLetters.ID.apply(change.id());
    return new Outgoing.OfDocument(
        topic(namespace),
        utf8(key),
        value,
        headers.of(operation, namespace, id, version),
        new DocumentChange(namespace, id, time, operation, false));
  }

  private String topic(Namespace namespace) {
    String topic = known.get(namespace);
    if (topic == null) {
      if (known.size() == MOST_KNOWN) {
        known.clear();
      }
      topic = topics.of(namespace);
      known.put(namespace, topic);
    }
    return topic;
  }

  /** In keys, where documents of several collections share a topic. */
  static String prefix(Namespace namespace) {
    return TopicNames.legal(namespace.toString()) + "/";
  }

  /** With the JSON that is written as its value. */
  final Outgoing.OfCollection collection(
      String operation, Namespace namespace, long time, CollectionChange change) {
    List<String> places =
        change instanceof CollectionChange.Renamed it
            ? List.of(topics.of(it.from()), topics.of(it.to()))
            : List.of(namespace.collection().isEmpty() ? pipelineTopic : topics.of(namespace));
    return new Outgoing.OfCollection(
        places.stream().distinct().toList(),
        key(operation, namespace),
        json.toByteArray(),
        headers.of(operation, namespace, "", RowVersion.afterAll(time)),
        change);
  }

  /** That of no document: a single {@code $} announces a type, and there is none of this name. */
  private static byte[] key(String operation, Namespace namespace) {
    JsonBuffer key = new JsonBuffer(64);
    key.ascii("{\"$").ascii(operation).ascii("\": ").quoted(name(namespace)).ascii('}');
    return key.toByteArray();
  }

  /** Of a collection, a database, or nothing. */
  static String name(Namespace namespace) {
    return namespace.collection().isEmpty() ? namespace.database() : namespace.toString();
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
