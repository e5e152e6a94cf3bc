package dev.millrace.source.mongo.protocol;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoClients;
import java.util.function.BiFunction;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Reads documents from the primary. Unlike a secondary it cannot lag, so no read has to wait for it
 * to catch up.
 */
record PrimaryReads(MongoClient client) implements DocumentReads {
  @Override
  public MongoDatabase database(String name) {
    return client.getDatabase(name);
  }

  @Override
  public RawReply run(String database, @Nullable ClientSession session, BsonDocument command) {
    return session == null
        ? RawReply.run(database(database), command)
        : RawReply.run(database(database), session, command);
  }

  @Override
  public void close(Namespace namespace, @Nullable ClientSession session, long cursor) {
    run(namespace.database(), session, ReadCommands.killCursor(namespace, cursor));
  }

  @Override
  public <T extends @Nullable Object> T current(
      Namespace namespace, BiFunction<MongoDatabase, ClientSession, T> read) {
    try (ClientSession session = client.startSession(MongoClients.PLAIN_SESSION)) {
      return read.apply(database(namespace.database()), session);
    }
  }

  @Override
  public BsonDocument ofPresent(Namespace namespace, BsonDocument command) {
    return command;
  }

  @Override
  public void notBefore(long time) {}

  @Override
  public void kill(BsonDocument killSessions) {
    client.getDatabase("admin").runCommand(killSessions);
  }
}
