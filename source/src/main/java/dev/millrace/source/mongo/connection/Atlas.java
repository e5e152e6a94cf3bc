package dev.millrace.source.mongo.connection;

import com.mongodb.Tag;
import com.mongodb.TagSet;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ServerDescription;
import java.util.regex.Pattern;

/**
 * Recognizes MongoDB Atlas, which manages users, roles and server settings itself and refuses the
 * commands for them (https://www.mongodb.com/docs/atlas/unsupported-commands/).
 */
public final class Atlas {
  private static final Pattern HOST = Pattern.compile("(?i)\\.mongodb(gov)?\\.net\\b");

  private Atlas() {}

  /** Whether a URI, or a message of the driver, has a host name of Atlas. */
  public static boolean isNamedIn(String text) {
    return HOST.matcher(text).find();
  }

  /** Judges by the servers that have answered. */
  public static boolean runs(MongoClient client) {
    return client.getClusterDescription().getServerDescriptions().stream().anyMatch(Atlas::runs);
  }

  /**
   * The name of the set, and the tags that Atlas gives its members, show it behind a tunnel too.
   */
  private static boolean runs(ServerDescription server) {
    return isNamedIn(server.getAddress().getHost())
        || String.valueOf(server.getSetName()).startsWith("atlas-")
        || server.getTagSet().containsAll(new TagSet(new Tag("workloadType", "OPERATIONAL")));
  }
}
