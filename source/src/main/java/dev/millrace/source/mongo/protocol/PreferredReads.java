package dev.millrace.source.mongo.protocol;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.SecondaryMembers;
import dev.millrace.source.mongo.connection.UriPreference;
import dev.millrace.source.mongo.connection.UsableSecondary;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Reads documents from a secondary while one is usable, and otherwise from the primary. The first
 * read makes the choice. An instance never returns from the primary to a secondary, whose replies
 * could be older than those that it has already returned.
 */
final class PreferredReads implements DocumentReads {
  /** Static, because each start of a pipeline creates many readers. */
  private static final WarnOnce WARNINGS = new WarnOnce(PreferredReads.class);

  private final String uri;
  private final UsableSecondary usable;
  private final DocumentReads primary;
  private final SecondaryReads secondary;
  private final Use use;

  /** Null before the first read. */
  private volatile @Nullable DocumentReads chosen;

  enum Use {
    SNAPSHOTS,
    /** Leaves out the secondaries of shards: see {@link UsableSecondary}. */
    CURSORS,
    /** Leaves out a secondary that is behind. */
    SAMPLES
  }

  PreferredReads(MongoClient client, SecondaryMembers members, String uri, Use use) {
    this.use = use;
    this.uri = uri;
    this.usable = new UsableSecondary(client, members, use != Use.CURSORS);
    this.primary = new PrimaryReads(client);
    this.secondary = new SecondaryReads(client, members, false);
  }

  private synchronized DocumentReads choose(String database) {
    DocumentReads known = chosen;
    if (known == null) {
      known =
          usable
              .obstacle(database)
              .map(this::fallBack)
              .orElseGet(
                  () -> use != Use.SAMPLES || secondary.isCurrent(database) ? secondary : primary);
      chosen = known;
    }
    return known;
  }

  private DocumentReads fallBack(String reason) {
    UriPreference.unused(uri, reason).ifPresent(WARNINGS::warn);
    chosen = primary;
    return primary;
  }

  private <T extends @Nullable Object> T send(String database, Function<DocumentReads, T> read) {
    try {
      return read.apply(choose(database));
    } catch (MillraceException e) {
      if (!SecondaryMembers.isNoneMatching(e)) {
        throw e;
      }
      return read.apply(fallBack(usable.noneMatches()));
    }
  }

  @Override
  public MongoDatabase database(String name) {
    return send(name, reads -> reads.database(name));
  }

  @Override
  public RawReply run(String database, @Nullable ClientSession session, BsonDocument command) {
    return send(database, reads -> reads.run(database, session, command));
  }

  @Override
  public void close(Namespace namespace, @Nullable ClientSession session, long cursor) {
    this.<@Nullable Void>send(
        namespace.database(),
        reads -> {
          reads.close(namespace, session, cursor);
          return null;
        });
  }

  @Override
  public <T extends @Nullable Object> T current(
      Namespace namespace, BiFunction<MongoDatabase, ClientSession, T> read) {
    return send(namespace.database(), reads -> reads.current(namespace, read));
  }

  @Override
  public BsonDocument ofPresent(Namespace namespace, BsonDocument command) {
    return send(namespace.database(), reads -> reads.ofPresent(namespace, command));
  }

  @Override
  public void notBefore(long time) {
    secondary.notBefore(time);
  }

  @Override
  public void kill(BsonDocument killSessions) {
    DocumentReads known = chosen;
    if (known != null) {
      known.kill(killSessions);
    }
  }
}
