package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.S3Server;
import dev.millrace.targets.iceberg.RestServer.Fate;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SystemTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.HttpFaults;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the requests to a REST catalog and to S3. */
@NeedsServers
@SystemTest
class CommitCostTest extends LakeFixture implements HttpFaults.Protocol {
  private static S3Server s3;

  private final Queue<String> requests = new ConcurrentLinkedQueue<>();
  private HttpFaults proxy;

  @BeforeAll
  static void startStorage() throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    s3 = S3Server.start();
  }

  @AfterAll
  static void stopStorage() {
    s3.close();
  }

  @BeforeEach
  void moveToS3() throws Exception {
    close();
    String warehouse = S3Server.BUCKET + "/" + IcebergNames.randomId();
    rest = new RestServer(folder, warehouse, s3.icebergProperties());
    rest.onRequest(it -> {
      requests.add(it.getMethod() + " " + it.getRequestURI());
      return Fate.SERVED;
    });
    proxy = new HttpFaults(URI.create(s3.endpoint()), FaultTrigger.never(), this);
    Map<String, String> properties = new HashMap<>(s3.icebergProperties());
    properties.putAll(Map.of("type", "rest", "uri", rest.uri(), "s3.endpoint", proxy.url()));
    lake =
        new TestLake(
            folder,
            "warehouse: '%s', catalog: %s".formatted(warehouse, new Document(properties).toJson()));
  }

  @AfterEach
  void closeProxy() {
    proxy.close();
  }

  @Override
  public String describe(HttpFaults.Request request) {
    requests.add(request.method() + " " + request.path());
    return request.method();
  }

  @Override
  public HttpFaults.Answer refuse(HttpFaults.Request request, String error) {
    throw new AssertionError("no request fails");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  @Repetition(except = "3")
  void aChangedRowCostsAtMostTenRequestsAndAnUnchangedTableNone(int version) {
    start("maintenance: false, format_version: " + version);
    write(put(ITEMS, 1, "a"));
    commit(orders(20, "a"));
    // Some of these commits merge manifests, and some empty a data file.
    for (int id : List.of(1, 2, 3, 3, 4, 1, 5)) {
      requests.clear();
      commit(put(ORDERS, id, "b"));
      assertThat(requests).noneMatch(it -> it.contains("/items"));
      assertThat(requests).filteredOn(it -> !it.contains("millrace_state")).hasSizeBetween(6, 10);
      assertThat(requests).filteredOn(it -> it.contains("millrace_state")).hasSizeBetween(1, 13);
    }
    assertThat(lake.column("orders", "value")).hasSize(20).filteredOn("b"::equals).hasSize(5);
  }
}
