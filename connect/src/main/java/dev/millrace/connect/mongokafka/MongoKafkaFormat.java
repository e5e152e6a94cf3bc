package dev.millrace.connect.mongokafka;

import dev.millrace.connect.changeover.Fields;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.connect.record.RecordFormat;
import dev.millrace.json.BsonBytes;
import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.DataException;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Writes the records of MongoDB's own source connector: change events, or only their documents.
 *
 * @param events turns changes into the events that records are made of
 * @param keys converts the event, document key or resume token to the record's key
 * @param eventAsKey whether the key is made from the whole event
 * @param documentKey whether the key is made from the document key instead of the resume token.
 *     Ignored with {@code eventAsKey}, and for events without a document key
 */
record MongoKafkaFormat(
    TopicNames topics,
    MongoKafkaEvents events,
    Output keys,
    boolean eventAsKey,
    boolean documentKey,
    Output values,
    Contents contents)
    implements RecordFormat {
  private static final String ID = "_id";
  private static final String KEY = "documentKey";
  private static final String DOCUMENT = "fullDocument";

  /** The content of a record's value. */
  enum Contents {
    EVENTS,
    /** Changes without a document have no record. */
    DOCUMENTS,
    /** Events without a {@code fullDocument} field become tombstones. */
    DOCUMENTS_AND_TOMBSTONES
  }

  /**
   * Consumers of events need an insert for each document: MongoDB's sink creates none from an
   * update, even if that has the whole document.
   */
  @Override
  public boolean needsOrderedSnapshots() {
    return contents == Contents.EVENTS;
  }

  /** MongoDB's connector lets changes wait only at its first start. */
  @Override
  public boolean awaitsLaterSnapshots() {
    return false;
  }

  @Override
  public String topic(Namespace collection) {
    return topics.of(collection);
  }

  @Override
  public void write(Change change, Consumer<OutgoingRecord> records) {
    try {
      writeAll(change, records);
    } catch (DataException | ArithmeticException e) {
      throw Failure.fatal(
          "MR-SINK-SCHEMA",
          "a record of %s does not fit its schema: %s"
              .formatted(change.namespace(), e.getMessage()),
          e);
    }
  }

  /**
   * @throws ArithmeticException for decimals that {@code BigDecimal} cannot hold, such as NaN
   */
  private void writeAll(Change change, Consumer<OutgoingRecord> records) {
    RawValue event = events.of(change);
    if (event == null) {
      return;
    }
    Map<String, RawValue> fields = Fields.of(event);
    RawValue document = fields.get(DOCUMENT);
    SchemaAndValue value;
    if (contents == Contents.EVENTS) {
      value = values.of(event);
    } else if (document != null && document.type() == BsonBytes.DOCUMENT) {
      value = values.of(document);
    } else if (contents == Contents.DOCUMENTS_AND_TOMBSTONES && document == null) {
      value = SchemaAndValue.NULL;
    } else {
      return;
    }
    SchemaAndValue key = keys.of(eventAsKey ? event : keyOf(fields));
    records.accept(
        new OutgoingRecord(
            topics.of(change.namespace()),
            key.schema(),
            key.value(),
            value.schema(),
            value.value(),
            null));
  }

  private RawValue keyOf(Map<String, RawValue> fields) {
    RawValue key = documentKey ? fields.get(KEY) : null;
    if (key != null) {
      return key;
    }
    BsonValue token = Objects.requireNonNull(fields.get(ID)).toValue();
    return RawValue.of(new BsonDocument(ID, token));
  }
}
