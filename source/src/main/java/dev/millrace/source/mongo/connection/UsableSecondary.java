package dev.millrace.source.mongo.connection;

import com.mongodb.MongoCommandException;
import com.mongodb.ReadConcernLevel;
import com.mongodb.client.MongoClient;
import dev.millrace.model.MillraceException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.bson.RawBsonDocument;

/** Asks a deployment whether reads that only prefer a secondary can use one. Thread-safe. */
public final class UsableSecondary {
  private static final long SHARDS_ANSWER_NANOS = TimeUnit.MINUTES.toNanos(5);

  /**
   * When a sharded cluster was last found to lack a secondary, by its addresses and the read
   * preference. mongos needs 15 s for that answer, and one start opens many clients.
   */
  private static final Map<List<Object>, Long> LACKING_SINCE = new ConcurrentHashMap<>();

  private final MongoClient client;
  private final SecondaryMembers members;
  private final boolean allowsShards;

  /**
   * @param allowsShards false for reads with cursors. On the secondary of a shard, those can miss
   *     the documents that the balancer moves.
   */
  public UsableSecondary(MongoClient client, SecondaryMembers members, boolean allowsShards) {
    this.client = client;
    this.members = members;
    this.allowsShards = allowsShards;
  }

  /**
   * Returns why no secondary is usable; empty if one is. Throws the driver's exceptions.
   *
   * @param database one whose change stream the user may open
   */
  public Optional<String> obstacle(String database) {
    ServerFacts facts = ServerFacts.ofAnyVersion(client);
    if (SecondaryMembers.isOneServer(client.getClusterDescription())) {
      return Optional.of("the URI connects to one server only");
    }
    // Reads from a secondary need the read concern majority, which older servers can lack.
    if (facts.presentReadLevel() != ReadConcernLevel.MAJORITY
        || ServerFacts.otherProduct(client).isPresent()) {
      return Optional.of("Millrace follows that option only with MongoDB 5.0 or newer");
    }
    if (facts.isSharded() && !allowsShards) {
      return Optional.of(
          "on the secondaries of a sharded cluster, the tap can miss documents. To read from them, stop the balancer and set `secondary_reads`");
    }
    boolean isUsable = facts.isSharded() ? isOnEachShard(database) : members.isAnyPresent(client);
    return isUsable ? Optional.empty() : Optional.of(noneMatches());
  }

  /** The reason if the deployment has no matching member. */
  public String noneMatches() {
    return "no %s is available that is at most %d s behind its primary. Check the members with rs.status() and their tags with rs.conf()"
        .formatted(members.describe(), SecondaryMembers.MAX_SECONDS_BEHIND);
  }

  private boolean isOnEachShard(String database) {
    List<Object> key =
        List.of(
            client.getClusterDescription().getClusterSettings().getHosts(),
            String.valueOf(client.getClusterDescription().getClusterSettings().getSrvHost()),
            members.preference());
    Long since = LACKING_SINCE.get(key);
    if (since != null && System.nanoTime() - since < SHARDS_ANSWER_NANOS) {
      return false;
    }
    try {
      // Unlike a query, a change stream needs a matching member of every shard.
      client
          .getDatabase(database)
          .withReadPreference(members.preference())
          .watch()
          .batchSize(1)
          .withDocumentClass(RawBsonDocument.class)
          .cursor()
          .close();
      return true;
    } catch (MongoCommandException e) {
      if (members.explained(e) instanceof MillraceException) {
        LACKING_SINCE.put(key, System.nanoTime());
      } else {
        MongoFailures.throwIfWorthRetrying(e);
      }
      return false;
    }
  }
}
