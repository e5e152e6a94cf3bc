package dev.millrace.source.mongo.connection;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoTimeoutException;
import com.mongodb.ReadPreference;
import com.mongodb.Tag;
import com.mongodb.TagSet;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ClusterConnectionMode;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ClusterType;
import com.mongodb.connection.ServerConnectionState;
import com.mongodb.connection.ServerDescription;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.Secondaries;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.jspecify.annotations.Nullable;

/** The secondaries that a setting selects: their read preference, and the errors about them. */
public final class SecondaryMembers {
  private static final String NO_SECONDARY = "MR-SOURCE-NO-SECONDARY";

  /** A secondary that lags more does not match. MongoDB accepts no lower value. */
  public static final long MAX_SECONDS_BEHIND = 90;

  /** FailedToSatisfyReadPreference: mongos found no matching member of a shard. */
  private static final int NO_MATCHING_MEMBER = 133;

  /** Twice the default time limit for a connection, after which the driver knows each member. */
  private static final long DISCOVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long DISCOVERY_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final Pattern TAGS = Pattern.compile("(?i)[?&;]readPreferenceTags=([^&;]*)");
  private static final BsonDocument PING = new BsonDocument("ping", new BsonInt32(1));

  private final Secondaries wanted;
  private final ReadPreference preference;

  /**
   * @param uri its tags apply if the setting has none
   */
  public SecondaryMembers(Secondaries setting, String uri) {
    this.wanted =
        setting.tagSets().isEmpty() ? new Secondaries(setting.reads(), tagSetsOf(uri)) : setting;
    this.preference =
        ReadPreference.secondary(
            wanted.tagSets().stream().map(SecondaryMembers::tagSet).toList(),
            MAX_SECONDS_BEHIND,
            TimeUnit.SECONDS);
  }

  /**
   * Parses the URI's {@code readPreferenceTags}. The driver's parser is not used, because it may
   * query DNS. An empty set matches any member.
   */
  private static List<Map<String, String>> tagSetsOf(String uri) {
    return TAGS.matcher(uri)
        .results()
        .map(found -> URLDecoder.decode(found.group(1), StandardCharsets.UTF_8))
        .map(text ->
            text.isBlank() ? Optional.of(Map.<String, String>of()) : Secondaries.tagSet(text))
        .map(tags ->
            tags.orElseThrow(() ->
                Failure.fatal(
                    "MR-CONFIG",
                    "readPreferenceTags in the MongoDB URI is not valid: write "
                        + Secondaries.TAGS)))
        .toList();
  }

  private static TagSet tagSet(Map<String, String> tags) {
    return new TagSet(
        tags.entrySet().stream().map(tag -> new Tag(tag.getKey(), tag.getValue())).toList());
  }

  public ReadPreference preference() {
    return preference;
  }

  /** Describes the members for messages: {@code secondary with the tags use:reports}. */
  public String describe() {
    return wanted.describe();
  }

  /**
   * Returns when the client knows a matching member or a mongos. That takes no request if it
   * already does, and otherwise at most the time for server selection. With several tag sets, a new
   * client also waits for the first answer of members that it may prefer.
   */
  public void require(MongoClient client) {
    if (!isKnown(client)) {
      try {
        client.getDatabase("admin").runCommand(PING, preference);
      } catch (MongoTimeoutException e) {
        throw client.getClusterDescription().hasWritableServer() ? noneMatches(e) : e;
      }
    }
    awaitPreferred(client);
    if (isOneServer(client.getClusterDescription())) {
      throw Failure.transientFailure(
          NO_SECONDARY,
          "Millrace cannot read from a secondary, because the URI connects to one server only: the URI needs replicaSet= with the name of the set, and must not have directConnection=true",
          null);
    }
  }

  /** With a direct connection, the driver ignores the read preference. */
  static boolean isOneServer(ClusterDescription cluster) {
    return cluster.getType() == ClusterType.STANDALONE
        || (cluster.getConnectionMode() == ClusterConnectionMode.SINGLE
            && cluster.getType() == ClusterType.REPLICA_SET);
  }

  /**
   * Whether a member of the replica set matches. Unlike {@link #require}, this waits only until
   * each member has answered or failed once. The client must already know the primary.
   */
  boolean isAnyPresent(MongoClient client) {
    awaitWhile(() -> !isKnown(client) && awaitsFirstAnswer(client.getClusterDescription()));
    return isKnown(client);
  }

  /**
   * Waits until the driver has found the preferred members. Otherwise a cursor would open on a
   * second choice that answered sooner, and be lost when the driver turns to the first choice. With
   * a distant first choice, that would repeat at each start.
   */
  private void awaitPreferred(MongoClient client) {
    awaitWhile(() -> mayFindPreferred(client.getClusterDescription()));
  }

  private static void awaitWhile(BooleanSupplier isDiscovering) {
    long deadline = System.nanoTime() + DISCOVERY_NANOS;
    while (isDiscovering.getAsBoolean()
        && deadline - System.nanoTime() > 0
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(DISCOVERY_STEP_NANOS);
    }
  }

  /** Whether no secondary has the first of several tag sets, but a member has yet to answer. */
  boolean mayFindPreferred(ClusterDescription cluster) {
    if (wanted.tagSets().size() < 2 || cluster.getType() != ClusterType.REPLICA_SET) {
      return false;
    }
    TagSet first = tagSet(wanted.tagSets().getFirst());
    List<ServerDescription> members = cluster.getServerDescriptions();
    return members.stream().noneMatch(it -> it.isSecondary() && it.hasTags(first))
        && awaitsFirstAnswer(cluster);
  }

  private static boolean awaitsFirstAnswer(ClusterDescription cluster) {
    return cluster.getServerDescriptions().stream()
        .anyMatch(
            it -> it.getState() == ServerConnectionState.CONNECTING && it.getException() == null);
  }

  /** Whether this is the error that no secondary matches. */
  public static boolean isNoneMatching(MillraceException e) {
    return e.failure().code().equals(NO_SECONDARY);
  }

  /** Whether a command for these members can be sent without waiting for one to appear. */
  public boolean isKnown(MongoClient client) {
    return client.getClusterDescription().hasReadableServer(preference);
  }

  /** Replaces the error of a mongos that found no matching member; returns others unchanged. */
  public RuntimeException explained(MongoCommandException e) {
    return e.getErrorCode() == NO_MATCHING_MEMBER ? noneMatches(e) : e;
  }

  private MillraceException noneMatches(RuntimeException cause) {
    return Failure.transientFailure(
        NO_SECONDARY,
        "no %s is available that is at most %d s behind its primary, and Millrace does not read from the primary instead: check the members with rs.status() and their tags with rs.conf(), in a sharded cluster on each shard"
            .formatted(describe(), MAX_SECONDS_BEHIND),
        cause);
  }

  /** The error for a member that has not applied what a read needs. */
  public MillraceException behind(@Nullable RuntimeException cause) {
    return Failure.transientFailure(
        "MR-SOURCE-SECONDARY-BEHIND",
        "the %s is too far behind its primary, or too slow to answer: check it with rs.printSecondaryReplicationInfo()"
            .formatted(describe()),
        cause);
  }
}
