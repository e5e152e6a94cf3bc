package dev.millrace.targets.nats.stream;

import java.util.List;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.json.JsonParseException;

/**
 * Identifies a stream and its last sequence. Each checkpoint stores this mark, so that Millrace
 * notices if the stream was replaced or has lost messages.
 *
 * @param created the creation time, in the server's format; it changes if the stream is created
 *     again. Up to nats-server 2.14.5, an edit between two restarts changes it too
 * @param firstCreated the creation time with which Millrace first saw this stream
 * @param sequence the stream's last sequence when the checkpoint was written
 * @param leftovers the sequences of batches that were stored only in part and still need repair,
 *     oldest first
 */
public record StreamMark(
    String stream,
    String created,
    String firstCreated,
    long sequence,
    List<LeftoverRange> leftovers) {
  public StreamMark(String stream, String created, long sequence) {
    this(stream, created, created, sequence, List.of());
  }

  public StreamMark at(long last) {
    return new StreamMark(stream, created, firstCreated, last, leftovers);
  }

  public StreamMark with(List<LeftoverRange> ranges) {
    return new StreamMark(stream, created, firstCreated, sequence, List.copyOf(ranges));
  }

  StreamMark knownAs(String time) {
    return new StreamMark(stream, created, time, sequence, leftovers);
  }

  public boolean isOfSameStream(StreamMark other) {
    return stream.equals(other.stream)
        && (created.equals(other.created) || firstCreated.equals(other.firstCreated));
  }

  public String toText() {
    BsonDocument mark =
        new BsonDocument("stream", new BsonString(stream))
            .append("created", new BsonString(created))
            .append("sequence", new BsonInt64(sequence));
    if (!firstCreated.equals(created)) {
      mark.append("first_created", new BsonString(firstCreated));
    }
    if (!leftovers.isEmpty()) {
      mark.append(
          "leftovers", new BsonArray(leftovers.stream().map(LeftoverRange::toBson).toList()));
    }
    return mark.toJson();
  }

  /** Parses a mark; returns empty if the text is not the mark of a JetStream sink. */
  public static Optional<StreamMark> of(String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      BsonDocument mark = BsonDocument.parse(text);
      return Optional.of(
          new StreamMark(
              mark.getString("stream").getValue(),
              mark.getString("created").getValue(),
              mark.getString("first_created", mark.getString("created")).getValue(),
              mark.getNumber("sequence").longValue(),
              mark.getArray("leftovers", new BsonArray()).stream()
                  .map(it -> LeftoverRange.of(it.asArray()))
                  .toList()));
    } catch (JsonParseException | BsonInvalidOperationException e) {
      return Optional.empty();
    }
  }
}
