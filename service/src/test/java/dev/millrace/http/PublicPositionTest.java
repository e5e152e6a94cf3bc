package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.model.Position;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.bson.Document;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class PublicPositionTest {
  @Test
  void hasNoIdAndMongoDbResumesFromItWithoutAGap() {
    MongoCollection<Document> users =
        Lab.mongo().client().getDatabase(Lab.freshName("positions")).getCollection("users");
    users.insertOne(new Document("_id", "first"));
    Position event;
    try (var stream = users.watch().cursor()) {
      users.insertOne(new Document("_id", "bo-smith"));
      event = Position.of(stream.next().getResumeToken());
    }
    String id =
        HexFormat.of().withUpperCase().formatHex("bo-smith".getBytes(StandardCharsets.UTF_8));

    Position shown = Position.of(Disclosure.PUBLIC.position(event));

    assertThat(event.data()).contains(id);
    assertThat(shown.data()).doesNotContain(id);
    assertThat(shown.clusterTime()).isEqualTo(event.clusterTime());
    try (var stream = users.watch().startAfter(shown.token()).cursor()) {
      assertThat(Position.of(stream.next().getResumeToken())).isEqualTo(event);
    }
  }
}
