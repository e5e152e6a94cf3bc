package dev.millrace.model.internal;

import org.bson.types.ObjectId;

/**
 * The id by which checkpoints and owners recognize a MongoDB deployment. Its form depends on the
 * server and on what the user may read there, so one deployment can have several ids.
 *
 * <p>{@link #comparedWith} is the one answer to "is this the same MongoDB?". If the ids prove
 * nothing, each caller has other evidence, or knows which mistake would do less harm. Code that
 * only watches whether an id has changed within one process compares the texts.
 */
public sealed interface DeploymentId {
  /** What two ids prove about their deployments. */
  enum Sameness {
    SAME,
    OTHER,
    UNKNOWN
  }

  /** The server has no id that the user may read. The text is empty. */
  record None() implements DeploymentId {}

  /** The ObjectId of a replica set or a sharded cluster. */
  record OfCluster(String hex) implements DeploymentId {}

  /**
   * The name of a replica set whose id the user may not read. Many sets are called {@code rs0}, so
   * the name is not unique.
   */
  record SetName(String name) implements DeploymentId {}

  /** {@code admin:UUID}, with the UUID of a standalone server's {@code admin.system.version}. */
  record OfSystemCollection(String uuid) implements DeploymentId {
    private static final String PREFIX = "admin:";

    public String text() {
      return PREFIX + uuid;
    }
  }

  /**
   * {@code user:LOGIN:UUID}, with the random id of the user's account on a standalone server.
   *
   * @param login a hash of the user's name and database
   */
  record OfUser(String login, String uuid) implements DeploymentId {
    private static final String PREFIX = "user:";

    public String text() {
      return PREFIX + login + ":" + uuid;
    }

    private static OfUser parse(String text) {
      String rest = text.substring(PREFIX.length());
      int colon = rest.lastIndexOf(':');
      return new OfUser(rest.substring(0, Math.max(0, colon)), rest.substring(colon + 1));
    }
  }

  /**
   * {@code SET/user:LOGIN:UUID}, which makes the name of a replica set unique.
   *
   * @param setName empty for a sharded cluster
   */
  record OfUserInSet(String setName, OfUser user) implements DeploymentId {}

  /** Reads the text that a checkpoint or a writer's record stores. */
  static DeploymentId parse(String text) {
    if (text.isEmpty()) {
      return new None();
    }
    if (ObjectId.isValid(text)) {
      return new OfCluster(text);
    }
    if (text.startsWith(OfSystemCollection.PREFIX)) {
      return new OfSystemCollection(text.substring(OfSystemCollection.PREFIX.length()));
    }
    if (text.startsWith(OfUser.PREFIX)) {
      return OfUser.parse(text);
    }
    int slash = text.indexOf("/" + OfUser.PREFIX);
    return slash < 0
        ? new SetName(text)
        : new OfUserInSet(text.substring(0, slash), OfUser.parse(text.substring(slash + 1)));
  }

  /**
   * Returns the text of an {@link OfUserInSet}.
   *
   * @param userId the text of an {@link OfUser}; if it is empty, the result is the name alone
   */
  static String withUser(String setName, String userId) {
    return userId.isEmpty() ? setName : setName + "/" + userId;
  }

  /** As {@link #comparedWith}, for two stored texts. */
  static Sameness compare(String one, String other) {
    return parse(one).comparedWith(parse(other));
  }

  /** Only unique ids of one form prove anything. Those of users must also be of the same user. */
  default Sameness comparedWith(DeploymentId other) {
    if (!isComparableWith(other)) {
      return Sameness.UNKNOWN;
    }
    return equals(other) ? Sameness.SAME : Sameness.OTHER;
  }

  /** Whether the id is random, so that no unrelated deployment has it. */
  default boolean isUnique() {
    return !(this instanceof None || this instanceof SetName);
  }

  /**
   * Whether the id is a user's, which proves less: it changes if the user is created again, and a
   * backup can carry it to another server.
   */
  default boolean isOfUser() {
    return this instanceof OfUser || this instanceof OfUserInSet;
  }

  private boolean isComparableWith(DeploymentId other) {
    return switch (this) {
      case None none -> false;
      case SetName name -> false;
      case OfCluster cluster -> other instanceof OfCluster;
      case OfSystemCollection collection -> other instanceof OfSystemCollection;
      case OfUser own -> other instanceof OfUser its && own.login().equals(its.login());
      case OfUserInSet own ->
          other instanceof OfUserInSet its
              && own.setName().equals(its.setName())
              && own.user().login().equals(its.user().login());
    };
  }
}
