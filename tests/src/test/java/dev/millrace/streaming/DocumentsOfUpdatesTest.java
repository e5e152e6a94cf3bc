package dev.millrace.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.NatsClients;
import dev.millrace.testing.GuardsData;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamState;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which events a log gets for a document that was deleted before its updates were read. */
@GuardsData
class DocumentsOfUpdatesTest extends RelayFixture {
  private Relay instance(String setUp) {
    String pipeline = intoStream();
    return switch (setUp) {
      case "variables" -> relay();
      case "lookup" ->
          relay("relay", pipeline.replace("source: {", "source: {full_document: lookup, "));
      default -> relay("relay", pipeline);
    };
  }

  @ParameterizedTest
  @CsvSource({
    "file, true, insert update update delete",
    "variables, true, insert update update delete",
    "lookup, true, insert delete delete delete",
    "file, false, insert delete delete delete"
  })
  void usesPostImagesUnlessTheFileAsksForLookups(String setUp, boolean hasImages, String expected)
      throws Exception {
    mongo()
        .client()
        .getDatabase(database)
        .runCommand(
            BsonDocument.parse(
                "{create: 'jobs', changeStreamPreAndPostImages: {enabled: %s}}"
                    .formatted(hasImages)));
    Relay relay = instance(setUp).inThisJvm();
    relay.run();
    settle(relay);

    MongoCollection<BsonDocument> jobs = collection("jobs");
    BsonDocument job = BsonDocument.parse("{_id: 1}");
    try (ClientSession session = mongo().client().startSession()) {
      session.startTransaction();
      jobs.insertOne(session, job);
      jobs.updateOne(session, job, BsonDocument.parse("{$set: {state: 'started'}}"));
      jobs.updateOne(session, job, BsonDocument.parse("{$set: {state: 'finished'}}"));
      jobs.deleteOne(session, job);
      session.commitTransaction();
    }
    settle(relay);

    JetStreamManagement streams = keep(NatsClients.connect(nats().url())).jetStreamManagement();
    List<String> operations = new ArrayList<>();
    StreamState state = streams.getStreamInfo(stream).getStreamState();
    for (long n = state.getFirstSequence(); n <= state.getLastSequence(); n++) {
      String subject = streams.getMessage(stream, n).getSubject();
      if (subject.startsWith(stream + ".jobs.") && subject.endsWith(".1")) {
        operations.add(subject.split("\\.", -1)[2]);
      }
    }
    assertThat(String.join(" ", operations)).isEqualTo(expected);
  }
}
