package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import dev.millrace.connect.debezium.DebeziumSourceConnector;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigValue;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which collections a connector with a replaced connector's keys publishes, and in how many tasks.
 */
@NeedsServers
@GuardsData
class SelectionTest extends SwitchFixture {
  @Test
  void expressionsSelectSnapshotsChangesAndRenamedCollections() {
    List.of("items", "items_old", "log1", "staged").forEach(name -> insert(name, 1));
    Map<String, String> config =
        debezium(
            "collection.include.list=DB.Items*|DB.log\\d,DB.typo database.include.list=DB,shpo");
    run(config, 2);
    run(config, 1);
    collection("staged").renameCollection(collection("log2").getNamespace());
    List.of("items_old", "log3").forEach(name -> insert(name, 2));
    deliver("items", 2);
    worker.pollUntil(() -> !ids("log2").isEmpty());

    assertThat(Stream.of("items", "items_old", "log1", "log2", "log3").map(this::ids))
        .containsExactly(List.of(1, 2), List.of(), List.of(1), List.of(1), List.of(2));
    assertThat(log())
        .contains(
            "typo` in `collection.include.list` selects no existing collection",
            "`shpo` in `database.include.list`");
  }

  @Test
  void aConnectorOfRelease12KeepsItsListsUntilTheyAreEdited() {
    List.of("items", "users").forEach(name -> insert(name, 1));
    Map<String, String> config = debezium("collection.exclude.list=DB.Users");
    worker.startAsRelease12(new DebeziumSourceConnector(), config);
    awaitSnapshots(1);

    run(config, 1);
    deliver("users", 2);
    assertThat(log()).contains("MR-CONNECT-LISTS: the connector publishes " + database + ".users,");
    run(config, 2);
    deliver("users", 3);

    // As a pattern, this means the same as the former list.
    run(debezium("collection.exclude.list=DB[.]Users"), 1);
    run(config, 1);
    insert("users", 4);
    deliver("items", 2);

    assertThat(ids("users")).containsExactly(1, 2, 3);
    assertThat(ids("items")).containsExactly(1, 2);
    assertThat(worker.records())
        .filteredOn(it -> it.topic().contains("heartbeat"))
        .isNotEmpty()
        .allMatch(it -> it.value() instanceof String);
  }

  @Test
  void theOrderOfAListOfRelease12DoesNotMatter() {
    List.of("items", "items_old", "users").forEach(name -> insert(name, 1));
    worker.startAsRelease12(
        new DebeziumSourceConnector(), debezium("collection.include.list=DB.users,DB.items*"));
    awaitSnapshots(1);

    run(debezium("collection.include.list=DB.items*,DB.users"), 1);
    insert("items_old", 2);
    deliver("items", 2);

    assertThat(ids("items_old")).containsExactly(1, 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEditThatEndsAnExclusionOfRelease12GetsOneWarning(boolean ranUnedited) {
    List.of("items", "secret_keys").forEach(name -> insert(name, 1));
    Map<String, String> config = debezium("collection.exclude.list=DB.secret*");
    worker.startAsRelease12(new DebeziumSourceConnector(), config);
    awaitSnapshots(1);
    if (ranUnedited) {
      run(config, 1);
    }

    Map<String, String> edited = debezium("collection.exclude.list=DB.secre*,DB.logs");
    run(edited, 1);
    run(edited, 1);

    assertThat(log()).containsOnlyOnce("the connector publishes " + database + ".secret_keys,");
  }

  @Test
  void anEditToAnExpressionThatRelease12CannotReadGetsOneWarning() {
    List.of("items", "secret_keys").forEach(name -> insert(name, 1));
    worker.startAsRelease12(
        new DebeziumSourceConnector(), debezium("collection.exclude.list=DB.secret*"));
    awaitSnapshots(1);

    Map<String, String> edited = debezium("collection.exclude.list=DB.secret*,DB.log_[0-9]+");
    run(edited, 1);
    run(edited, 1);

    assertThat(log()).containsOnlyOnce("can publish collections that Millrace 1.2 has left out");
  }

  @Test
  void aRequestForASnapshotGetsAWarningIfSnapshotsAreOff() {
    insert("items", 1);
    run(mongoKafka("startup.mode=copy_existing"), 1);
    worker.stopTasks();
    worker.offsets().put(Map.of("collection", database + ".items"), Map.of("snapshot", "again"));

    run(mongoKafka("startup.mode=latest"), 1);

    assertThat(log()).contains("MR-CONNECT-NO-SNAPSHOT: consumers of " + database + ".items");
  }

  @Test
  void aNewConnectorKeepsDebeziumsHeartbeatsAfterARestart() {
    run(debezium(""), 1);
    run(debezium(""), 1);
    assertThat(worker.records())
        .map(it -> it.valueSchema().name())
        .containsOnly("io.debezium.connector.common.Heartbeat");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSnapshotCanHaveFewerCollectionsThanTheStream(boolean isDebezium) {
    List.of("items", "users").forEach(name -> insert(name, 1));
    run(
        isDebezium
            ? debezium("snapshot.include.collection.list=DB.Items")
            : mongoKafka("copy.existing=true copy.existing.namespace.regex=tems$"),
        1);
    deliver("users", 2);
    assertThat(ids("items")).containsExactly(1);
    assertThat(ids("users")).containsExactly(2);
    assertThat(log()).doesNotContain("MR-CONNECT-NO-SNAPSHOT");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaterSnapshotNamesTheCollectionsThatItLeavesOut(boolean isDebezium) {
    List<String> names = List.of("items", "users");
    names.forEach(name -> insert(name, 1));
    Map<String, String> config =
        isDebezium
            ? debezium("snapshot.include.collection.list=DB.items")
            : mongoKafka("copy.existing=true copy.existing.namespace.regex=items");
    run(config, 1);
    for (String name : names) {
      worker
          .offsets()
          .put(Map.of("collection", database + "." + name), Map.of("snapshot", "again"));
    }

    run(config, 1);

    assertThat(ids("items")).containsExactly(1, 1);
    assertThat(log())
        .containsOnlyOnce("MR-CONNECT-NO-SNAPSHOT")
        .contains("consumers of " + database + ".users can lack");
  }

  @Test
  void aListedCollectionMayBeInADatabaseThatIsCreatedLater() {
    insert("items", 1);
    Map<String, String> config =
        debezium(
            "database.include.list=later capture.scope=database capture.target=later collection.include.list=later.invoices");
    assertThat(new DebeziumSourceConnector().validate(config).configValues())
        .flatMap(ConfigValue::errorMessages)
        .isEmpty();
  }

  @Test
  void collectionsOfOneTopicStayInOneTask() {
    List.of("items", "users", "logs").forEach(name -> insert(name, 1));
    assertThat(start(mongoKafka(""), 3)).isEqualTo(3);
    assertThat(start(mongoKafka("topic.namespace.map={'*':'all'}"), 3)).isEqualTo(1);
  }

  @Test
  void aFieldThatDebeziumsPipelineRemovesIsInNoSnapshot() {
    collection("users")
        .insertOne(new Document("_id", 1).append("hash", "secret").append("name", "Ida"));
    run(debezium("cursor.pipeline=[{$unset:'fullDocument.hash'}]"), 1);
    assertThat(records("users").toString()).contains("Ida").doesNotContain("secret");
  }

  @Test
  void aConnectorOfOneCollectionDoesNotPublishTheDropOfItsDatabase() {
    Map<String, String> config = mongoKafka("collection=items");
    insert("items", 1);
    run(config, 1);
    List<String> ofCollectionStream = new ArrayList<>();
    try (MongoCursor<ChangeStreamDocument<Document>> stream =
        collection("items").watch().cursor()) {
      mongo().client().getDatabase(database).drop();
      stream.forEachRemaining(it -> ofCollectionStream.add(it.getOperationTypeString()));
    }
    insert("items", 2);
    worker.pollUntil(() -> records("items").size() == 2);

    assertThat(ofCollectionStream).containsExactly("drop", "invalidate");
    assertThat(worker.records().toString()).doesNotContain("dropDatabase");
  }

  @ParameterizedTest
  @ValueSource(strings = {"collection.exclude.list=DB.[a-e]", "collection.include.list=DB.[f-h]"})
  void noTaskKeepsACollectionThatTheListsNoLongerSelect(String list) {
    List<String> unwanted = List.of("a", "b", "c", "d", "e");
    Stream.concat(unwanted.stream(), Stream.of("f", "g", "h")).forEach(name -> insert(name, 1));
    run(debezium(""), 3);
    worker.stopTasks();
    unwanted.forEach(name -> insert(name, 2));

    run(debezium(list), 3);
    List.of("f", "g", "h").forEach(name -> deliver(name, 2));

    assertThat(unwanted).map(this::ids).containsOnly(List.of(1));

    // As with the originals, the changes of the time without the collections stay unpublished.
    run(debezium("snapshot.mode=no_data"), 1);
    unwanted.forEach(name -> deliver(name, 3));
    assertThat(unwanted).map(this::ids).containsOnly(List.of(1, 3));
  }
}
