package dev.millrace.targets.kafka.write;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.records.DeadLetterRecords;
import dev.millrace.targets.kafka.records.Outgoing;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.topics.OpenTopics;
import dev.millrace.targets.kafka.topics.RecordSizes;
import dev.millrace.targets.kafka.topics.StateTopic;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import dev.millrace.targets.kafka.topics.TopicFacts;
import dev.millrace.targets.kafka.topics.TopicSettings;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Turns the records that are too large for their topic into dead letters. */
final class LargeRecords {
  private final KafkaSettings config;
  private final TopicAdmin admin;

  LargeRecords(KafkaSettings config, TopicAdmin admin) {
    this.config = config;
    this.admin = admin;
  }

  /**
   * Replaces the rejected record by a dead letter. Each rejection aborts a transaction, so this
   * also replaces the records that Kafka would reject next: those over the topic's limit, and those
   * at least as large as the rejected one. Sizes are compared both compressed and uncompressed,
   * because a topic may store either form.
   *
   * @param topic the topic's name in Kafka
   */
  void replace(List<Outgoing> records, Outgoing.OfDocument rejected, String topic)
      throws ExecutionException, InterruptedException {
    long limit = limit(topic);
    int rejectedBytes = batchBytes(rejected);
    records.replaceAll(record -> {
      if (record instanceof Outgoing.OfDocument it && it.topic().equals(rejected.topic())) {
        boolean isNoSmaller = it.bytes() >= rejected.bytes();
        if (isNoSmaller || it.bytes() > limit) {
          int bytes = batchBytes(it);
          if (bytes > limit || (isNoSmaller && bytes >= rejectedBytes)) {
            return deadLetter(it, topic);
          }
        }
      }
      return record;
    });
  }

  /**
   * Turns retried documents back into dead letters if they still exceed their topic's limit.
   * Sending them would abort the transaction.
   */
  void replaceRetries(List<Outgoing> records, OpenTopics topics)
      throws ExecutionException, InterruptedException {
    Map<String, Long> limits = new HashMap<>();
    for (int i = 0; i < records.size(); i++) {
      if (records.get(i) instanceof Outgoing.OfDocument it && it.document().isRetry()) {
        String topic = Objects.requireNonNull(topics.all().get(it.topic())).name();
        if (!limits.containsKey(topic)) {
          limits.put(topic, limit(topic));
        }
        if (batchBytes(it) > limits.get(topic)) {
          records.set(i, deadLetter(it, topic));
        }
      }
    }
  }

  /**
   * Returns the topic's size limit in bytes. Returns {@code Long.MAX_VALUE} if it is unknown, or if
   * a configured compression level makes {@link #batchBytes} inexact.
   */
  private long limit(String topic) throws ExecutionException, InterruptedException {
    return config
            .properties()
            .containsKey("compression." + Clients.compression(config).type() + ".level")
        ? Long.MAX_VALUE
        : admin
            .find(topic)
            .flatMap(TopicFacts::settings)
            .map(TopicSettings::maxMessageBytes)
            .orElse(Long.MAX_VALUE);
  }

  /** Returns the compressed size of the record if it is sent alone. The broker limits this size. */
  private int batchBytes(Outgoing.OfDocument record) {
    return MemoryRecords.withRecords(
            org.apache.kafka.common.compress.Compression.of(Clients.compression(config).type())
                .build(),
            new SimpleRecord(
                0, record.key(), record.value(), record.headers().toArray(Header[]::new)))
        .sizeInBytes();
  }

  private Outgoing deadLetter(Outgoing.OfDocument record, String topic) {
    int bytes = record.key().length + (record.value() == null ? 0 : record.value().length);
    String reason =
        "needs a record of %,d bytes (%s), which is more than topic %s accepts"
            .formatted(
                bytes,
                Clients.compression(config) == Compression.NONE
                    ? "not compressed: `compression: zstd` makes it smaller"
                    : "before compression with " + Clients.compression(config).type(),
                topic);
    if (config.misfits() == MisfitPolicy.STOP && !record.document().isRetry()) {
      throw Failure.fatal(
          "MR-KAFKA-TOO-LARGE",
          "document %s of %s %s. %s"
              .formatted(
                  record.document().id(), record.document().namespace(), reason, advice(topic)));
    }
    return new Outgoing.Rejected(
        DeadLetterRecords.letter(
            record.document(), canonical(record), "MR-KAFKA-TOO-LARGE", reason),
        record.document().isRetry());
  }

  private String canonical(Outgoing.OfDocument record) {
    String key = new String(record.key(), StandardCharsets.UTF_8);
    return config.topics().isShared()
        ? key.substring(RecordMaker.prefix(record.document().namespace()).length())
        : key;
  }

  /**
   * Returns the error for an oversized record that cannot become a dead letter, such as the
   * pipeline's state.
   */
  MillraceException failure(String topic, StateTopic.PendingRecord state) {
    return topic.equals(config.stateTopic())
        ? Failure.fatal(
            "MR-KAFKA-STATE-TOO-LARGE",
            "the state of the pipeline needs a record of %,d bytes before compression, which is more than topic %s accepts. Raise its `max.message.bytes`, or give the pipeline fewer collections"
                .formatted(state.record().value().length, topic))
        : Failure.transientFailure(
            "MR-KAFKA-REFUSED",
            "topic %s rejects a record without a document as too large. %s"
                .formatted(topic, advice(topic)),
            null);
  }

  private String advice(String topic) {
    return "Raise the topic's `max.message.bytes`: `%s`"
        .formatted(config.alterCommand(topic, "max.message.bytes=" + RecordSizes.LARGEST));
  }
}
