package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.OtherConnector;
import dev.millrace.testing.BackgroundWriter;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.connect.sink.SinkRecord;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes a snapshot with the keys of MongoDB's connector, under updates and with a kill. */
@NeedsServers
@GuardsData
class MongoKafkaSnapshotTest extends SwitchFixture {
  private static final int DOCUMENTS = 1_500;

  private void snapshotUnderUpdates(String settings) throws InterruptedException {
    collection("items")
        .insertMany(
            IntStream.range(0, DOCUMENTS)
                .mapToObj(id -> new Document("_id", id).append("name", "item " + id))
                .toList());
    Map<String, String> config =
        mongoKafka("startup.mode=copy_existing scan.limit.documents.per.second=1000 " + settings);
    Random random = new Random(1);
    BackgroundWriter application =
        BackgroundWriter.start(any ->
            collection("items")
                .updateOne(Filters.eq(random.nextInt(DOCUMENTS)), Updates.inc("views", 1)));
    try {
      start(config, 1);
      worker.pollUntil(() -> !records("items").isEmpty());
      worker.loseBatch(0);
      run(config, 1);
    } finally {
      application.stop();
    }
    deliver("items", DOCUMENTS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "updateLookup"})
  void mongoDbsOwnSinkEndsEqualToTheSource(String fullDocument) throws InterruptedException {
    snapshotUnderUpdates("change.stream.full.document=" + fullDocument);
    worker.stopTasks();

    OtherConnector.writeWithMongoKafkaSink(
        Map.of(
            "connection.uri",
            mongo().uri(),
            "topics",
            "copy",
            "database",
            database,
            "change.data.capture.handler",
            "com.mongodb.kafka.connect.sink.cdc.mongodb.ChangeStreamHandler"),
        records("items").stream()
            .map(it ->
                new SinkRecord(
                    "copy", 0, it.keySchema(), it.key(), it.valueSchema(), it.value(), 0))
            .toList());

    assertThat(documents("copy")).hasSize(DOCUMENTS + 1).isEqualTo(documents("items"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUpdateThatThePipelineDropsHidesNoDocument(boolean documentsOnly)
      throws InterruptedException {
    snapshotUnderUpdates(
        "pipeline=[{$match:{operationType:'insert'}}] publish.full.document.only=" + documentsOnly);
    assertThat(ids("items")).hasSize(DOCUMENTS + 1).doesNotHaveDuplicates();
  }

  @Test
  void aLaterSnapshotDelaysNoChangeOfAnotherCollection() {
    collection("staged")
        .insertMany(IntStream.range(0, DOCUMENTS).mapToObj(id -> new Document("_id", id)).toList());
    run(
        mongoKafka(
            "startup.mode=copy_existing scan.limit.documents.per.second=1 pipeline=[{$match:{'ns.coll':{$in:['items','report']},operationType:'insert'}}]"),
        1);
    collection("staged").aggregate(List.of(new Document("$out", "report"))).toCollection();
    worker.pollUntil(() -> !records("report").isEmpty());

    deliver("items", 1);

    assertThat(records("report")).hasSizeLessThan(DOCUMENTS);
  }

  private List<Document> documents(String name) {
    return collection(name).find().sort(new Document("_id", 1)).into(new ArrayList<>());
  }
}
