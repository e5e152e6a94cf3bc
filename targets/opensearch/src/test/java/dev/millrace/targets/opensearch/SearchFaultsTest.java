package dev.millrace.targets.opensearch;

import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Namespace;
import dev.millrace.targets.Target;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.HttpFaults;
import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import tools.jackson.databind.JsonNode;

@OnBothServers
@Repetition(except = "OPENSEARCH")
@GuardsData
class SearchFaultsTest extends FaultContractTest implements HttpFaults.Protocol {
  private final Product product;

  SearchFaultsTest(Product product) {
    this.product = product;
  }

  /** A gateway's statuses, then those of the servers with their types. */
  @Override
  protected List<String> passingErrors() {
    return List.of(
        "429",
        "502",
        "429 es_rejected_execution_exception",
        "429 cluster_block_exception",
        "503 unavailable_shards_exception",
        "400 unheard_of_exception");
  }

  @Override
  protected List<Fault> otherFaults() {
    return List.of(
        new Fault.AnswerLost(),
        new Fault.Hangs(),
        new Fault.AnswerReplaced("504"),
        new Fault.AnswerReplaced("500 node_disconnected_exception"));
  }

  @Override
  public String describe(HttpFaults.Request request) {
    return request.method()
        + " "
        + request
            .path()
            .replaceAll("^/t\\w{8}_|-Writer-\\d+|(?<=agg_out)[-.0-9a-f]*|(?<=_doc)/.*", "");
  }

  /** A bulk request gets status 200, and an error for each item. */
  @Override
  public HttpFaults.Answer refuse(HttpFaults.Request request, String error) {
    String[] parts = error.split(" ");
    int status = Integer.parseInt(parts[0]);
    if (parts.length == 1) {
      return new HttpFaults.Answer(status, Map.of(), "<html>try again later</html>");
    }
    JsonNode failed =
        Json.of("{'status': %s, 'error': {'type': %s, 'reason': 'injected'}}", status, parts[1]);
    List<?> items =
        request
            .body()
            .lines()
            .filter(it -> it.contains("version_type"))
            .map(it -> Map.of("index", failed))
            .toList();
    return items.isEmpty()
        ? new HttpFaults.Answer(status, Map.of(), failed.toString())
        : new HttpFaults.Answer(
            200, Map.of(), Json.of("{'errors': true, 'items': %s}", items).toString());
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws IOException {
    LiveSearch live = new LiveSearch(product);
    HttpFaults proxy = new HttpFaults(live.node(), trigger, this);
    return new FaultyTarget() {
      @Override
      public Target target() {
        return live.target(URI.create(proxy.url()), DocumentIds.MILLRACE);
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) {
        return live.search(collection.collection(), "{_source: {excludes: '_millrace'}}")
            .at("/hits/hits")
            .valueStream()
            .map(it ->
                BsonDocument.parse(it.path("_source").toString())
                    .append("_id", new BsonInt32(it.path("_id").asInt())))
            .toList();
      }

      @Override
      public boolean mergesRenamedRows() {
        return true;
      }

      @Override
      public void close() {
        proxy.close();
        live.close();
      }
    };
  }
}
