package dev.millrace.targets.nats;

import static dev.millrace.targets.nats.JetStreamCopyCases.copying;
import static dev.millrace.targets.nats.JetStreamCopyCases.row;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.NatsServerBuilder;
import dev.millrace.lab.Poll;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.Patience;
import io.nats.client.PurgeOptions;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Optional;
import org.bson.BsonInt32;
import org.bson.BsonString;

/** A server whose storage is nearly used up by other messages: one large message fits, not two. */
abstract class FullStorageFixture extends JetStreamFixture {
  static final String LARGE = "x".repeat(600_000);

  /**
   * The subject of the other messages. They are in the same stream, because a starting server may
   * complete a batch before it has counted the other streams.
   */
  static final String BALLAST = "ballast";

  private static final int LIMIT_BYTES = 5_000_000;
  private static final String ACCOUNT =
      """
      no_auth_user: millrace
      accounts { A { jetstream { max_file: %d, max_mem: %<d }
        users: [{ user: millrace, password: p, permissions: { publish: { deny: "%s" } } }] } }
      """;

  enum Limit {
    ACCOUNT,
    /** The user may not read the limit. To Millrace, that is like a limit that was just lowered. */
    HIDDEN_ACCOUNT,
    SERVER
  }

  NatsServer full;

  /** What the checkpoint store has. */
  Checkpoint saved = copying(1);

  JetStreamSink running;

  FullStorageFixture(NatsKind kind) {
    super(kind);
  }

  @Override
  NatsServer server() {
    return full;
  }

  StreamConfiguration.Builder settings() {
    return StreamConfiguration.builder().subjects(stream + ".>", BALLAST);
  }

  /** Starts the server, and a sink that has stored the change 1. */
  void start(Limit limit, StreamConfiguration.Builder settings) throws Exception {
    NatsServerBuilder builder =
        switch (limit) {
          case ACCOUNT -> builder().settings(ACCOUNT.formatted(LIMIT_BYTES, "nothing"));
          case HIDDEN_ACCOUNT -> builder().settings(ACCOUNT.formatted(LIMIT_BYTES, "$JS.API.INFO"));
          case SERVER -> builder().maxFileStore(LIMIT_BYTES);
        };
    full = keep(builder.start());
    StreamReader other = reader();
    other.make(settings);
    for (int i = 0; i < 7; i++) {
      other.publish(BALLAST, new Headers(), LARGE);
    }
    restart();
    store(inserts(1, 1));
  }

  void freeStorage() throws Exception {
    // An account of 2.9 stays full after the purge of a subject.
    StreamReader reader = reader();
    for (MessageInfo message : reader.messagesOf(BALLAST)) {
      reader.manage().deleteMessage(stream, message.getSeq(), false);
    }
  }

  void purge(String subject) throws Exception {
    reader().manage().purgeStream(stream, PurgeOptions.subject(subject));
  }

  List<MessageInfo> messages() throws Exception {
    return reader().messagesOf(stream + ".>");
  }

  /** As a new process after a kill. */
  void restart() {
    Term term = new Term(saved.term().number() + 1);
    running = sink();
    saved = running.fence(term, Optional.of(saved)).orElseThrow().in(term);
  }

  void store(List<? extends Change> changes) {
    saved = publish(changes).await();
  }

  /** Sends a batch with the checkpoint that the engine would give it. */
  Delivery publish(List<? extends Change> changes) {
    Parcel parcel = running.newParcel();
    Checkpoint through = saved;
    for (Change change : changes) {
      parcel.add(change);
      through =
          change instanceof Change.Streamed it
              ? through.at(it.event().position())
              : through.with(copying((int) through.copy().revision() + 1).copy());
    }
    parcel.sendAhead();
    return parcel.send(through);
  }

  void awaitSequence(long sequence) throws Exception {
    StreamReader reader = reader();
    Poll.until(
        Patience.LIMIT,
        () -> reader.has(sequence),
        () -> new IllegalStateException("the stream has no message " + sequence));
  }

  /** What a pipeline delivers of these if it resumes from {@link #saved}. */
  List<Change> remaining(List<? extends Change> changes) {
    return changes.stream()
        .filter(change ->
            !(change instanceof Change.Streamed it)
                || it.event().position().compareTo(saved.position()) > 0)
        .map(Change.class::cast)
        .toList();
  }

  /**
   * The subjects in the stream, in order, without the names of stream and collection, and states.
   */
  List<String> contents() throws Exception {
    return messages().stream()
        .map(it -> it.getSubject().substring(stream.length() + 1).replaceFirst("^docs[.]", ""))
        .filter(it -> !it.equals("$state"))
        .toList();
  }

  static Change largeRow(int id) {
    return rowWith(id, LARGE);
  }

  static Change rowWith(int id, String text) {
    Change.Read it = (Change.Read) row(id);
    RawValue document =
        RawValue.of(it.document().toDocument().append("text", new BsonString(text)));
    return new Change.Read(it.namespace(), it.id(), document, it.generation(), it.copiedAt());
  }

  static Change.Streamed update(int n, int id, String text) {
    return Samples.upsert(n, Operation.UPDATE, new BsonInt32(id), "docs", text);
  }

  @Override
  NatsTarget config(NatsServer at) {
    return config(at, MisfitPolicy.DEAD_LETTER);
  }
}
