package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.model.Filters;
import dev.millrace.lab.SqliteImage;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * As {@link UpgradeTest}, for what 1.2.0 added: the private paths of owners, the fingerprints of
 * filters, totals by differences, and the names of the tap's streams.
 */
@NeedsServers
@GuardsData
class UpgradeFromB59a5f04Test extends UpgradeFixture {
  @BeforeAll
  void upgrade(@TempDir Path folder) throws Exception {
    restore("b59a5f04", folder);
    collection("shop", "orders").deleteOne(Filters.eq(2));
    // The filter now matches nothing, so Millrace would hold the rows if it took it for a new one.
    collection("shop", "tasks").deleteOne(Filters.eq(0));
    start();
    collection("shop", "orders").insertOne(Document.parse("{_id: 4, city: 'Oslo', n: 16}"));
    relay.awaitDelivered(now());
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "sqlite", "mongodb"})
  void theOwnersPrivatePathsShowWhichFieldsASuccessorWouldExpose(String target) {
    String refusal = "MR-TABLE-FOREIGN: pipeline successor_%s: shop.%s:";
    relay.awaitSaid(refusal.formatted(target, "users"));
    relay.awaitSaid(refusal.formatted(target, "leads"));

    // The successor masks a further field of users, and none of leads.
    assertThat(relay.said())
        .containsPattern(refusal.formatted(target, "users") + ".*other private fields")
        .containsPattern(refusal.formatted(target, "leads") + ".*this pipeline would show");
  }

  @Test
  void anotherProjectionDoesNotCountAsAnotherFilter() throws Exception {
    assertResumed("filtered");
    awaitConsistent("filtered");

    assertThat(relay.said()).doesNotContain("MR-FILTER-HELD");
    assertThat(SqliteImage.read(sqliteFile("filtered")).size(new MongoNamespace("shop", "tasks")))
        .isZero();
  }

  @Test
  void totalsContinueInTheirTables() throws Exception {
    assertResumed("totals");
    awaitConsistent("totals");

    assertThat(pipeline("totals").path("views").findValuesAsString("method"))
        .containsExactly("by differences", "by differences");
    assertThat(ask("totals", "verify")).contains("\"documents\":4,");
  }

  @Test
  void theTapContinuesAStreamUnlessItsNameHasChanged() throws Exception {
    collection("tap", "log").insertOne(new Document("_id", 2));
    String catalog = Files.readString(released.file("catalog.json"));

    assertThat(tappedIds(catalog)).containsExactly("2");
    assertThat(tappedIds(catalog.replace("\"stream\": \"log\"", "\"stream\": \"journal\"")))
        .contains("0", "1", "2");
  }

  private List<String> tappedIds(String catalogText) throws Exception {
    Path catalog = Files.writeString(released.folder.resolve("catalog.json"), catalogText);
    Path config = released.folder.resolve("config.json");
    Files.writeString(config, "{\"connection_string\": \"%s\"}".formatted(released.mongo.uri()));
    return millrace(
            "tap",
            "--config",
            config.toString(),
            "--catalog",
            catalog.toString(),
            "--state",
            file("state.json"))
        .lines()
        .map(JsonMapper.shared()::readTree)
        .filter(message -> message.has("record"))
        .map(message -> message.at("/record/_id").asString())
        .toList();
  }
}
