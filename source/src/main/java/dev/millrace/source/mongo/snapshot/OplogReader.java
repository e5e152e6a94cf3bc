package dev.millrace.source.mongo.snapshot;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.ClusterTime;
import dev.millrace.source.OplogState;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.DocumentReads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNumber;
import org.jspecify.annotations.Nullable;

/** Reads as much about the oplog as the user's privileges allow. Thread-safe. */
final class OplogReader {
  /** The pause after a denied request, because MongoDB logs each one. */
  private static final long REFUSED_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final List<BsonDocument> SIZES =
      List.of(
          BsonDocument.parse("{$collStats: {storageStats: {}}}"),
          BsonDocument.parse(
              "{$project: {size: '$storageStats.size', maxSize: '$storageStats.maxSize'}}"));

  /** The {@code serverStatus} command, without its largest sections. */
  private static final BsonDocument STATUS =
      BsonDocument.parse("{serverStatus: 1, wiredTiger: 0, metrics: 0, tcmalloc: 0, locks: 0}");

  private final DocumentReads reads;
  private final Supplier<Duration> timeout;

  /** When MongoDB last refused a request, by its name. */
  private final Map<String, Long> refusedAt = new ConcurrentHashMap<>();

  private record Entry(String member, long time) {}

  OplogReader(DocumentReads reads, Supplier<Duration> timeout) {
    this.reads = reads;
    this.timeout = timeout;
  }

  Optional<Long> oldest(ClientSession session) {
    return first(session, 1).map(Entry::time);
  }

  Optional<OplogState> state(ClientSession session) {
    Entry oldest = first(session, 1).orElse(null);
    Entry newest = oldest == null ? null : first(session, -1).orElse(null);
    if (oldest == null || newest == null) {
      return Optional.empty();
    }
    BsonDocument sizes =
        ifAllowed(
                "$collStats of the oplog",
                "it cannot warn early that the oplog will be too short",
                () ->
                    oplog()
                        .aggregate(session, SIZES)
                        .maxTime(timeout.get().toMillis(), TimeUnit.MILLISECONDS)
                        .first())
            .orElseGet(BsonDocument::new);
    return Optional.of(
        new OplogState(
            oldest.member(),
            ClusterTime.seconds(oldest.time()),
            ClusterTime.seconds(newest.time()),
            number(sizes, "size").longValue(),
            number(sizes, "maxSize").longValue(),
            retentionSeconds(session)));
  }

  private long retentionSeconds(ClientSession session) {
    MongoDatabase admin = reads.database("admin");
    return ifAllowed(
            "serverStatus",
            "its warnings ignore the minimum retention of the oplog",
            () -> admin.runCommand(session, STATUS, admin.getReadPreference(), BsonDocument.class))
        .map(status -> status.getDocument("oplogTruncation", new BsonDocument()))
        .map(it -> Math.round(number(it, "oplogMinRetentionHours").doubleValue() * 3_600))
        .orElse(0L);
  }

  private Optional<Entry> first(ClientSession session, int direction) {
    return ifAllowed(
        "reads of local.oplog.rs",
        "it cannot warn before the oplog loses the resume position",
        () -> {
          try (MongoCursor<BsonDocument> entries =
              oplog()
                  .find(session)
                  .sort(new BsonDocument("$natural", new BsonInt32(direction)))
                  .projection(new BsonDocument("ts", new BsonInt32(1)))
                  .limit(1)
                  .maxTime(timeout.get().toMillis(), TimeUnit.MILLISECONDS)
                  .cursor()) {
            String member = entries.getServerAddress().toString();
            return entries.hasNext()
                ? new Entry(member, entries.next().getTimestamp("ts").getValue())
                : null;
          }
        });
  }

  private MongoCollection<BsonDocument> oplog() {
    return reads.database("local").getCollection("oplog.rs", BsonDocument.class);
  }

  private <T> Optional<T> ifAllowed(String name, String cost, Supplier<@Nullable T> request) {
    Long refused = refusedAt.get(name);
    if (refused != null && System.nanoTime() - refused < REFUSED_NANOS) {
      return Optional.empty();
    }
    Optional<Optional<T>> answer =
        MongoRefusals.preferred(name, cost, () -> Optional.ofNullable(request.get()));
    if (answer.isEmpty()) {
      refusedAt.put(name, System.nanoTime());
    }
    return answer.orElseGet(Optional::empty);
  }

  private static BsonNumber number(BsonDocument document, String field) {
    return document.getNumber(field, new BsonInt32(0));
  }
}
