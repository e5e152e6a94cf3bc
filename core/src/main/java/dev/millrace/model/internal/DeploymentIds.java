package dev.millrace.model.internal;

import java.util.UUID;
import org.bson.types.ObjectId;

/**
 * The forms of the id by which a checkpoint recognizes its MongoDB deployment. It is the ObjectId
 * of the replica set or cluster if the user may read that. Otherwise a stream stores the set's
 * name, and a scan stores one of the substitutes here.
 */
public final class DeploymentIds {
  /** Precedes the UUID of {@code admin.system.version}. */
  public static final String BY_COLLECTION = "admin:";

  /** Precedes the id of the user. In a replica set, its name and a slash come first. */
  public static final String BY_USER = "user:";

  private DeploymentIds() {}

  /**
   * Whether both ids are unique and have the same form, so that they differ only for two servers.
   */
  public static boolean areComparable(String one, String other) {
    return isUnique(one) && isUnique(other) && formOf(one).equals(formOf(other));
  }

  /** Adds the id of the user, if there is one, to the name of a replica set. */
  public static String withUser(String setName, String userId) {
    return userId.isEmpty() ? setName : setName + "/" + userId;
  }

  private static String formOf(String id) {
    return id.substring(0, id.lastIndexOf(':') + 1);
  }

  /** Whether the id is random. The name of a replica set is not: many are called {@code rs0}. */
  public static boolean isUnique(String id) {
    return ObjectId.isValid(id)
        || id.startsWith(BY_COLLECTION)
        || id.startsWith(BY_USER)
        || id.contains("/" + BY_USER);
  }

  /**
   * Whether the server has drawn this collection's UUID, so that only that server and its backups
   * have it. For views and for other products, Millrace makes one from the name.
   */
  public static boolean isUnique(UUID collection) {
    return collection.version() == 4;
  }
}
