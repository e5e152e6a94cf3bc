package dev.millrace.targets.kafka;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.internal.advice.Shell;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Term;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.targets.kafka.records.Outgoing;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.topics.StateTopic;
import dev.millrace.targets.kafka.topics.TopicCatalog;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;

/** The records of a removed pipeline in its state topic. Closing them closes the store. */
record KafkaRecords(KafkaTarget config, String pipeline, KafkaCheckpointStore store)
    implements TargetRecords {
  @Override
  public String name() {
    return config.where();
  }

  @Override
  public Optional<Stored> read() {
    return store.read();
  }

  /** A topic has no owner, so nothing here shows whether other programs write to it too. */
  @Override
  public List<Table> tables(Set<String> keys) {
    Set<String> existing = store.topicNames();
    return store.state().catalog().topics().values().stream()
        .map(TopicCatalog.Topic::name)
        .filter(existing::contains)
        .distinct()
        .sorted()
        .map(it ->
            new Table(
                "",
                "topic " + it,
                List.of(
                    "kafka-topics.sh --bootstrap-server %s --delete --topic %s"
                        .formatted(
                            Shell.word(config.servers().getFirst()), Shell.word(literal(it)))),
                "A topic can also have the records of other writers."))
        .toList();
  }

  /**
   * The tool reads a topic's name as a regular expression, in which a dot matches any character.
   */
  private static String literal(String topic) {
    return topic.replace(".", "\\.");
  }

  @Override
  public boolean hasCommitEvent(Checkpoint stored) {
    // All commit events have the same key.
    byte[] key = recordOf(new Change.Committed(new CommitPoint(0, false, "", List.of()))).key();
    return store
        .lastValue(new String(key, StandardCharsets.UTF_8))
        .map(it -> BsonDocument.parse(new String(it, StandardCharsets.UTF_8)))
        .filter(it -> BsonBoolean.TRUE.equals(it.get("consistent")))
        .isPresent();
  }

  @Override
  public void withdrawCommitEvent(Term term, Checkpoint stored, Change.Committed withdrawal) {
    Outgoing.OfCollection event = recordOf(withdrawal);
    store.write(
        "withdrawing the commit point in",
        new ProducerRecord<>(config.stateTopic(), 0, event.key(), event.value(), event.headers()));
  }

  private Outgoing.OfCollection recordOf(Change.Committed event) {
    return (Outgoing.OfCollection) RecordMaker.of(config, pipeline).make(event).getFirst();
  }

  @Override
  public List<String> notes() {
    return List.of(
        "the state topic %s. Its older records, and those of topic %s, stay until Kafka compacts them"
            .formatted(config.stateTopic(), config.deadLetterTopic()));
  }

  @Override
  public void fence(Term term) {
    store.replaceState(term, it -> it);
  }

  @Override
  public void delete(Term term, Deletion deletion) {
    if (deletion.includesPosition()) {
      store.replaceState(term, it -> StateTopic.State.NONE.in(term, it.holder()));
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
