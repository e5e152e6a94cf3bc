package dev.millrace.bench.connectors;

import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * A connector with the settings that its own documentation advises for large volumes. All of them
 * deliver the whole document of an update.
 */
public enum Connector {
  MILLRACE_TASKS("millrace-4-tasks", "exactly once"),
  MILLRACE("millrace", "exactly once"),
  MONGO_KAFKA("mongo-kafka", "at least once"),
  DEBEZIUM("debezium", "exactly once");

  /** Those that Millrace is compared with. */
  public static final List<Connector> OTHERS = List.of(MONGO_KAFKA, DEBEZIUM);

  public static final String MONGO_KAFKA_CLASS = "com.mongodb.kafka.connect.MongoSourceConnector";

  private final String title;
  private final String delivery;

  Connector(String title, String delivery) {
    this.title = title;
    this.delivery = delivery;
  }

  public String title() {
    return title;
  }

  /** What it guarantees in a worker with exactly-once support. */
  public String delivery() {
    return delivery;
  }

  /**
   * Returns the connector's configuration.
   *
   * @param prefix of its topics: PREFIX.DATABASE.COLLECTION
   */
  public BsonDocument config(String prefix, String uri, String database) {
    return switch (this) {
      case MILLRACE_TASKS -> millrace(prefix, uri, database, 4);
      case MILLRACE -> millrace(prefix, uri, database, 1);
      case MONGO_KAFKA ->
          settings(
              """
              connector.class=%s
              connection.uri=%s
              database=%s
              topic.prefix=%s
              startup.mode=copy_existing
              change.stream.full.document=updateLookup
              poll.max.batch.size=10000
              poll.await.time.ms=500
              batch.size=10000
              """
                  .formatted(MONGO_KAFKA_CLASS, uri, database, prefix));
      case DEBEZIUM ->
          settings(
              """
              connector.class=io.debezium.connector.mongodb.MongoDbConnector
              mongodb.connection.string=%s
              database.include.list=%s
              topic.prefix=%s
              snapshot.max.threads=4
              max.batch.size=10000
              max.queue.size=40000
              key.converter=org.apache.kafka.connect.json.JsonConverter
              key.converter.schemas.enable=false
              value.converter=org.apache.kafka.connect.json.JsonConverter
              value.converter.schemas.enable=false
              """
                  .formatted(uri, database, prefix));
    };
  }

  private static BsonDocument millrace(String prefix, String uri, String database, int tasks) {
    return settings(
        """
        connector.class=dev.millrace.connect.MillraceSourceConnector
        uri=%s
        collections=%s.*
        topic=%s.{database}.{collection}
        tasks.max=%d
        value.converter=org.apache.kafka.connect.converters.ByteArrayConverter
        """
            .formatted(uri, database, prefix, tasks));
  }

  private static BsonDocument settings(String lines) {
    BsonDocument settings =
        new BsonDocument("topic.creation.default.partitions", new BsonString("1"))
            .append("topic.creation.default.replication.factor", new BsonString("1"));
    lines
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> settings.append(pair[0], new BsonString(pair[1])));
    return settings;
  }
}
