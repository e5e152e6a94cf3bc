package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.MongoServers;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Oplog;
import dev.millrace.testing.Origin;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A line is deleted while the pipeline is stopped, and MongoDB forgets how it was. */
@GuardsData
class FormerKeysTest extends ViewScenario {
  private static MongoServers forgetful;

  @BeforeAll
  static void startServer() {
    forgetful = MongoServers.replicaSet();
  }

  @AfterAll
  static void stopServer() {
    forgetful.close();
  }

  @Override
  MongoServers servers() {
    return forgetful;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyItsViewGetsASnapshotUnlessThereIsAPreImage(boolean hasPreImages) throws Exception {
    Oplog.keepPast(forgetful, 300);
    fillShop();
    run("{collMod: 'lines', changeStreamPreAndPostImages: {enabled: %s}}".formatted(hasPreImages));
    configure(sqlite(""));
    startAndAwaitSnapshots();
    stop();

    delete("lines", 8);
    Oplog.keepPast(forgetful, 0);
    try (Origin origin = new Origin(forgetful, database)) {
      Oplog.awaitTooOld(forgetful, origin, "lines", tick());
      start();
      awaitEqualTables();
      stop();
    }
    assertThat(furtherSnapshots()).isEqualTo(hasPreImages ? List.of() : List.of("bills"));
  }
}
