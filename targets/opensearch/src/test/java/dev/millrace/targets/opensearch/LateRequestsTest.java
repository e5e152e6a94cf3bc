package dev.millrace.targets.opensearch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.HttpFaults;
import dev.millrace.writer.storage.Blame;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@OnBothServers
@Repetition(except = "OPENSEARCH")
@GuardsData
class LateRequestsTest extends SearchFixture implements HttpFaults.Protocol {
  private final List<HttpFaults.Request> bulks = new CopyOnWriteArrayList<>();
  @AutoClose private final HttpFaults proxy;

  @SuppressWarnings("this-escape") // no request comes before the test
  LateRequestsTest(Product product) throws IOException {
    super(product);
    proxy = new HttpFaults(live.node(), FaultTrigger.never(), this);
    target = live.target(URI.create(proxy.url()), DocumentIds.MILLRACE);
  }

  @Override
  public String describe(HttpFaults.Request request) {
    if (request.path().endsWith("_bulk")) {
      bulks.add(request);
    }
    return request.method();
  }

  @Override
  public HttpFaults.Answer refuse(HttpFaults.Request request, String error) {
    throw new AssertionError("no request fails");
  }

  private String repeat(HttpFaults.Request bulk) {
    return live.api.send("POST " + bulk.path().substring(1), bulk.body().getBytes(UTF_8));
  }

  @Test
  void aRepeatedRequestDoesNotRestoreADocumentThatItsTransactionDeleted() {
    source.begin();
    insert("{_id: 1}");
    deliver(source.delete(ORDERS, new BsonInt32(1)));

    assertThat(repeat(bulks.getFirst())).contains("version_conflict");
    assertThat(live.ids("orders")).isEmpty();
  }

  @Test
  void anEarlierWriterChangesNothingEvenIfTheServerHasForgottenTheDelete() {
    live.call("PUT ~orders", "{settings: {gc_deletes: '0s'}}");
    insert("{_id: 1}");
    deliver(source.delete(ORDERS, new BsonInt32(2)));
    List<HttpFaults.Request> late = List.copyOf(bulks);
    start(Optional.empty());
    deliver(source.delete(ORDERS, new BsonInt32(1)));
    insert("{_id: 2}");

    assertThat(late)
        .hasSize(2)
        .allSatisfy(it -> assertThat(repeat(it)).contains("invalid_index_name"));
    assertThat(live.ids("orders")).containsExactly("2");
    assertThat(live.call("GET ~*")).hasSize(1);
  }

  @Test
  void replacesADocumentThatAnotherProgramHasGivenAHigherVersion() {
    insert("{_id: 1, n: 1}");
    live.call("PUT ~orders/_doc/1?version_type=external&version=" + (0x79L << 56), "{n: 0}");

    insert("{_id: 1, n: 2}");

    assertThat(differing("{_id: 1, n: 2}")).isEmpty();
  }

  @Test
  void waitsOutAFullDiskWithoutADeadLetterOrASuspension() {
    insert("{_id: 1}");
    live.call("PUT ~orders/_settings", "{'index.blocks.read_only_allow_delete': true}");
    assertThatThrownBy(() -> insert("{_id: 2}"))
        .isInstanceOfSatisfying(
            MillraceException.class,
            it -> {
              assertThat(it.failure())
                  .isInstanceOf(Failure.Transient.class)
                  .returns("MR-SEARCH-FULL", Failure::code);
              assertThat(Blame.isAssigned(it)).isFalse();
            });
    live.call("PUT ~orders/_settings", "{'index.blocks.read_only_allow_delete': null}");
    insert("{_id: 2}");

    assertThat(live.ids("orders")).containsExactly("1", "2");
    assertThat(sink.parts().deadLetters()).isZero();
  }
}
