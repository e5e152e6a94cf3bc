package dev.millrace.targets.kafka.topics;

import dev.millrace.model.Namespace;
import dev.millrace.targets.kafka.client.OffsetRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt64;

/**
 * The records of a topic that belong to a pipeline although it has not signed them.
 *
 * @param unsigned whether the pipeline may have written to the topic with Millrace 1.0 or older
 * @param seized for each collection, the end offsets of the partitions at the last {@code
 *     --overwrite}
 */
public record AdoptedRecords(boolean unsigned, Map<Namespace, List<Long>> seized) {
  static final AdoptedRecords NONE = new AdoptedRecords(false, Map.of());
  static final AdoptedRecords UNSIGNED = new AdoptedRecords(true, Map.of());

  public AdoptedRecords {
    seized = Map.copyOf(seized);
  }

  boolean hasSeized(Namespace collection, int partition, long offset) {
    List<Long> ends = seized.getOrDefault(collection, List.of());
    return partition < ends.size() && offset < ends.get(partition);
  }

  AdoptedRecords seizing(Namespace collection, List<OffsetRange> partitions) {
    Map<Namespace, List<Long>> next = new HashMap<>(seized);
    next.put(collection, partitions.stream().map(OffsetRange::end).toList());
    return new AdoptedRecords(unsigned, next);
  }

  void appendTo(BsonDocument topic) {
    if (!unsigned) {
      topic.append("signed", BsonBoolean.TRUE);
    }
    if (!seized.isEmpty()) {
      BsonDocument all = new BsonDocument();
      seized.forEach((name, ends) ->
          all.append(name.toString(), new BsonArray(ends.stream().map(BsonInt64::new).toList())));
      topic.append("seized", all);
    }
  }

  static AdoptedRecords in(BsonDocument topic) {
    Map<Namespace, List<Long>> seized = new HashMap<>();
    topic
        .getDocument("seized", new BsonDocument())
        .forEach((name, ends) ->
            seized.put(
                Namespace.parse(name),
                ends.asArray().stream().map(it -> it.asNumber().longValue()).toList()));
    return new AdoptedRecords(!topic.containsKey("signed"), seized);
  }
}
