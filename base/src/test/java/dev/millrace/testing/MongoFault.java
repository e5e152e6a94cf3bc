package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.MongoServers;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/** What happens to one write on its way to a MongoDB and back, by the server's fail points. */
public enum MongoFault {
  /** The connection breaks before the server has read it. */
  NOT_READ("{times: 1}", "{closeConnection: true}", ""),
  /** The server is no primary any more. */
  ELECTION("{times: 1}", "{errorCode: 10107}", ""),
  /** It is committed, and the answer is lost. */
  ANSWER_LOST("", "", "{}"),
  /** The connection breaks before it is committed. */
  NOT_COMMITTED("", "", "{failBeforeCommitExceptionCode: 1}"),
  /** It is not read, and when it is tried again it is committed and the answer lost. */
  BOTH_TRIES("{times: 1}", "{closeConnection: true}", "{}"),
  /** It is there, and no majority says so, twice. */
  UNCONFIRMED(
      "{times: 2}",
      "{writeConcernError: {code: 91, errmsg: 'Replication is being shut down'}}",
      "");

  private static final String OF_COMMANDS = "failCommand";
  private static final String OF_WRITES = "onPrimaryTransactionalWrite";

  private final String mode;
  private final String onCommand;
  private final String onWrite;

  /**
   * @param mode of the fail point that fails commands; empty where there is none
   * @param onWrite data of the one that fails retryable writes; empty where there is none
   */
  MongoFault(String mode, String onCommand, String onWrite) {
    this.mode = mode;
    this.onCommand = onCommand;
    this.onWrite = onWrite;
  }

  /**
   * Does something while this happens to a command of it, which has to come.
   *
   * @return nothing where that failed: then because of something that passes
   */
  public <T> Optional<T> during(MongoServers servers, String command, Supplier<T> action) {
    int before = entered(servers);
    if (!mode.isEmpty()) {
      servers.failPoint(
          OF_COMMANDS,
          BsonDocument.parse(mode),
          BsonDocument.parse(onCommand)
              .append("failCommands", new BsonArray(List.of(new BsonString(command))))
              .append("appName", new BsonString("millrace")));
    }
    if (!onWrite.isEmpty()) {
      servers.failPoint(OF_WRITES, BsonDocument.parse("{times: 1}"), BsonDocument.parse(onWrite));
    }
    try {
      return Optional.of(action.get());
    } catch (MillraceException e) {
      assertThat(e.failure()).isInstanceOf(Failure.Transient.class);
      return Optional.empty();
    } finally {
      servers.failPointOff(OF_COMMANDS);
      servers.failPointOff(OF_WRITES);
      assertThat(entered(servers)).as("it happened").isGreaterThan(before);
    }
  }

  /** How often either fail point was come to. */
  private static int entered(MongoServers servers) {
    int entered = 0;
    for (String name : new String[] {OF_COMMANDS, OF_WRITES}) {
      entered +=
          servers
              .runOnPrimary(
                  new BsonDocument("configureFailPoint", new BsonString(name))
                      .append("mode", new BsonString("off")))
              .getNumber("count", new BsonInt32(0))
              .intValue();
    }
    return entered;
  }
}
