package dev.millrace.targets.nats.stream;

import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the stream, or checks an existing one and adapts its settings. */
public final class StreamSetup {

  private static final BsonDocument EMPTY_DOCUMENT = new BsonDocument();
  private static final BsonInt32 ZERO = new BsonInt32(0);
  private static final Logger LOG = LoggerFactory.getLogger(StreamSetup.class);

  private final NatsSession session;
  private final StreamAdmin admin;
  private final NeededSubjects needed;
  private final String stream;
  private final String prefix;

  public StreamSetup(NatsSession session, StreamAdmin admin, NeededSubjects needed) {
    this.session = session;
    this.admin = admin;
    this.needed = needed;
    this.stream = admin.address().name();
    this.prefix = admin.address().prefix();
  }

  /**
   * Creates the stream if it is missing, adds missing subjects, and enables atomic batches if
   * possible.
   *
   * @param replicas for a new stream; empty to let Millrace choose
   * @throws MillraceException {@code Fatal} if the stream would lose or reject messages
   */
  public StreamView prepare(OptionalInt replicas) {
    Optional<StreamView> found = admin.find();
    StreamView view = found.isPresent() ? found.get() : create(replicas);
    Optional<MillraceException> settingsError = settingsError(view);
    if (settingsError.isPresent()) {
      throw settingsError.get();
    }
    view = withSubjects(view, needed.missingAdditions(view));
    return session.isAtLeast(StreamAdmin.ATOMIC_SINCE) && !view.isAtomic()
        ? allowAtomic(view)
        : view;
  }

  /** Returns an error if the stream's settings make it unusable. */
  public Optional<MillraceException> settingsError(StreamView view) {
    List<String> missing = needed.missingChanges(view);
    if (!missing.isEmpty()) {
      return Optional.of(subjectsError(view, missing, ""));
    }
    if (!needed.missingAdditions(view).isEmpty() && !mayChange()) {
      return Optional.of(
          subjectsError(
              view, needed.missingAdditions(view), ", and the NATS user may not change it"));
    }
    if (!view.retention().equals("limits")) {
      return Optional.of(
          Failure.fatal(
              "MR-NATS-RETENTION",
              "stream %s at %s has %s retention, which deletes acknowledged messages and, with them, the pipeline's resume position: use a stream with limits retention"
                  .formatted(stream, session.where(), view.retention())));
    }
    if (view.isNoAck()) {
      return Optional.of(
          Failure.fatal(
              "MR-NATS-NO-ACK",
              "stream %s at %s does not acknowledge messages, so Millrace cannot know whether they are stored: set no_ack to false"
                  .formatted(stream, session.where())));
    }
    return Optional.empty();
  }

  /** Returns the stream after these subjects were added to it. */
  private StreamView withSubjects(StreamView view, List<String> missing) {
    if (missing.isEmpty()) {
      return view;
    }
    BsonArray subjects =
        new BsonArray(view.subjectsWith(missing).stream().map(BsonString::new).toList());
    Reply reply = update(view.config().clone().append("subjects", subjects));
    if (reply.isError()) {
      throw subjectsError(view, missing, ", and NATS refuses to add that: " + reply.error());
    }
    LOG.info("stream {}: added the subjects {}", stream, String.join(", ", missing));
    return StreamView.of(stream, reply.body());
  }

  /**
   * @param obstacle why Millrace cannot add the subjects, as the end of a sentence; may be empty
   */
  public MillraceException subjectsError(StreamView view, List<String> missing, String obstacle) {

    return Failure.fatal(
        "MR-NATS-SUBJECTS",
        "stream %s at %s has the subjects %s, which do not include %s%s. Run `%s`. If other streams have some of these subjects, see \"Several connectors\" in the guide for mongodb-nats-connector"
            .formatted(
                stream,
                session.where(),
                view.subjects(),
                missing.getFirst(),
                obstacle,
                admin
                    .address()
                    .editCommand(
                        "--subjects "
                            + Shell.quoted(
                                String.join(",", view.subjectsWith(List.of(prefix + ".>")))))));
  }

  private StreamView create(OptionalInt replicas) {
    if (!session.mayCall("STREAM.CREATE." + stream)) {
      throw mayNotCreate();
    }
    Reply reply = new StreamCreation(session, admin).request(replicas);
    int error = reply.errorCode();
    if (error == NatsErrors.STREAM_NAME_IN_USE) {
      // Another process has created the stream in the meantime.
      return admin.find().orElseThrow(() -> admin.refused(reply));
    }
    if (error == NatsErrors.SUBJECTS_OVERLAP) {
      throw Failure.fatal(
          "MR-NATS-SUBJECTS",
          "cannot create stream %s at %s: another stream already has some of the subjects %s.>. To use that stream, give it all of them, and allow the NATS user to publish to %s. Otherwise set another `sink.stream` or NATS_STREAM_NAME"
              .formatted(stream, session.where(), prefix, admin.address().api("STREAM.NAMES")));
    }
    if (error == NatsErrors.NO_REPLICAS) {
      throw Failure.fatal(
          "MR-NATS-REPLICAS",
          "cannot create stream %s with several replicas: NATS at %s is not a cluster. Remove `sink.replicas` or NATS_REPLICAS"
              .formatted(stream, session.where()));
    }
    if (NatsErrors.isAccountLimit(error)) {
      throw accountLimitError(reply.error());
    }
    if (error != 0) {
      throw admin.refused(reply);
    }

    return StreamView.of(stream, reply.body());
  }

  private MillraceException mayNotCreate() {
    return Failure.transientFailure(
        "MR-NATS-PERMISSION",
        "stream %s does not exist at %s, and the NATS user of Millrace may not create it: allow \"%s\" in the user's `publish` permissions, or create the stream: `nats stream add %s --subjects %s --defaults`"
            .formatted(
                stream,
                session.where(),
                admin.address().api("STREAM.CREATE." + stream),
                Shell.word(stream),
                Shell.quoted(prefix + ".>")),
        null);
  }

  private MillraceException accountLimitError(String reason) {
    return Failure.transientFailure(
        "MR-NATS-ACCOUNT-LIMIT",
        "the limits of the NATS account at %s do not let Millrace create stream %s: %s. Raise the limits, or create the stream with a size limit: `nats stream add %s --subjects %s --max-bytes 10GB --defaults`"
            .formatted(
                session.where(), stream, reason, Shell.word(stream), Shell.quoted(prefix + ".>")),
        null);
  }

  /** Returns the error that would prevent creating the stream, if any. Creates nothing. */
  public Optional<MillraceException> creationError(OptionalInt replicas) {
    if (!session.mayCall("STREAM.CREATE." + stream)) {
      return Optional.of(mayNotCreate());
    }
    if (!admin.mayReadAccount()) {
      return Optional.empty();
    }
    BsonDocument account =
        admin.account(new StreamCreation(session, admin).wantedReplicas(replicas));
    BsonDocument limits = account.getDocument("limits", EMPTY_DOCUMENT);
    int streams = account.getNumber("streams", ZERO).intValue();
    int maxStreams = limits.getNumber("max_streams", ZERO).intValue();
    if (limits.getBoolean("max_bytes_required", BsonBoolean.FALSE).getValue()) {
      return Optional.of(accountLimitError("each stream needs a size limit"));
    }
    return maxStreams > 0 && streams >= maxStreams
        ? Optional.of(
            accountLimitError("it already has %d of %d streams".formatted(streams, maxStreams)))
        : Optional.empty();
  }

  /** Whether the user may change the stream's settings. Changes nothing. */
  public boolean mayChange() {
    return session.mayCall("STREAM.UPDATE." + stream);
  }

  private StreamView allowAtomic(StreamView view) {
    if (!mayChange()) {
      Warning.of(
              "MR-NATS-NOT-ATOMIC",
              "stream {} does not allow atomic batches, and the NATS user of Millrace may not change the stream. Millrace sends single messages instead, so a failure can leave part of a batch in the stream",
              stream)
          .advice(
              "To allow atomic batches: `nats stream edit {} --allow-batch`", Shell.word(stream))
          .log(StreamSetup.class);
      return view;
    }
    BsonDocument config = view.config().clone().append("allow_atomic", BsonBoolean.TRUE);
    Reply reply = update(config);
    if (reply.isError()) {
      Warning.of(
              "MR-NATS-NOT-ATOMIC",
              "stream {} does not allow atomic batches, and the server refuses to allow them ({}). Millrace sends single messages instead, so a failure can leave part of a batch in the stream",
              stream,
              reply.error())
          .log(StreamSetup.class);
      return view;
    }
    LOG.info("stream {}: set allow_atomic to true", stream);
    return StreamView.of(stream, reply.body());
  }

  /**
   * Updates the stream's settings. Returns an error reply if the server rejects them for good;
   * retries or throws if the error may be temporary.
   */
  private Reply update(BsonDocument config) {
    Attempts attempts = session.attempts();
    while (true) {
      Reply reply = session.change("STREAM.UPDATE." + stream, config.toJson());
      if (!reply.isError()) {
        return reply;
      }
      switch (attempts.after(NatsErrors.diagnose(reply))) {
        case REPEAT -> {}
        case RECONNECT -> throw admin.refused(reply);
        case BLAME -> {
          return reply;
        }
      }
    }
  }
}
