package dev.millrace.targets.nats.connection;

import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * The NATS server that leads a stream. Messages sent to an earlier leader may be lost.
 *
 * @param name empty while no leader is elected
 * @param since the time of the election; empty before nats-server 2.12, and for a stream with one
 *     replica
 */
record StreamLeader(String name, String since) {
  private static final BsonString NOTHING = new BsonString("");

  /** Returns empty if the server is not in a cluster, or the reply does not describe a stream. */
  static Optional<StreamLeader> of(Reply reply) {
    return reply.body().containsKey("cluster")
        ? Optional.of(of(reply.body().getDocument("cluster")))
        : Optional.empty();
  }

  private static StreamLeader of(BsonDocument cluster) {
    return new StreamLeader(
        cluster.getString("leader", NOTHING).getValue(),
        cluster.getString("leader_since", NOTHING).getValue());
  }

  boolean isElected() {
    return !name.isEmpty();
  }

  boolean isSame(StreamLeader other) {
    boolean isSameElection = since.isEmpty() || other.since.isEmpty() || since.equals(other.since);
    return name.equals(other.name) && isSameElection;
  }
}
