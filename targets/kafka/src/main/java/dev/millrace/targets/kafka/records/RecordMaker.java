package dev.millrace.targets.kafka.records;

import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Change;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.kafka.records.Outgoing.CollectionChange;
import dev.millrace.targets.kafka.records.Outgoing.DocumentChange;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts changes to Kafka records. Not thread-safe. */
public abstract class RecordMaker {
  /**
   * Dead letters identify a document by its key, or by a hash if the key is long. Keys below this
   * length are known to need no hash.
   */
  private static final int SHORT_KEY_LENGTH = 600;

  /** Limits the cache of topic names, because the source may keep creating collections. */
  private static final int MAX_CACHED_TOPICS = 10_000;

  final JsonMode mode;
  final JsonBuffer json = new JsonBuffer();
  private final TopicNames topics;
  private final String pipelineTopic;
  private final HeaderMaker headers;

  /** Caches the topic name of each collection. */
  private final Map<Namespace, String> topicCache = new HashMap<>();

  /** Caches the version of the last snapshot row. Rows that were read together share it. */
  private String snapshotVersion = "";

  private long snapshotReadAt = -1;

  /**
   * @param pipelineTopic the topic for records that belong to no collection
   */
  RecordMaker(KafkaSettings config, String pipeline, String pipelineTopic) {
    this.mode = config.json();
    this.topics = config.topics();
    this.pipelineTopic = pipelineTopic;
    this.headers =
        new HeaderMaker(
            config.headers(),
            pipeline,
            config.value() == ValueForm.DOCUMENT ? config.stateTopic() : "");
  }

  /** Returns the converter for the configured value format. */
  public static RecordMaker of(KafkaSettings config, String pipeline) {
    return switch (config.value()) {
      case EVENT -> new EventRecords(config, pipeline);
      case DOCUMENT -> new DocumentRecords(config, pipeline);
    };
  }

  /**
   * Returns the records of a change, in order. A change may have none.
   *
   * @throws MalformedBsonException if the change is not valid BSON
   * @throws dev.millrace.model.MillraceException {@code Fatal} if this value format cannot
   *     represent the change
   */
  public abstract List<Outgoing> make(Change change);

  /** Creates the record of a change event. Its value, if any, must already be in {@link #json}. */
  final Outgoing.OfDocument streamed(Change.OnDocument change, Event event, boolean hasValue) {
    return document(
        change,
        event.operation().wireName(),
        RowVersion.of(event),
        event.clusterTime(),
        hasValue ? json.toByteArray() : null);
  }

  /** As {@link #streamed}, for a document that was read at the cluster time {@code at}. */
  final Outgoing.OfDocument read(
      Change.OnDocument change, String operation, long at, boolean hasValue) {
    return document(
        change, operation, versionOfRowReadAt(at), at, hasValue ? json.toByteArray() : null);
  }

  private String versionOfRowReadAt(long time) {
    if (time != snapshotReadAt) {
      snapshotReadAt = time;
      snapshotVersion = RowVersion.afterAll(time);
    }
    return snapshotVersion;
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
        canonical.length() < SHORT_KEY_LENGTH ? canonical : LoggedDeadLetters.ID.apply(change.id());
    return new Outgoing.OfDocument(
        topic(namespace),
        utf8(key),
        value,
        headers.of(operation, namespace, id, version),
        new DocumentChange(namespace, id, time, operation, false, change instanceof Change.Patch));
  }

  private String topic(Namespace namespace) {
    String topic = topicCache.get(namespace);
    if (topic == null) {
      if (topicCache.size() == MAX_CACHED_TOPICS) {
        topicCache.clear();
      }
      topic = topics.of(namespace);
      topicCache.put(namespace, topic);
    }
    return topic;
  }

  /** Returns the key prefix that separates collections in a shared topic. */
  public static String prefix(Namespace namespace) {
    return TopicNames.legal(namespace.toString()) + "/";
  }

  /**
   * Creates a record about a whole collection, a database drop or a commit point. Its value must
   * already be in {@link #json}.
   */
  final Outgoing.OfCollection collection(
      String operation, Namespace namespace, long time, CollectionChange change) {
    List<String> topicNames =
        change instanceof CollectionChange.Renamed it
            ? List.of(topics.of(it.from()), topics.of(it.to()))
            : List.of(namespace.collection().isEmpty() ? pipelineTopic : topics.of(namespace));
    return new Outgoing.OfCollection(
        topicNames.stream().distinct().toList(),
        key(operation, namespace),
        json.toByteArray(),
        headers.of(operation, namespace, "", RowVersion.afterAll(time)),
        change);
  }

  /**
   * Returns the key of a record about a whole collection, such as {@code {"$drop": "shop.users"}}.
   * It cannot equal a document's key: there, a field name that begins with a dollar sign is always
   * an Extended JSON type, such as {@code $date}.
   */
  private static byte[] key(String operation, Namespace namespace) {
    JsonBuffer key = new JsonBuffer(64);
    key.ascii("{\"$").ascii(operation).ascii("\": ").quoted(name(namespace)).ascii('}');
    return key.toByteArray();
  }

  /** Returns {@code database.collection}, or only the database, which may be empty too. */
  static String name(Namespace namespace) {
    return namespace.collection().isEmpty() ? namespace.database() : namespace.toString();
  }

  public static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
