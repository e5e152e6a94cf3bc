package dev.millrace.targets.mongodb.cutover;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Lists the source's open transactions. No change stream shows their writes before the commit. */
final class OpenTransactions {
  private static final Pattern COLLECTION_LOCK =
      Pattern.compile("\\{\\d+: Collection, \\d+(?:, (.+\\..+))?}", Pattern.DOTALL);

  private final MongoClient source;
  private final MongoDatabase admin;
  private final Predicate<Namespace> followed;

  OpenTransactions(MongoClient source, Predicate<Namespace> followed) {
    this.source = source;
    this.admin = source.getDatabase("admin");
    this.followed = followed;
  }

  /** See {@link Cutover#openTransactions}. */
  Map<String, String> list() {
    List<BsonDocument> all = operations(true).or(() -> operations(false)).orElse(List.of());
    Map<String, String> open = new TreeMap<>();
    BsonArray locks = all.isEmpty() ? new BsonArray() : locks();
    for (BsonDocument each : all) {
      String session = each.getDocument("lsid").getBinary("id").asUuid().toString();
      BsonDocument transaction = each.getDocument("transaction");
      if (!isOutsidePipeline(session, locks)) {
        open.put(
            session + " " + transaction.getDocument("parameters").get("txnNumber"),
            "a transaction of client %s is open since %s, and may still commit. Wait until it ends, or abort it in the source (on Atlas with the role `killOpSession`): db.adminCommand({killSessions: [{id: UUID(\"%s\")}]})"
                .formatted(client(each), text(transaction, "startWallClockTime"), session));
      }
    }
    return open;
  }

  /** Returns a warning if the source user may not see the transactions of other users. */
  Optional<String> warning() {
    return operations(true).isPresent()
        ? Optional.empty()
        : Optional.of(
            "not checked: open transactions. The target will LACK their writes if they commit later. "
                + (SourceDefinitions.readSource(
                        "the tier of the source", () -> ServerFacts.isAtlasFreeOrFlex(source))
                    ? "Atlas Free and Flex clusters do not show them, so stop the applications completely"
                    : "Grant the source user the role `clusterMonitor`"));
  }

  private Optional<List<BsonDocument>> operations(boolean allUsers) {
    return ifAllowed(
        "$currentOp",
        "the cut-over can miss open transactions",
        () ->
            admin
                .aggregate(
                    List.of(
                        BsonDocument.parse(
                            "{$currentOp: {allUsers: %b, idleSessions: true}}".formatted(allUsers)),
                        BsonDocument.parse(
                            "{$match: {'transaction.parameters.autocommit': false, lsid: {$exists: true}}}"),
                        BsonDocument.parse(
                            "{$project: {lsid: 1, transaction: 1, client: 1, client_s: 1, appName: 1}}")),
                    BsonDocument.class)
                .into(new ArrayList<>()));
  }

  /**
   * Lists the server's locks, which alone show the collections that a transaction uses. Empty on
   * {@code mongos}.
   */
  private BsonArray locks() {
    return ifAllowed(
            "lockInfo",
            "the cut-over also waits for transactions of other databases",
            () ->
                admin
                    .runCommand(new BsonDocument("lockInfo", new BsonInt32(1)), BsonDocument.class)
                    .getArray("lockInfo", new BsonArray()))
        .orElseGet(BsonArray::new);
  }

  /** Whether the locks prove that the session uses only collections outside the pipeline. */
  private boolean isOutsidePipeline(String session, BsonArray locks) {
    boolean hasAny = false;
    for (BsonValue each : locks) {
      Matcher lock = COLLECTION_LOCK.matcher(text(each.asDocument(), "resourceId"));
      if (lock.matches()
          && each.asDocument().getArray("granted", new BsonArray()).stream()
              .anyMatch(it -> text(it.asDocument(), "debugInfo").contains(session))) {
        if (lock.group(1) == null || followed.test(Namespace.parse(lock.group(1)))) {
          return false;
        }
        hasAny = true;
      }
    }
    return hasAny;
  }

  private static String client(BsonDocument operation) {
    return (text(operation, "appName")
            + " "
            + text(operation, "client")
            + text(operation, "client_s"))
        .strip();
  }

  private static String text(BsonDocument document, String field) {
    return document.get(field) instanceof BsonString text ? text.getValue() : "";
  }

  private static <T> Optional<T> ifAllowed(String request, String cost, Supplier<T> read) {
    return SourceDefinitions.readSource(
        "the open transactions of the source", () -> MongoRefusals.preferred(request, cost, read));
  }
}
