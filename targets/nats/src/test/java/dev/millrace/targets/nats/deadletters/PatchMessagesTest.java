package dev.millrace.targets.nats.deadletters;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

class PatchMessagesTest {
  private static final List<String> TEXTS =
      List.of("updateDescription", "fullDocument", "{", "}", "\\", "\"fullDocument\": {");

  private final Random random = new Random(1);

  @Test
  void onlyTheTopLevelFieldsDecideWhateverTheUsersTextsAre() {
    for (int round = 0; round < 5_000; round++) {
      BsonDocument event = document(3);
      assertThat(PatchMessages.isPatch(event.toJson().getBytes(StandardCharsets.UTF_8)))
          .as("%s", event)
          .isEqualTo(event.isDocument("updateDescription") && !event.isDocument("fullDocument"));
    }
  }

  private BsonDocument document(int depth) {
    BsonDocument document = new BsonDocument();
    for (int fields = random.nextInt(5); fields > 0; fields--) {
      document.put(
          text(), depth > 0 && random.nextBoolean() ? document(depth - 1) : new BsonString(text()));
    }
    return document;
  }

  private String text() {
    return TEXTS.get(random.nextInt(TEXTS.size()));
  }
}
