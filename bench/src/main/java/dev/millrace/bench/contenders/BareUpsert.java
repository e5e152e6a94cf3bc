package dev.millrace.bench.contenders;

import dev.millrace.bench.contenders.BareTable.Json;
import dev.millrace.bench.setup.Orders;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.json.JsonMode;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The baseline for SQL targets: upserts prepared JSON, one transaction per batch, without reading
 * or converting documents.
 */
final class BareUpsert implements Contender {
  private static final int BATCH = 5_000;

  private final BareTable.Opener opener;
  private final List<Json> ready = new ArrayList<>();

  BareUpsert(BareTable.Opener opener) {
    this.opener = opener;
  }

  @Override
  public void run(Scenario scenario) throws SQLException {
    if (ready.isEmpty()) {
      prepare(scenario);
    }
    try (BareTable table = opener.open(scenario)) {
      for (long done = 0; done < scenario.events(); done += BATCH) {
        List<String> ids = new ArrayList<>(BATCH);
        List<Json> documents = new ArrayList<>(BATCH);
        for (long i = done; i < Math.min(done + BATCH, scenario.events()); i++) {
          ids.add(Orders.id(i).getValue().toHexString());
          documents.add(ready.get((int) (i % ready.size())));
        }
        table.upsert(ids, documents);
        table.commit();
      }
    }
  }

  private void prepare(Scenario scenario) {
    ReadyJson.read(
        scenario,
        JsonMode.RELAXED,
        (document, utf8) -> ready.add(new Json(utf8, new String(utf8, StandardCharsets.UTF_8))));
  }
}
