package dev.millrace.targets.nats;

import dev.millrace.internal.advice.Shell;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.message.StoredMessage;
import dev.millrace.targets.nats.message.Subjects;
import dev.millrace.targets.nats.stream.RunningPipelines;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.targets.nats.stream.StreamView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;

/**
 * The records of a removed pipeline in JetStream. They are part of the stream's messages, so they
 * can be deleted only with the stream. Closing them closes the session.
 */
record StreamRecords(NatsTarget config, String pipeline, NatsSession session, StreamAdmin admin)
    implements TargetRecords {
  @Override
  public String name() {
    return "NATS at " + session.where();
  }

  @Override
  public List<Table> tables(Set<String> keys) {
    return admin.find().stream()
        .map(it -> it.mark().stream())
        .map(it ->
            new Table(
                "",
                "stream " + it,
                List.of("nats stream rm " + Shell.word(it)),
                "The stream's messages contain the resume position. It can also have the messages of other writers."))
        .toList();
  }

  /** The event does not count if a successor answers, or has written in a newer term. */
  @Override
  public boolean hasCommitEvent(Checkpoint stored) {
    StreamView stream = admin.find().orElse(null);
    return stream != null
        && admin
            .last(new Subjects(config.stream(), config.databaseInSubject()).commit())
            .map(it -> BsonDocument.parse(StoredMessage.of(it).body()))
            .filter(it -> BsonBoolean.TRUE.equals(it.get("consistent")))
            .isPresent()
        && admin.tail(stream).filter(it -> it.term().compareTo(stored.term()) > 0).isEmpty()
        && new RunningPipelines(session).of(stream.mark()).isEmpty();
  }

  /** The event also fences a frozen instance, which expects its own message to be the last one. */
  @Override
  public void withdrawCommitEvent(Term term, Checkpoint stored, Change.Committed withdrawal) {
    try (Sink sink = config.open(pipeline)) {
      Checkpoint last = sink.fence(term, Optional.of(stored)).orElse(stored);
      Parcel batch = sink.newParcel();
      batch.add(withdrawal);
      batch.send(last.in(term)).await();
    }
  }

  @Override
  public List<String> notes() {
    return admin.find().isPresent()
        ? List.of("the earlier commit events, which are messages of the stream")
        : List.of();
  }

  @Override
  public void close() {
    session.close();
  }
}
