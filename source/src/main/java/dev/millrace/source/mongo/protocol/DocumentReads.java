package dev.millrace.source.mongo.protocol;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Namespace;
import dev.millrace.source.Secondaries;
import dev.millrace.source.mongo.connection.SecondaryMembers;
import dev.millrace.source.mongo.connection.UriPreference;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import java.util.function.BiFunction;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Sends reads of the user's documents to the primary or to a secondary, as configured. All other
 * commands use the client directly, which asks the primary. Thread-safe.
 *
 * <p>Methods throw the driver's exceptions, and a transient {@code MillraceException} if no
 * matching secondary can serve a read that requires one.
 */
public sealed interface DocumentReads permits PrimaryReads, SecondaryReads, PreferredReads {
  static DocumentReads ofPrimary(MongoClient client) {
    return new PrimaryReads(client);
  }

  /** For snapshots and comparisons. */
  static DocumentReads ofSnapshots(MongoClient client, MongoSourceOptions options) {
    return of(client, options.secondaries(), options.uri(), /* allowsShards= */ true);
  }

  /**
   * For samples and checks, which are small and must not wait. An optional secondary serves them
   * only if it is current: an old sample would give a table the wrong columns.
   */
  static DocumentReads ofSamples(MongoClient client, MongoSourceOptions options) {
    Secondaries secondaries = options.secondaries();
    return secondaries.isOptional()
        ? new PreferredReads(
            client,
            new SecondaryMembers(secondaries, options.uri()),
            options.uri(),
            PreferredReads.Use.SAMPLES)
        : ofSnapshots(client, options);
  }

  /**
   * For the tap, whose cursors can miss documents on the secondary of a shard. It reads there only
   * if the setting requires a secondary.
   */
  static DocumentReads ofTap(MongoClient client, Secondaries secondaries, String uri) {
    return of(client, secondaries, uri, /* allowsShards= */ false);
  }

  private static DocumentReads of(
      MongoClient client, Secondaries secondaries, String uri, boolean allowsShards) {
    if (!secondaries.serveSnapshots()) {
      UriPreference.logOverruled(uri);
      return ofPrimary(client);
    }
    SecondaryMembers members = new SecondaryMembers(secondaries, uri);
    return secondaries.isOptional()
        ? new PreferredReads(
            client,
            members,
            uri,
            allowsShards ? PreferredReads.Use.SNAPSHOTS : PreferredReads.Use.CURSORS)
        : new SecondaryReads(client, members, false);
  }

  /** For a change stream and the documents of its events. */
  static DocumentReads ofStream(MongoClient client, MongoSourceOptions options) {
    return options.secondaries().serveStream()
        ? new SecondaryReads(
            client, new SecondaryMembers(options.secondaries(), options.uri()), true)
        : ofPrimary(client);
  }

  /** The database, for reads that need no particular state, such as samples. */
  MongoDatabase database(String name);

  /**
   * Runs a {@code find} or {@code aggregate} that has a read concern. Unless that names an exact
   * time, the reply is not older than an earlier reply, whichever member gives it.
   *
   * @param session null for an implicit one
   */
  RawReply run(String database, @Nullable ClientSession session, BsonDocument command);

  /** Closes a cursor that {@link #run} left open. */
  void close(Namespace namespace, @Nullable ClientSession session, long cursor);

  /** Reads a collection with the driver's API, and sees all that the primary had at the call. */
  <T extends @Nullable Object> T current(
      Namespace namespace, BiFunction<MongoDatabase, ClientSession, T> read);

  /**
   * Prepares a majority read whose cursor the caller runs on {@link #database}, so that it sees all
   * that the primary has committed.
   */
  BsonDocument ofPresent(Namespace namespace, BsonDocument command);

  /** Makes later calls of {@link #run} see every write up to this cluster time. */
  void notBefore(long time);

  /** Ends the running commands of sessions. */
  void kill(BsonDocument killSessions);
}
