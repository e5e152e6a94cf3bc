package dev.millrace.source.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadPreference;
import com.mongodb.ServerAddress;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ClusterConnectionMode;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/**
 * Diagnoses the servers of a URI over direct connections. A normal client cannot see a replica set
 * that was never initiated, or whose configuration lacks the server's own host.
 */
public final class Members {
  private static final int INVALID_CONFIG = 93;
  private static final String DEFAULT_SET = "rs0";
  private static final Set<String> EXPLAINABLE =
      Set.of("MR-SOURCE-UNINITIATED", "MR-SOURCE-STANDALONE");

  private Members() {}

  /**
   * The state that one server reports.
   *
   * @param setName its replica set, or the suggested name for a standalone; may be empty
   */
  public record Member(String uri, String address, Condition condition, String setName) {
    /** The server's problem with its remedy; empty if none was found. */
    public Optional<Failure> fault() {
      return switch (condition) {
        case HEALTHY, SILENT -> Optional.empty();
        case OF_ANOTHER_SET ->
            fatal(
                "MR-SOURCE-SET",
                "the URI has the wrong name of the replica set: %s is a member of %s, so write replicaSet=%s in the URI"
                    .formatted(address, setName, setName));
        case STANDALONE ->
            fatal("MR-SOURCE-STANDALONE", MongoFailures.standalone(setName, initiation()));
        case NEVER_INITIATED ->
            fatal(
                "MR-SOURCE-UNINITIATED",
                "%s was started with --replSet %s, but that replica set was never initiated (the server's log may contain \"Failed to refresh key cache\"): run `millrace check --initiate`, or in mongosh: %s"
                    .formatted(address, setName, initiation()));
        case NOT_IN_ITS_CONFIG ->
            fatal(
                "MR-SOURCE-REMOVED",
                "%s is not a member of the replica set configuration that it has stored (the server's log may contain \"Failed to refresh key cache\"): connect to this server with mongosh and run: cfg = db.getSiblingDB(\"local\").system.replset.findOne(); cfg.members = [{_id: 0, host: \"%s\"}]; cfg.version++; rs.reconfig(cfg, {force: true})"
                    .formatted(address, address));
      };
    }

    /**
     * Returns the mongosh command that initiates the set. It uses the address from the URI, which
     * may differ from the server's own host name.
     */
    private String initiation() {
      return "rs.initiate({_id: \"%s\", members: [{_id: 0, host: \"%s\"}]})"
          .formatted(setName, address);
    }

    private static Optional<Failure> fatal(String code, String message) {
      return Optional.of(new Failure.Fatal(code, message));
    }
  }

  public enum Condition {
    HEALTHY,
    STANDALONE,
    NEVER_INITIATED,
    NOT_IN_ITS_CONFIG,
    /** The URI names another replica set, so no client selects this server. */
    OF_ANOTHER_SET,
    /** The server did not respond. */
    SILENT
  }

  /** Connects directly to each server in the URI, and returns the state of each. */
  public static List<Member> ask(String uri) {
    List<Member> members = new ArrayList<>();
    for (String host : ConnectionStrings.parse(uri).getHosts()) {
      members.add(ask(uri, new ServerAddress(host)));
    }
    return members;
  }

  /**
   * Replaces a connection error by a more specific one, if a direct connection reveals the cause. A
   * transient error can become fatal in this way. If the servers are asked and reveal no cause, the
   * result is transient.
   */
  public static Failure explain(String uri, Failure failure) {
    if (cannotAsk(uri, failure)
        || (!(failure instanceof Failure.Transient)
            && !failure.code().equals("MR-SOURCE-UNINITIATED"))) {
      return failure;
    }
    List<Member> members = ask(uri);
    return members.stream()
        .flatMap(member -> member.fault().stream())
        .findFirst()
        .or(() -> unreachablePrimary(members))
        .orElseGet(() -> new Failure.Transient(failure.code(), failure.message()));
  }

  /**
   * As {@link #explain}, but a transient error stays transient, because an operator may be about to
   * initiate the set. Takes three seconds for each server that does not respond.
   */
  public static MillraceException withWhatToType(String uri, MillraceException e) {
    Failure failure = e.failure();
    boolean passes = failure instanceof Failure.Transient;
    if (cannotAsk(uri, failure) || (!passes && !EXPLAINABLE.contains(failure.code()))) {
      return e;
    }
    try {
      List<Member> members = ask(uri);
      if (members.stream().anyMatch(member -> member.condition() == Condition.HEALTHY)) {
        return unreachablePrimary(members).map(fault -> new MillraceException(fault, e)).orElse(e);
      }
      return members.stream()
          .flatMap(member -> member.fault().stream())
          .findFirst()
          .map(fault -> passes ? new Failure.Transient(fault.code(), fault.message()) : fault)
          .map(fault -> new MillraceException(fault, e))
          .orElse(e);
    } catch (MongoException unresolved) {
      return e;
    }
  }

  /**
   * Detects a primary that is unreachable under its advertised name. A client replaces the
   * addresses in its URI with the members' own host names, which may not work from outside a
   * container or through a tunnel.
   */
  private static Optional<Failure> unreachablePrimary(List<Member> members) {
    return members.stream()
        .filter(member -> member.condition() == Condition.HEALTHY)
        .findFirst()
        .flatMap(member ->
            primary(member)
                .filter(primary ->
                    members.stream().noneMatch(it -> it.address().equals(primary.toString())))
                .filter(primary -> ask(member.uri(), primary).condition() == Condition.SILENT)
                .map(primary ->
                    new Failure.Transient(
                        "MR-SOURCE-UNAVAILABLE",
                        "MongoDB answers at %s, but its replica set calls the primary %s, which cannot be reached from here. Make that address reachable; or, for one server in a container or behind a tunnel, add directConnection=true to the URI"
                            .formatted(member.address(), primary))));
  }

  /**
   * Returns the primary that this member advertises; empty if the URI disables the discovery of
   * members.
   */
  private static Optional<ServerAddress> primary(Member member) {
    if (ConnectionStrings.settings(member.uri()).build().getClusterSettings().getMode()
        != ClusterConnectionMode.MULTIPLE) {
      return Optional.empty();
    }
    try (MongoClient client = direct(member.uri(), new ServerAddress(member.address()))) {
      return Optional.ofNullable(
              admin(client, new BsonDocument("hello", new BsonInt32(1))).get("primary"))
          .map(name -> new ServerAddress(name.asString().getValue()));
    } catch (MongoException e) {
      return Optional.empty();
    }
  }

  /**
   * Whether a diagnosis is impossible: a direct connection would have the same TLS error, or an SRV
   * URI names no server.
   */
  private static boolean cannotAsk(String uri, Failure failure) {
    return failure.code().startsWith("MR-TLS-") || uri.startsWith("mongodb+srv://");
  }

  /** Describes the server of a URI that is already known to be a standalone. */
  public static Member standalone(String uri) {
    ServerAddress address = new ServerAddress(ConnectionStrings.parse(uri).getHosts().getFirst());
    return new Member(uri, address.toString(), Condition.STANDALONE, DEFAULT_SET);
  }

  private static Member ask(String uri, ServerAddress address) {
    try (MongoClient client = direct(uri, address)) {
      BsonDocument hello = admin(client, new BsonDocument("hello", new BsonInt32(1)));
      String wanted = ConnectionStrings.parse(uri).getRequiredReplicaSetName();
      if (wanted != null && hello.containsKey("setName")) {
        String found = hello.getString("setName").getValue();
        if (!found.equals(wanted)) {
          return new Member(uri, address.toString(), Condition.OF_ANOTHER_SET, found);
        }
      }
      if (hello.containsKey("setName") || hello.containsKey("msg")) {
        return new Member(uri, address.toString(), Condition.HEALTHY, "");
      }
      if (!hello.getBoolean("isreplicaset", BsonBoolean.FALSE).getValue()) {
        return new Member(
            uri, address.toString(), Condition.STANDALONE, wanted == null ? DEFAULT_SET : wanted);
      }
      return new Member(uri, address.toString(), unconfigured(client), setName(client));
    } catch (MongoException | MillraceException e) {
      return new Member(uri, address.toString(), Condition.SILENT, "");
    }
  }

  /**
   * Finds why a server has no valid replica set configuration: it never had one, or is not listed
   * in it.
   */
  private static Condition unconfigured(MongoClient client) {
    try {
      admin(client, new BsonDocument("replSetGetStatus", new BsonInt32(1)));
    } catch (MongoCommandException e) {
      return e.getErrorCode() == INVALID_CONFIG
          ? Condition.NOT_IN_ITS_CONFIG
          : Condition.NEVER_INITIATED;
    }
    return Condition.NOT_IN_ITS_CONFIG;
  }

  private static String setName(MongoClient client) {
    try {
      BsonDocument options =
          admin(client, new BsonDocument("getCmdLineOpts", new BsonInt32(1)))
              .getDocument("parsed")
              .getDocument("replication", new BsonDocument());
      for (String key : List.of("replSet", "replSetName")) {
        if (options.containsKey(key)) {
          String name = options.getString(key).getValue();
          int slash = name.indexOf('/');
          return slash < 0 ? name : name.substring(0, slash);
        }
      }
    } catch (MongoException e) {
      return DEFAULT_SET;
    }
    return DEFAULT_SET;
  }

  /**
   * Initiates a replica set whose only member is this server.
   *
   * @throws dev.millrace.model.MillraceException {@code Fatal} if the server is not an uninitiated
   *     member, or rejects the command
   */
  public static void initiate(Member member) {
    if (member.condition() != Condition.NEVER_INITIATED) {
      throw Failure.fatal(
          "MR-SOURCE-INITIATED",
          "Millrace did not initiate the replica set: "
              + member.address()
              + " is not a server that was started with --replSet and never initiated");
    }
    BsonDocument config =
        new BsonDocument("_id", new BsonString(member.setName()))
            .append(
                "members",
                new BsonArray(
                    List.of(
                        new BsonDocument("_id", new BsonInt32(0))
                            .append("host", new BsonString(member.address())))));
    try (MongoClient client = direct(member.uri(), new ServerAddress(member.address()))) {
      admin(client, new BsonDocument("replSetInitiate", config));
    } catch (MongoException e) {
      throw MongoFailures.of(e, "initiating the replica set");
    }
  }

  /**
   * Waits until the member that was just initiated is primary, or for 30 seconds. Reaching that
   * limit is not an error.
   */
  public static void awaitPrimary(Member member) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    try (MongoClient client = direct(member.uri(), new ServerAddress(member.address()))) {
      while (System.nanoTime() < deadline) {
        if (admin(client, new BsonDocument("hello", new BsonInt32(1)))
            .getBoolean("isWritablePrimary", BsonBoolean.FALSE)
            .getValue()) {
          return;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    } catch (MongoException e) {
      throw MongoFailures.of(e, "waiting for the new primary");
    }
  }

  private static BsonDocument admin(MongoClient client, BsonDocument command) {
    return client
        .getDatabase("admin")
        .runCommand(command, ReadPreference.nearest(), BsonDocument.class);
  }

  private static MongoClient direct(String uri, ServerAddress address) {
    return com.mongodb.client.MongoClients.create(
        ConnectionStrings.settings(MongoClients.withoutTimeout(uri))
            .compressorList(List.of())
            .applyToClusterSettings(c ->
                c.hosts(List.of(address))
                    .requiredReplicaSetName(null)
                    .mode(ClusterConnectionMode.SINGLE)
                    .serverSelectionTimeout(3, TimeUnit.SECONDS))
            .applyToSocketSettings(
                s -> s.connectTimeout(3, TimeUnit.SECONDS).readTimeout(10, TimeUnit.SECONDS))
            .build());
  }
}
