package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.SinkContext;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.SocketFaults;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors that last, and waits that only the engine ends. */
@NeedsServers
@GuardsData
class MongoRecoveryTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);

  private final MongoPlace place = new MongoPlace();
  private final Changes source = new Changes();
  private final AtomicLong nanos = new AtomicLong();
  private final Escalation escalation = new Escalation(nanos::get, pause -> {});
  private final AtomicInteger failures = new AtomicInteger();

  private SocketFaults failing(String request, int times, Fault fault) throws IOException {
    return new SocketFaults(
        Lab.mongo().port(0),
        it ->
            it.equals(request) && failures.incrementAndGet() <= times
                ? Optional.of(fault)
                : Optional.empty(),
        port -> new MongoFrames());
  }

  private Sink open(SocketFaults proxy) {
    Sink sink =
        place.config(MongoFrames.uri(proxy)).open(SinkContext.of("test").withWatchdog(escalation));
    escalation.connected();
    return sink;
  }

  /** Connects, inserts a document, and returns the suspended collections. */
  private Set<Namespace> insert(SocketFaults proxy) {
    try (Sink sink = open(proxy)) {
      sink.fence(TERM, Optional.empty());
      Parcel batch = sink.newParcel();
      batch.add(source.insert(ORDERS, BsonDocument.parse("{_id: 1, value: 'a'}")));
      batch.send(source.checkpoint(TERM).with(CopyStates.copied(ORDERS))).await();
      return sink.parts().suspended().keySet();
    }
  }

  @ParameterizedTest
  @CsvSource({"insert orders, 146", "create orders, 987654", "update state, 365"})
  void repeatsARefusedRequestOnTheSameConnection(String request, String code) throws IOException {
    try (SocketFaults proxy = failing(request, 2, new Fault.Refused(code))) {
      assertThat(insert(proxy)).isEmpty();
      assertThat(failures).hasValueGreaterThan(2);
      assertThat(MongoPlace.values(place.collection(ORDERS))).containsExactly("1 a");
    }
  }

  @Test
  void suspendsACollectionOnlyIfAnUnknownErrorPersists() throws IOException {
    try (SocketFaults proxy =
        failing("insert orders", Integer.MAX_VALUE, new Fault.Refused("987654"))) {
      assertThatThrownBy(() -> insert(proxy)).hasMessageContaining("987654");
      nanos.addAndGet(Escalation.PATIENCE.toNanos());
      assertThat(insert(proxy)).containsExactly(ORDERS);
    }
  }

  @Test
  void endsAHangingStartWhenClosed() throws IOException {
    try (SocketFaults proxy = failing("find state", 1, new Fault.Hangs())) {
      Sink sink = open(proxy);
      Future<?> start = CompletableFuture.runAsync(() -> sink.fence(TERM, Optional.empty()));
      await().until(() -> failures.get() == 1);
      sink.close();
      await().until(start::isDone);
      assertThat(start.exceptionNow()).hasMessageContaining("was closed");
    }
  }
}
