package dev.millrace.targets.kafka.topics;

import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.Bookmark;
import dev.millrace.sink.internal.Suspensions.Suspension;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonTimestamp;

/**
 * Lists the topics that the pipeline has written to. It is stored with the resume position, so that
 * Millrace detects at startup which topics were changed or deleted meanwhile.
 *
 * @param topics the topics by <em>configured name</em>: the name that the settings give a
 *     collection's topic. The topic has another name in Kafka only if the configured name collided
 *     with that of another topic
 * @param suspended the collections whose changes are skipped because their topic is unusable
 * @param withDeadLetters the collections that may have rejected documents in the dead letter topic
 */
public record TopicCatalog(
    Map<String, Topic> topics,
    Map<Namespace, Suspension> suspended,
    Set<Namespace> withDeadLetters) {
  public static final TopicCatalog EMPTY = new TopicCatalog(Map.of(), Map.of(), Set.of());

  public TopicCatalog {
    topics = Map.copyOf(topics);
    suspended = Map.copyOf(suspended);
    withDeadLetters = Set.copyOf(withDeadLetters);
  }

  /**
   * A topic's properties when Millrace last recorded them.
   *
   * @param name the topic's name in Kafka
   * @param partitions the number of partitions that Millrace writes to; the topic may have more
   * @param removed how many offsets Kafka had deleted from the start of the partitions, summed over
   *     the partitions
   */
  public record Topic(
      String name, String id, int partitions, long removed, AdoptedRecords adopted) {
    public Topic(String name, String id, int partitions, long removed) {
      this(name, id, partitions, removed, AdoptedRecords.NONE);
    }

    public static Topic of(TopicFacts facts) {
      return new Topic(facts.name(), facts.id(), facts.partitions(), facts.removed());
    }

    Topic with(AdoptedRecords next) {
      return new Topic(name, id, partitions, removed, next);
    }

    /** Returns the partition that Kafka's default producer would choose for this key. */
    public int partition(byte[] key) {
      return Utils.toPositive(Utils.murmur2(key)) % partitions;
    }
  }

  /** The topic with this configured name, which must be in the catalog. */
  public Topic topic(String configuredName) {
    return Objects.requireNonNull(topics.get(configuredName), configuredName);
  }

  /**
   * Returns this catalog with only the topics that are new or changed since the earlier catalog.
   */
  TopicCatalog since(TopicCatalog earlier) {
    Map<String, Topic> added = new HashMap<>(topics);
    earlier.topics.forEach(added::remove);
    return new TopicCatalog(added, suspended, withDeadLetters);
  }

  /** Returns this catalog with the topics of the earlier one added, which undoes {@link #since}. */
  TopicCatalog addedTo(TopicCatalog earlier) {
    Map<String, Topic> all = new HashMap<>(earlier.topics);
    all.putAll(topics);
    return new TopicCatalog(all, suspended, withDeadLetters);
  }

  BsonDocument toDocument() {
    BsonDocument allTopics = new BsonDocument();
    topics.forEach((configuredName, it) -> {
      BsonDocument topic =
          new BsonDocument("id", new BsonString(it.id()))
              .append("partitions", new BsonInt32(it.partitions()));
      if (!it.name().equals(configuredName)) {
        topic.append("name", new BsonString(it.name()));
      }
      if (it.removed() > 0) {
        topic.append("removed", new BsonInt64(it.removed()));
      }
      it.adopted().appendTo(topic);
      allTopics.append(configuredName, topic);
    });
    BsonDocument allSuspended = new BsonDocument();
    suspended.forEach((name, it) ->
        allSuspended.append(
            name.toString(),
            new BsonDocument("reason", new BsonString(it.reason().encoded()))
                .append("until", new BsonTimestamp(it.time()))
                .append("bookmark", new BsonString(it.bookmark()))));
    return new BsonDocument("topics", allTopics)
        .append("suspended", allSuspended)
        .append(
            "withDeadLetters",
            new BsonArray(
                withDeadLetters.stream().map(it -> new BsonString(it.toString())).toList()));
  }

  static TopicCatalog of(BsonDocument document) {
    Map<String, Topic> topics = new HashMap<>();
    document
        .getDocument("topics")
        .forEach((configuredName, it) ->
            topics.put(configuredName, readTopic(configuredName, it.asDocument())));
    Map<Namespace, Suspension> suspended = new HashMap<>();
    document
        .getDocument("suspended")
        .forEach(
            (name, it) -> suspended.put(Namespace.parse(name), readSuspension(it.asDocument())));
    return new TopicCatalog(
        topics,
        suspended,
        document.getArray("withDeadLetters").stream()
            .map(it -> Namespace.parse(it.asString().getValue()))
            .collect(Collectors.toSet()));
  }

  private static Topic readTopic(String configuredName, BsonDocument topic) {
    return new Topic(
        topic.getString("name", new BsonString(configuredName)).getValue(),
        topic.getString("id").getValue(),
        topic.getNumber("partitions").intValue(),
        topic.getNumber("removed", new BsonInt64(0)).longValue(),
        AdoptedRecords.in(topic));
  }

  /**
   * Reads a stored suspension. Despite its name, the field {@code until} has the cluster time of
   * the first batch that skipped a change of the collection. The field {@code bookmark} has the
   * position, if any, from which the collection can catch up without a new snapshot.
   */
  private static Suspension readSuspension(BsonDocument it) {
    return new Suspension(
        Reason.decode(it.getString("reason").getValue()),
        it.getTimestamp("until").getValue(),
        it.getString("bookmark", new BsonString(Bookmark.NONE)).getValue());
  }
}
