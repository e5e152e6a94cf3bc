package dev.millrace.targets.nats.stream;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.targets.nats.connection.StreamAddress;
import java.util.List;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Finds the stream that stores a pipeline's subjects. It usually has their prefix as its name. But
 * mongodb-nats-connector only publishes, so its stream can have any name, in any JetStream domain.
 */
final class StreamLocator {
  private static final BsonString NONE = new BsonString("");

  private final NatsSession session;
  private final NeededSubjects needed;
  private final StreamAddress expected;

  StreamLocator(NatsSession session, NeededSubjects needed) {
    this.session = session;
    this.needed = needed;
    this.expected = session.address();
  }

  /** Returns the configured address if no other stream stores the subjects. */
  StreamAddress locate() {
    String info = "STREAM.INFO." + expected.name();
    if (!session.mayCall(info)) {
      return elsewhere().orElseThrow(() -> mayNotRead(info));
    }
    Reply reply = session.readFromLeader(info, "");
    if (reply.hasNoResponders() || NatsErrors.isNoJetStream(reply.errorCode())) {
      // A leaf node reaches the JetStream of its hub only by the name of that domain.
      return byTrace().orElse(expected);
    }
    return isExpectedStream(reply.isError() ? session.read(info, "") : reply)
        ? expected
        : elsewhere().orElse(expected);
  }

  private Optional<StreamAddress> elsewhere() {
    return bySubject().or(this::byTrace);
  }

  private MillraceException mayNotRead(String call) {
    Failure plain =
        NatsErrors.forbidden("publish", expected.api(call), expected.api(call), session.where())
            .failure();
    return Failure.transientFailure(
        plain.code(),
        "%s. If the stream of the subjects %s has another name, allow \"%s\" instead"
            .formatted(plain.message(), expected.allSubjects(), expected.api("STREAM.NAMES")),
        null);
  }

  private boolean isExpectedStream(Reply info) {
    if (info.isError() && info.errorCode() != NatsErrors.STREAM_NOT_FOUND) {
      throw NatsErrors.refused(info, expected.name(), session.where());
    }
    return !info.isError()
        && StreamView.of(expected.name(), info.body()).capturesAnyOf(expected.allSubjects());
  }

  private Optional<StreamAddress> bySubject() {
    return needed
        .example()
        .filter(any -> session.mayCall("STREAM.NAMES"))
        .map(it ->
            session
                .readFromLeader(
                    "STREAM.NAMES", new BsonDocument("subject", new BsonString(it)).toJson())
                .body()
                .get("streams"))
        .filter(BsonValue::isArray)
        .flatMap(names -> names.asArray().stream().findFirst())
        .map(name ->
            new StreamAddress(expected.prefix(), name.asString().getValue(), expected.domain()));
  }

  private Optional<StreamAddress> byTrace() {
    if (!session.canTrace() || !expected.domain().isEmpty()) {
      return Optional.empty();
    }
    for (BsonDocument report : needed.example().map(session::trace).orElse(List.of())) {
      for (BsonValue event : report.getArray("events", new BsonArray())) {
        if (event.asDocument().get("stream") instanceof BsonString name) {
          String domain = report.getDocument("server").getString("domain", NONE).getValue();
          return Optional.of(new StreamAddress(expected.prefix(), name.getValue(), domain));
        }
      }
    }
    return Optional.empty();
  }
}
