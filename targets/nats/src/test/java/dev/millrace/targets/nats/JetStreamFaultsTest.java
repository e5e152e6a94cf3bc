package dev.millrace.targets.nats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.targets.Target;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.LoggedEvents;
import dev.millrace.testing.faults.SocketFaults;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;

@GuardsData
class JetStreamFaultsTest extends FaultContractTest {
  /** From the server's {@code errors.json}. */
  @Override
  protected List<String> passingErrors() {
    return List.of(
        NatsFrames.UNHEARD,
        "10008", // The cluster has no leader.
        "10023", // The server lacks resources.
        "10039", // JetStream is off for the account, as during a reload.
        "10077", // The store has failed.
        "10118", // The stream is offline.
        "10167", // The stream's queue is full.
        "10176", // A batch has waited too long.
        "10210", // Too many batches are open.
        "19999");
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws IOException {
    SocketFaults proxy =
        new SocketFaults(Lab.nats().port(), trigger::next, port -> new NatsFrames());
    return new FaultyTarget() {
      @Override
      public Target target() {
        return new NatsTarget(
            List.of(new Secret("nats://" + proxy.address())),
            name,
            new NatsLogin.None(),
            Optional.empty(),
            true,
            JsonMode.RELAXED,
            1,
            MisfitPolicy.DEAD_LETTER);
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) throws Exception {
        try (StreamReader reader = new StreamReader(Lab.nats(), name)) {
          List<BsonDocument> events =
              reader.messages().stream()
                  .filter(it -> it.getData() != null)
                  .map(it -> BsonDocument.parse(new String(it.getData(), UTF_8)))
                  .filter(it -> it.containsKey("ns"))
                  .toList();
          assertThat(events)
              .filteredOn(it -> it.containsKey("documentKey"))
              .doesNotHaveDuplicates();
          return LoggedEvents.documents(events, collection);
        }
      }

      @Override
      public void close() {
        proxy.close();
      }
    };
  }
}
