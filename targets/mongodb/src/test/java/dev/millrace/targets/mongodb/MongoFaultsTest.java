package dev.millrace.targets.mongodb;

import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.targets.Target;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.SocketFaults;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;

@GuardsData
class MongoFaultsTest extends FaultContractTest {
  @Override
  protected List<String> passingErrors() {
    return List.of(
        "24", // LockTimeout
        "91", // ShutdownInProgress
        "112", // WriteConflict
        "146", // ExceededMemoryLimit
        "262", // ExceededTimeLimit
        "365", // TemporarilyUnavailable
        "10107", // NotWritablePrimary
        "14031", // OutOfDiskSpace
        "987654");
  }

  /** An election can interrupt a command that has made its change: error 11602. */
  @Override
  protected List<Fault> otherFaults() {
    return List.of(new Fault.AnswerLost(), new Fault.Hangs(), new Fault.AnswerReplaced("11602"));
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws IOException {
    SocketFaults proxy =
        new SocketFaults(Lab.mongo().port(0), trigger::next, port -> new MongoFrames());
    MongoDatabase copy = Lab.mongo().client().getDatabase(name + "_copy");
    MongoDatabase own = Lab.mongo().client().getDatabase(name + "_own");
    return new FaultyTarget() {
      @Override
      public Target target() {
        return new MongoTarget(
            new Secret(MongoFrames.uri(proxy) + "&socketTimeoutMS=5000"),
            MongoPlace.source(),
            Map.of(name, copy.getName()),
            own.getName(),
            true);
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) {
        return copy.getCollection(collection.collection(), BsonDocument.class)
            .find()
            .into(new ArrayList<>());
      }

      @Override
      public void close() {
        proxy.close();
        copy.drop();
        own.drop();
      }
    };
  }
}
