package dev.millrace.targets.crate;

import dev.millrace.model.Namespace;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.HttpFaults;
import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;

@NeedsCrate
class CrateFaultsTest extends FaultContractTest implements HttpFaults.Protocol {
  @Override
  protected List<String> passingErrors() {
    return List.of("429", "503");
  }

  @Override
  public String describe(HttpFaults.Request request) {
    return BsonDocument.parse(request.body()).getString("stmt").getValue().split(" ")[0];
  }

  @Override
  public HttpFaults.Answer refuse(HttpFaults.Request request, String error) {
    return new HttpFaults.Answer(Integer.parseInt(error), Map.of(), "");
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws IOException {
    LiveCrate crate = new LiveCrate();
    HttpFaults proxy = new HttpFaults(LiveCrate.node(), trigger, this);
    return new FaultyTarget() {
      @Override
      public Target target() {
        return new CrateTarget(
            List.of(URI.create(proxy.url() + "/")),
            Optional.empty(),
            crate.schema(),
            TableOptions.USUAL,
            CrateObjects.DYNAMIC,
            OnMisfit.TEXT);
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) {
        return crate.documents(collection).values().stream()
            .map(it -> BsonDocument.parse(it.toJson()))
            .toList();
      }

      @Override
      public void close() {
        proxy.close();
        crate.close();
      }
    };
  }
}
