package dev.millrace.targets.nats;

import static dev.millrace.targets.TargetTraits.Flag.NEEDS_DOCUMENTS;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Probe;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.targets.nats.connection.NatsProbe;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.StreamAddress;
import dev.millrace.targets.nats.message.MessageKinds;
import dev.millrace.targets.nats.stream.NeededSubjects;
import dev.millrace.targets.nats.stream.StreamAdmin;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The configuration of a NATS JetStream target.
 *
 * @param servers the servers' URLs, such as {@code nats://host:4222}, tried in turn; they may
 *     contain a login
 * @param stream the start of every subject, and the name of the stream if Millrace creates it
 * @param databaseInSubject whether subjects have the database before the collection; required if
 *     the pipeline follows several databases
 * @param replicas the number of replicas, if Millrace creates the stream; empty to let Millrace
 *     choose
 * @param misfits what happens to a change that does not fit in a message
 * @param domain the JetStream domain of the stream; empty to find it
 * @param kinds which messages the pipeline can publish
 */
public record NatsTarget(
    List<Secret> servers,
    String stream,
    NatsLogin login,
    Optional<NatsTls> tls,
    boolean databaseInSubject,
    JsonMode json,
    OptionalInt replicas,
    MisfitPolicy misfits,
    String domain,
    MessageKinds kinds)
    implements Target {
  /** Creates a target for all kinds of messages, which finds its JetStream domain. */
  public NatsTarget(
      List<Secret> servers,
      String stream,
      NatsLogin login,
      Optional<NatsTls> tls,
      boolean databaseInSubject,
      JsonMode json,
      int replicas,
      MisfitPolicy misfits) {
    this(
        servers,
        stream,
        login,
        tls,
        databaseInSubject,
        json,
        OptionalInt.of(replicas),
        misfits,
        "",
        MessageKinds.ALL);
  }

  /** Creates a target that stores rejected documents as dead letters. */
  public NatsTarget(
      List<Secret> servers,
      String stream,
      NatsLogin login,
      Optional<NatsTls> tls,
      boolean databaseInSubject,
      JsonMode json,
      int replicas) {
    this(servers, stream, login, tls, databaseInSubject, json, replicas, MisfitPolicy.DEAD_LETTER);
  }

  @Override
  public String type() {
    return NatsType.NAME;
  }

  @Override
  public Sink open(String pipeline) {
    return JetStreamSink.open(this, pipeline);
  }

  @Override
  public Sink open(SinkContext context) {
    return new JetStreamSink(this, context, System::nanoTime);
  }

  @Override
  public List<Finding> check(Trial trial) {
    return JetStreamCheck.check(this, trial);
  }

  @Override
  public TargetTraits traits() {
    String place =
        servers.stream().map(Secret::reveal).collect(Collectors.toCollection(TreeSet::new))
            + stream;
    return TargetTraits.USUAL
        .without(NEEDS_DOCUMENTS)
        .withExclusive(new Exclusive(NatsType.STREAM.key(), "stream", place))
        .withLastingSettings(List.of(LastingSetting.ofDocuments("sink.json", json)));
  }

  @Override
  public TargetParts parts() {
    return TargetParts.NONE.withDeadLetters(this::deadLetters).withRemovals(this::recordsToRemove);
  }

  @Override
  public Probe probe() {
    return new NatsProbe(servers);
  }

  private DeadLetterStore deadLetters(String pipeline) {
    return JetStreamSink.letters(this, pipeline);
  }

  private Optional<TargetRecords> recordsToRemove(String pipeline) {
    NatsSession session = connect("millrace removal of " + pipeline);
    return Optional.of(
        new StreamRecords(this, pipeline, session, new StreamAdmin(session, neededSubjects())));
  }

  NatsSession connect(String connectionName) {
    return connect(connectionName, new Escalation());
  }

  NatsSession connect(String connectionName, Escalation escalation) {
    return NatsSession.open(
        servers,
        (server, isTlsRequired) -> NatsSecurity.options(this, server, isTlsRequired),
        StreamAddress.of(stream, domain),
        connectionName,
        escalation);
  }

  NeededSubjects neededSubjects() {
    return NeededSubjects.of(stream, databaseInSubject, kinds, misfits == MisfitPolicy.DEAD_LETTER);
  }
}
