package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener.Connecting;
import dev.millrace.source.StartFrom;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@NeedsServers
@SystemTest
class ConnectingTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("connecting"));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  private Connecting connect() {
    return connect(r.options().uri() + "&appName=" + r.database);
  }

  private Connecting connect(String uri) {
    return new MongoSourceOpener(r.options(uri)).connect();
  }

  private static Source open(Connecting connecting) {
    return connecting.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
  }

  private boolean isConnected() {
    List<BsonDocument> ours =
        List.of(
            doc("{$currentOp: {idleConnections: true}}"),
            doc("{$match: {appName: '%s'}}".formatted(r.database)));
    return r.client().getDatabase("admin").aggregate(ours).first() != null;
  }

  @Test
  void connectsAtOnceAndDisconnectsIfNoSourceIsOpened() {
    Connecting connecting = connect();
    await().until(this::isConnected);
    connecting.close();
    await().until(() -> !isConnected());
  }

  @Test
  void theStreamBeginsWhenItIsOpenedAndKeepsTheConnection() {
    Connecting connecting = connect();
    await().until(this::isConnected);
    r.in("a").insertOne(doc("{_id: 1}"));
    r.in("a").insertOne(doc("{_id: 2}"));
    try (Source source = open(connecting)) {
      connecting.close();
      r.in("a").insertOne(doc("{_id: 3}"));
      assertThat(take(source, 1).stream().map(Reading::brief)).containsExactly("insert a 3");
    }
  }

  @Test
  void stopsLookingForAServerThatIsAwayWhenItIsClosed() {
    String address = "127.0.0.1:" + Ports.free();
    Connecting connecting =
        connect("mongodb://%s/?serverSelectionTimeoutMS=3600000".formatted(address));
    await().until(() -> isMonitored(address));
    connecting.close();
    await().until(() -> !isMonitored(address));
  }

  /** The driver names its threads after their servers. */
  private static boolean isMonitored(String address) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(it -> it.getName().endsWith(address));
  }

  @Test
  void aServerThatIsAwayIsReportedWhenTheSourceIsOpened() {
    String away = "mongodb://127.0.0.1:%d/?serverSelectionTimeoutMS=50".formatted(Ports.free());
    try (Connecting connecting = connect(away)) {
      assertThatThrownBy(() -> open(connecting))
          .isInstanceOfSatisfying(
              MillraceException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
    }
  }

  @Test
  void aClientThatCannotBeMadeIsReportedWithACode() {
    MongoSourceOpener opener = new MongoSourceOpener(r.options("mongodb://127.0.0.1:port"));
    List<ThrowingCallable> ways =
        List.of(
            () -> opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE),
            () -> open(opener.connect()),
            () -> opener.copying(CopyState.Edits.NONE));
    for (ThrowingCallable way : ways) {
      assertThatThrownBy(way)
          .isInstanceOfSatisfying(
              MillraceException.class, e -> assertThat(e.failure().code()).isEqualTo("MR-CONFIG"));
    }
  }
}
