package dev.millrace.embedded;

import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.SinkContractTest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;

/** A program that stores documents and position together keeps to what every target keeps to. */
class HandlerSinkTest extends SinkContractTest {
  private final DocumentStore store = new DocumentStore();
  private volatile CountDownLatch released = new CountDownLatch(0);
  private final List<HandlerThread> handlers = new ArrayList<>();

  HandlerThread newHandler() {
    return new HandlerThread("test", this::handle, store::position);
  }

  final void handle(ChangeBatch batch) throws InterruptedException {
    released.await();
    store.store(batch);
  }

  @AfterEach
  void closeHandlers() {
    handlers.forEach(HandlerThread::close);
  }

  /** As another process has it. */
  @Override
  protected Sink openSink() {
    handlers.add(newHandler());
    return new HandlerSink(handlers.getLast(), any -> true);
  }

  @Override
  protected Kind kind() {
    return Kind.LOG;
  }

  @Override
  protected void loseAll() {
    store.loseAll();
  }

  @Override
  protected void whileStalled(ThrowingCallable body) throws Throwable {
    released = new CountDownLatch(1);
    try {
      body.call();
    } finally {
      released.countDown();
    }
  }

  /** In the form that other logs have. */
  @Override
  protected List<BsonDocument> events() {
    return store.events().stream().map(HandlerSinkTest::asLogged).toList();
  }

  private static BsonDocument asLogged(ChangeEvent change) {
    String operation =
        switch (change.operation()) {
          case SNAPSHOT_START -> "reset";
          case SNAPSHOT_END -> "swept";
          case DROP_DATABASE -> "dropDatabase";
          default -> change.operation().name().toLowerCase(Locale.ROOT);
        };
    BsonDocument logged =
        new BsonDocument("operationType", new BsonString(operation))
            .append("ns", names(change.namespace()));
    if (change.id() != null) {
      logged.append("documentKey", new BsonDocument("_id", change.id()));
    }
    if (change.document() != null) {
      logged.append("fullDocument", change.document());
    }
    if (change.renamedTo() != null) {
      logged.append("to", names(change.renamedTo()));
    }
    if (change.rawEvent() != null) {
      logged.append("_id", change.rawEvent().get("_id"));
    }
    return logged;
  }

  private static BsonDocument names(Namespace namespace) {
    return new BsonDocument("db", new BsonString(namespace.database()))
        .append("coll", new BsonString(namespace.collection()));
  }

  @Override
  protected BsonDocument asHeld(BsonDocument document) {
    return document;
  }

  @Override
  protected Set<Trait> lacks() {
    return EnumSet.of(
        Trait.FENCES,
        Trait.FENCES_AT_ONCE,
        Trait.NOTICES_LOSS,
        Trait.TAKES_PATCHES,
        Trait.GUARDS_VERSIONS,
        Trait.KEEPS_MISFITS,
        Trait.TELLS_COMMIT_POINTS);
  }
}
