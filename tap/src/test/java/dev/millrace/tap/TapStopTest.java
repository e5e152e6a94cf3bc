package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.tap.read.Tables;
import dev.millrace.testing.GuardsData;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A tap that follows changes is meant to be stopped. */
@GuardsData
class TapStopTest extends TapFixture {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hasDeliveredAllOnceItHasCaughtUp(boolean resumes) {
    TapStream orders = stream("orders", TapStream.Method.LOG_BASED);
    insert("orders", "{_id: 1}");
    JsonNode state = resumes ? run(null, orders).state() : MAPPER.createObjectNode();
    insert("orders", "{_id: 'before the start'}");

    try (Tables tables = TapFactory.tables(config())) {
      Tap tap = tap(tables, new TapState(state), out, Tap.SessionPolicy.KEPT, orders);
      CompletableFuture<Void> run =
          CompletableFuture.runAsync(() -> tap.run(true), task -> new Thread(task).start());
      awaitOutput("before the start");
      insert("orders", "{_id: 'after the start'}");
      awaitOutput("after the start");
      tap.stop();
      run.join();

      assertThat(tap.hasDeliveredAll()).isTrue();
    }
  }

  private void awaitOutput(String text) {
    await().until(() -> out.toString(StandardCharsets.UTF_8).contains(text));
  }
}
