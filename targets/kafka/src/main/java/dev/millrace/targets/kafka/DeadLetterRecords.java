package dev.millrace.targets.kafka;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.model.Format;
import dev.millrace.model.Namespace;
import dev.millrace.table.DocumentKey;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.json.JsonParseException;

/**
 * Dead letters as records of a compacted topic. The key names the document; a tombstone ends a
 * letter. None has the document itself, which may be too large for any record.
 */
final class DeadLetterRecords {
  /** Characters of an {@code _id} that a record has room for. */
  private static final int MOST_KEY = 100_000;

  private static final BsonString NOTHING = new BsonString("");

  /** By collection, then by id. */
  static final Comparator<DeadLetterId> ORDER =
      Comparator.comparing(DeadLetterId::namespace).thenComparing(DeadLetterId::id);

  private DeadLetterRecords() {}

  /**
   * Makes a letter.
   *
   * @param canonical the whole {@code _id} as text, which is left out if it is large itself
   */
  static DeadLetter letter(
      Outgoing.DocumentChange document, String canonical, String code, String reason) {
    return new DeadLetter(
        document.namespace(),
        document.id(),
        canonical.length() > MOST_KEY ? Optional.empty() : DocumentKey.of(canonical, null),
        document.time(),
        "",
        document.operation(),
        code,
        reason,
        null);
  }

  static ProducerRecord<byte[], byte[]> record(
      String topic, DeadLetterId address, Optional<DeadLetter> letter) {
    byte[] key = RecordMaker.utf8(address.toText());
    return new ProducerRecord<>(topic, 0, key, letter.map(DeadLetterRecords::value).orElse(null));
  }

  private static byte[] value(DeadLetter letter) {
    Namespace namespace = letter.namespace();
    BsonDocument value =
        new BsonDocument("operationType", new BsonString("dead"))
            .append("clusterTime", new BsonTimestamp(letter.time()))
            .append(
                "ns",
                new BsonDocument("db", new BsonString(namespace.database()))
                    .append("coll", new BsonString(namespace.collection())));
    letter.key().ifPresent(key -> value.append("documentKey", new BsonDocument("_id", key)));
    value
        .append("id", new BsonString(letter.id()))
        .append("change", new BsonString(letter.change()))
        .append("code", new BsonString(letter.code()))
        .append("reason", new BsonString(letter.reason()));
    return RecordMaker.utf8(value.toJson());
  }

  /** Those that are there, by their addresses' order. */
  static Map<DeadLetterId, DeadLetter> read(TopicReader reader, String topic)
      throws ExecutionException, InterruptedException {
    Map<DeadLetterId, DeadLetter> letters = new TreeMap<>(ORDER);
    reader.read(
        reader.all(topic),
        record ->
            Optional.ofNullable(record.key())
                .flatMap(key -> DeadLetterId.parse(new String(key, StandardCharsets.UTF_8)))
                .ifPresent(address -> {
                  Optional<DeadLetter> letter = parse(record);
                  letter.ifPresentOrElse(
                      it -> letters.put(address, it), () -> letters.remove(address));
                }));
    return letters;
  }

  /** Where it lies in the topic. */
  static long offset(DeadLetter letter) {
    return Long.parseLong(letter.version());
  }

  private static Optional<DeadLetter> parse(ConsumerRecord<byte[], byte[]> record) {
    if (record.value() == null) {
      return Optional.empty();
    }
    try {
      BsonDocument value = BsonDocument.parse(new String(record.value(), StandardCharsets.UTF_8));
      Format.demand("a dead letter in Kafka", Format.of(value), Format.FIRST);
      BsonDocument ns = value.getDocument("ns");
      String id = value.getString("id").getValue();
      BsonDocument key = value.getDocument("documentKey", new BsonDocument());
      return Optional.of(
          new DeadLetter(
              new Namespace(ns.getString("db").getValue(), ns.getString("coll").getValue()),
              id,
              DocumentKey.of(id, key.toJson()),
              value.getTimestamp("clusterTime").getValue(),
              Long.toString(record.offset()),
              value.getString("change", NOTHING).getValue(),
              value.getString("code").getValue(),
              value.getString("reason").getValue(),
              null));
    } catch (JsonParseException | BsonInvalidOperationException e) {
      // Somebody else's.
      return Optional.empty();
    }
  }
}
