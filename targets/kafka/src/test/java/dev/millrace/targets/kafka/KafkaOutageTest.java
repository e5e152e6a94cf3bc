package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.KafkaServer;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/** The broker dies while it is written to. */
@NeedsServers
@GuardsData
class KafkaOutageTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);
  private static final int KILLS = Repeats.of(1, 2);

  @Test
  void eachChangeArrivesOnceAlthoughTheBrokerIsKilled() {
    try (KafkaServer server = KafkaServer.builder().start()) {
      KafkaTarget config = Topics.config(server, "outage", MisfitPolicy.STOP);
      Changes source = new Changes();
      List<Change.Streamed> changes = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        changes.add(source.insert(ORDERS, new BsonDocument("_id", new BsonInt32(i))));
      }
      Optional<Checkpoint> stored = Optional.empty();
      int kills = 0;
      int failures = 0;
      while (stored.isEmpty() || !isAt(stored.get(), changes.getLast())) {
        try (Sink sink = config.open("test")) {
          stored = sink.fence(TERM, stored);
          for (Change.Streamed change : after(stored, changes)) {
            Parcel parcel = sink.newParcel();
            parcel.add(change);
            Delivery delivery = parcel.send(Changes.checkpoint(change, TERM));
            if (kills < KILLS && changes.indexOf(change) % 10 == 5 + kills) {
              kills++;
              server.kill();
              server.restart();
            }
            stored = Optional.of(delivery.await());
          }
        } catch (MillraceException e) {
          assertThat(e.failure()).isInstanceOf(Failure.Transient.class);
          failures++;
        }
      }
      assertThat(kills).isEqualTo(KILLS);
      assertThat(failures).isLessThanOrEqualTo(2 * KILLS);
      List<BsonValue> expected =
          changes.stream().<BsonValue>map(change -> change.event().token().toDocument()).toList();
      assertThat(new Topics(config).events("outage"))
          .extracting(event -> event.get("_id"))
          .isEqualTo(expected);
    }
  }

  private static boolean isAt(Checkpoint checkpoint, Change.Streamed change) {
    return checkpoint.position().equals(change.event().position());
  }

  private static List<Change.Streamed> after(
      Optional<Checkpoint> stored, List<Change.Streamed> changes) {
    return changes.stream()
        .filter(change ->
            stored.isEmpty() || change.event().position().compareTo(stored.get().position()) > 0)
        .toList();
  }
}
