package dev.millrace.workload;

import com.mongodb.ConnectionString;
import com.mongodb.ErrorCategory;
import com.mongodb.MongoBulkWriteException;
import com.mongodb.MongoException;
import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import dev.millrace.config.CollectionAddress;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.Members;
import dev.millrace.source.mongo.Members.Condition;
import dev.millrace.source.mongo.Members.Member;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

/** The connection of {@code db-workload}. It turns MongoDB's errors into messages with advice. */
public final class WritableMongo implements AutoCloseable {
  private static final int UNAUTHORIZED = 13;

  private final CollectionAddress address;
  private final MongoClient client;

  private WritableMongo(CollectionAddress address) {
    this.address = address;
    this.client = MongoClients.connect(address.url().reveal());
  }

  /**
   * @param warn receives problems that allow writing but prevent replication
   * @throws MillraceException if the deployment accepts no writes
   */
  public static WritableMongo open(CollectionAddress address, Consumer<Failure> warn) {
    try {
      // Check first: a client would wait in vain for the primary of an uninitiated replica set.
      unfit(address.url().reveal()).ifPresent(warn);
      WritableMongo mongo = new WritableMongo(address);
      try {
        mongo.ping();
        return mongo;
      } catch (MongoException e) {
        mongo.close();
        throw e;
      }
    } catch (MongoException e) {
      throw explained(address, e);
    }
  }

  /**
   * Returns why this is no working replica set. A standalone server accepts writes unless the URI
   * names a set.
   */
  private static Optional<Failure> unfit(String url) {
    List<Member> members = Members.ask(url);
    if (members.stream().anyMatch(member -> member.condition() == Condition.HEALTHY)) {
      return Optional.empty();
    }
    boolean wantsSet = new ConnectionString(url).getRequiredReplicaSetName() != null;
    for (Member member : members) {
      Optional<Failure> fault = member.fault();
      if (fault.isPresent() && (wantsSet || member.condition() != Condition.STANDALONE)) {
        throw new MillraceException(fault.get(), null);
      }
      if (fault.isPresent()) {
        return fault;
      }
    }
    return Optional.empty();
  }

  private void ping() {
    client
        .getDatabase("admin")
        .runCommand(new BsonDocument("ping", new BsonInt32(1)), ReadPreference.primary());
  }

  public MongoCollection<BsonDocument> collection() {
    return client
        .getDatabase(address.namespace().database())
        .getCollection(address.namespace().collection(), BsonDocument.class);
  }

  /** Adds a code and advice to an error of the driver. */
  public MillraceException explained(MongoException e) {
    return explained(address, e);
  }

  private static MillraceException explained(CollectionAddress address, MongoException e) {
    Namespace namespace = address.namespace();
    if (e.getCode() == UNAUTHORIZED) {
      return Failure.fatal(
          "MR-WORKLOAD-PRIVILEGE",
          "the user has no privilege to write to %s (code 13): run in mongosh: db.getSiblingDB(\"admin\").grantRolesToUser(\"USER\", [{role: \"readWrite\", db: \"%s\"}])"
              .formatted(namespace, namespace.database()),
          e);
    }
    if (isDuplicate(e)) {
      return Failure.fatal(
          "MR-WORKLOAD-DUPLICATE",
          "a document already exists in %s: another run uses the same seed, or a unique index rejected the document. Set another --seed or --collection"
              .formatted(namespace),
          e);
    }
    Failure failure = MongoFailures.of(e, "writing to " + namespace).failure();
    return new MillraceException(Members.explain(address.url().reveal(), failure), e);
  }

  private static boolean isDuplicate(MongoException e) {
    int code =
        e instanceof MongoBulkWriteException bulk && !bulk.getWriteErrors().isEmpty()
            ? bulk.getWriteErrors().getFirst().getCode()
            : e.getCode();
    return ErrorCategory.fromErrorCode(code) == ErrorCategory.DUPLICATE_KEY;
  }

  @Override
  public void close() {
    client.close();
  }
}
