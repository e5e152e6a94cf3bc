package dev.millrace.targets.nats.stream;

import dev.millrace.internal.log.Warning;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.targets.nats.connection.StreamAddress;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks NATS for a new stream, and chooses its number of replicas unless the user has. */
final class StreamCreation {
  private static final String FAST_INGEST_SINCE = "2.14.0";

  /** The smallest number of replicas with which a stream outlasts the loss of a server. */
  private static final int FAULT_TOLERANT = 3;

  /**
   * How often to ask again for three replicas. A cluster that has just started answers before its
   * third server has joined, and then looks like a cluster of two.
   */
  private static final int REPEATS_FOR_SERVERS = 10;

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Logger LOG = LoggerFactory.getLogger(StreamCreation.class);

  private final NatsSession session;
  private final StreamAdmin admin;

  StreamCreation(NatsSession session, StreamAdmin admin) {
    this.session = session;
    this.admin = admin;
  }

  /**
   * The number of replicas to ask for first. Each replica counts against an account's storage
   * limit, so the default is three only if the account is known to have no such limit.
   */
  int wantedReplicas(OptionalInt configured) {
    return configured.orElseGet(() -> hasUnlimitedStorage() ? FAULT_TOLERANT : 1);
  }

  private boolean hasUnlimitedStorage() {
    // An account whose tiers lack three replicas has no limits here, or zeros.
    return admin.mayReadAccount()
        && admin
                .account(FAULT_TOLERANT)
                .getDocument("limits", new BsonDocument())
                .getNumber("max_storage", new BsonInt32(0))
                .longValue()
            < 0;
  }

  /** Returns the server's reply to the last request, which may be an error. */
  Reply request(OptionalInt configured) {
    int replicas = wantedReplicas(configured);
    return configured.isPresent() || replicas == 1 ? request(replicas) : requestThreeOrOne();
  }

  /** Two replicas are no choice: such a stream stops if either server is lost. */
  private Reply requestThreeOrOne() {
    Reply three = request(FAULT_TOLERANT);
    for (int i = 0; i < REPEATS_FOR_SERVERS && NatsErrors.lacksServers(three.errorCode()); i++) {
      LockSupport.parkNanos(PAUSE.toNanos());
      three = request(FAULT_TOLERANT);
    }
    if (three.errorCode() == NatsErrors.NO_REPLICAS) {
      return request(1);
    }
    if (!NatsErrors.lacksServers(three.errorCode())) {
      return three;
    }
    Reply one = request(1);
    if (!one.isError()) {
      warnOfOneReplica(three.error());
    }
    return one;
  }

  private void warnOfOneReplica(String reason) {
    StreamAddress address = admin.address();
    Warning.of(
            "MR-NATS-ONE-REPLICA",
            "delivery stops if the server that stores the new stream {} is lost. The stream has one replica, because the cluster cannot place three ({})",
            address.name(),
            reason)
        .advice("When three servers are up, run `{}`", address.editCommand("--replicas 3"))
        .log(StreamCreation.class);
  }

  private Reply request(int replicas) {
    StreamAddress address = admin.address();
    BsonDocument config =
        new BsonDocument("name", new BsonString(address.name()))
            .append("subjects", new BsonArray(List.of(new BsonString(address.prefix() + ".>"))))
            .append("storage", new BsonString("file"))
            .append("retention", new BsonString("limits"))
            .append("num_replicas", new BsonInt32(replicas));
    if (session.isAtLeast(StreamAdmin.ATOMIC_SINCE)) {
      config.append("allow_atomic", BsonBoolean.TRUE);
    }
    if (replicas == 1 && session.isAtLeast(FAST_INGEST_SINCE)) {
      config.append("allow_batched", BsonBoolean.TRUE);
    }
    Reply reply = session.change("STREAM.CREATE." + address.name(), config.toJson());
    if (!reply.isError()) {
      LOG.info(
          "created stream {} with subjects {}.>, replicas {}",
          address.name(),
          address.prefix(),
          replicas);
    }
    return reply;
  }
}
