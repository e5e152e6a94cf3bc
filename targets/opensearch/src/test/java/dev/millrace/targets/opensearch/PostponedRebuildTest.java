package dev.millrace.targets.opensearch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Checkpoint;
import dev.millrace.targets.Rebuild;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.HttpFaults;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
@NeedsServers
class PostponedRebuildTest extends SearchFixture implements HttpFaults.Protocol {
  PostponedRebuildTest() {
    super(Product.OPENSEARCH);
  }

  @Override
  public String describe(HttpFaults.Request request) {
    return request.body().contains("remove_index") ? "swap" : "other";
  }

  @Override
  public HttpFaults.Answer refuse(HttpFaults.Request request, String error) {
    return new HttpFaults.Answer(
        400, Map.of(), Json.of("{'error': {'type': %s}}", error).toString());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsBothIndexesCurrentDuringABackupAndSwapsLater(boolean byCommand) throws IOException {
    FaultTrigger backup =
        new FaultTrigger("swap", 0, new Fault.Refused("snapshot_in_progress_exception"));
    try (HttpFaults proxy = new HttpFaults(live.node(), backup, this)) {
      target = live.target(URI.create(proxy.url()), DocumentIds.MILLRACE);
      insert("{_id: 1}");
      try (Rebuild rebuild = target.parts().rebuilds().orElseThrow().open("test", ORDERS)) {
        String next = rebuild.begin(Optional.empty(), false);
        snapshot("{_id: 1}");
        assertThat(rebuild.poll(next)).isInstanceOf(Rebuild.State.Filling.class);
        Checkpoint stored = insert("{_id: 2}");
        assertThat(live.ids("orders")).containsExactly("1", "2");

        if (byCommand) {
          assertThat(rebuild.completePostponed()).isEmpty();
        }
        assertThat(start(Optional.of(stored)).orElseThrow().copy().isAnyPending()).isFalse();
        insert("{_id: 3}");

        assertThat(live.call("GET ~*").propertyNames()).containsExactly(next);
        assertThat(live.ids("orders")).containsExactly("1", "2", "3");
      }
    }
  }
}
