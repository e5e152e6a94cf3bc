package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.MongoServers;
import dev.millrace.settings.Secret;
import dev.millrace.source.Subset;
import dev.millrace.tap.read.Tables;
import dev.millrace.testing.SystemTest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A user who may read {@code orders}, may only write {@code log}, and cannot see the third. */
@SystemTest
class TapLimitedUserTest extends TapFixture {
  private static MongoServers servers;

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().auth().start();
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @Override
  MongoServers mongo() {
    return servers;
  }

  @BeforeEach
  void createUser() {
    List.of("orders", "log", "salaries").forEach(it -> insert(it, "{_id: 1, n: 1}"));
    servers.runOnPrimary(
        BsonDocument.parse(
            """
            {createRole: '%1$s', roles: [], privileges: [
              {resource: {db: '%1$s', collection: 'orders'}, actions: ['find']},
              {resource: {db: '%1$s', collection: 'log'}, actions: ['insert']}]}
            """
                .formatted(database)));
    servers.runOnPrimary(
        BsonDocument.parse("{createUser: '%1$s', pwd: 'p', roles: ['%1$s']}".formatted(database)));
  }

  private TapConfig limited() {
    return config().connectingTo(new Secret(servers.uri(database, "p", database)));
  }

  private Told runLimited(TapStream stream) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Tables tables = TapFactory.tables(limited())) {
      TapState state = new TapState(MAPPER.createObjectNode());
      TapFactory.tap(limited(), tables, state, List.of(stream), out, Tap.SessionPolicy.KEPT)
          .run(false);
    }
    return Told.of(out.toString(StandardCharsets.UTF_8));
  }

  @Test
  void discoveryListsWhatTheUserMayRead() {
    try (Tables tables = TapFactory.tables(limited())) {
      JsonNode streams =
          MAPPER
              .readTree(Discovery.catalog(tables, limited(), MeltanoSelection.UNKNOWN))
              .path("streams");

      assertThat(streams.findValuesAsString("table_name")).containsExactly("orders");
      assertThat(streams.at("/0/metadata/0/metadata").toString())
          .contains("\"row-count\":1", "\"valid-replication-keys\":[\"_id\"]");
    }
  }

  @Test
  void theRefusalOfLogBasedOffersTheMethodsThatWork() {
    assertThatThrownBy(() -> runLimited(stream("orders", TapStream.Method.LOG_BASED)))
        .hasMessageContainingAll("MR-SOURCE-PRIVILEGE", "FULL_TABLE and INCREMENTAL")
        .hasMessageNotContaining("readWrite");

    assertThat(runLimited(stream("orders", TapStream.Method.FULL_TABLE)).ids("orders"))
        .containsExactly("1");
    assertThat(
            runLimited(stream("orders", TapStream.Method.INCREMENTAL, "n", Subset.ALL))
                .ids("orders"))
        .containsExactly("1");
  }
}
