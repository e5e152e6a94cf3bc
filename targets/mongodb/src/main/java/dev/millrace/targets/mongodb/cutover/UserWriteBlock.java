package dev.millrace.targets.mongodb.cutover;

import com.mongodb.MongoException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.model.Failure;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.client.Deployments;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.Document;

/** Blocks writes in the whole source deployment with {@code setUserWriteBlockMode}. */
final class UserWriteBlock implements Cutover.WriteBlock {

  private static final String COMMAND = "setUserWriteBlockMode";

  /** The command waits for a global lock, and so for all open transactions. */
  private static final int TIMEOUT_MILLIS = 15_000;

  private final MongoSettings config;
  private final TargetClient target;
  private final MongoClient source;
  private final MongoDatabase admin;
  private final MongoCollection<Document> blocks;
  private boolean wasRefused;

  UserWriteBlock(MongoSettings config, TargetClient target, MongoClient source) {
    this.config = config;
    this.target = target;
    this.source = source;
    this.admin = source.getDatabase("admin");
    this.blocks = source.getDatabase("config").getCollection("user_writes_critical_sections");
  }

  @Override
  public Optional<String> obstacle() {
    if (target.translatingErrors(
        "the cut-over to", () -> Deployments.isSame(target.client(), "", config.source(), ""))) {
      return Optional.of("the target is in the same deployment, so it would reject writes too");
    }
    return SourceDefinitions.readSource("the privileges of the source user", this::missingRight);
  }

  private Optional<String> missingRight() {
    if (ServerFacts.isAtlasFreeOrFlex(source)) {
      return Optional.of("Atlas Free and Flex clusters do not have the command " + COMMAND);
    }
    BsonDocument status = BsonDocument.parse("{connectionStatus: 1, showPrivileges: true}");
    return MongoRefusals.preferred(
            "connectionStatus",
            "a dry run cannot show whether the user may block writes",
            () -> admin.runCommand(status, BsonDocument.class).getDocument("authInfo"))
        .filter(login -> !login.getArray("authenticatedUsers").isEmpty())
        .map(login -> login.getArray("authenticatedUserPrivileges"))
        .filter(all -> all.stream().noneMatch(it -> allowsBlock(it.asDocument())))
        .map(all ->
            "the source user lacks the privilege {resource: {cluster: true}, actions: [\"%s\"]}. Grant a role that has it, on Atlas a custom role"
                .formatted(COMMAND));
  }

  private static boolean allowsBlock(BsonDocument privilege) {
    return Stream.of("cluster", "anyResource")
            .anyMatch(privilege.getDocument("resource")::containsKey)
        && Stream.of(COMMAND, "anyAction")
            .map(BsonString::new)
            .anyMatch(privilege.getArray("actions")::contains);
  }

  /** Reads the server's own record, because {@code serverStatus} of a mongos lacks the mode. */
  @Override
  public Optional<Boolean> isSet() {
    try {
      return Optional.of(blocks.find(Filters.eq("blockUserWrites", true)).first() != null);
    } catch (MongoException e) {
      if (MongoRefusals.isRefusal(e)) {
        return Optional.empty();
      }
      throw MongoFailures.of(e, "reading whether the source blocks writes");
    }
  }

  @Override
  public void set(boolean blocked) {
    if (wasRefused && !blocked) {
      return;
    }
    try {
      admin.runCommand(
          new BsonDocument(COMMAND, new BsonInt32(1))
              .append("global", BsonBoolean.valueOf(blocked))
              .append("maxTimeMS", new BsonInt32(TIMEOUT_MILLIS)));
    } catch (MongoExecutionTimeoutException e) {
      throw Failure.fatal(
          "MR-CUTOVER-WRITES",
          "%s did not end within %d s in the source. It waits for the open transactions of all databases"
              .formatted(COMMAND, TIMEOUT_MILLIS / 1000),
          e);
    } catch (MongoException e) {
      if (blocked && MongoRefusals.isRefusal(e)) {
        wasRefused = true;
        throw MongoRefusals.of(e, COMMAND)
            .stop("MR-CUTOVER-WRITES", "Without --block-writes, stop the writers yourself", e);
      }
      throw MongoFailures.of(e, (blocked ? "blocking" : "allowing") + " writes in the source");
    }
  }

  @Override
  public String undo() {
    return TargetClient.ALLOW_WRITES;
  }
}
