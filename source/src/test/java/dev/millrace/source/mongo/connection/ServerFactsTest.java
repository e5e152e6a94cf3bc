package dev.millrace.source.mongo.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoClient;
import dev.millrace.lab.Lab;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

@NeedsServers
@SystemTest
class ServerFactsTest {
  private static final int UNAUTHORIZED = 13;
  private static final int INTERRUPTED_BY_ELECTION = 11602;

  @Test
  void usesTheNameOfTheSetIfTheUserMayNotReadItsId() {
    ServerFacts facts = askWhileTheIdFailsWith(UNAUTHORIZED);
    assertThat(facts.deployment()).isEqualTo(facts.setName());
  }

  @Test
  void reportsATransientErrorWhileReadingTheId() {
    assertThatThrownBy(() -> askWhileTheIdFailsWith(INTERRUPTED_BY_ELECTION))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
  }

  private static ServerFacts askWhileTheIdFailsWith(int code) {
    String failure =
        "{failCommands: ['replSetGetConfig'], appName: 'facts', errorCode: %d}".formatted(code);
    Lab.mongo()
        .failPoint("failCommand", BsonDocument.parse("{times: 1}"), BsonDocument.parse(failure));
    try (MongoClient client = MongoClients.connect(Lab.mongo().uri() + "&appName=facts")) {
      return ServerFacts.ask(client);
    }
  }
}
