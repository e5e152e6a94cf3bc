package dev.millrace.targets.nats.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredMessageTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | {"updateDescription": {}}
          true  | {"updateDescription": {}, "fullDocument": null}
          true  | {"updateDescription": {"updatedFields": {"fullDocument": {"$date": "no date"}}}}
          false | {"updateDescription": {}, "fullDocument": {}}
          false | {"fullDocument": {"updateDescription": {}}}
          false | {"operationType": "delete"}
          false | no JSON
          """)
  void onlyAnUpdateWithoutItsDocumentIsAPatch(boolean isPatch, String body) {
    assertThat(new StoredMessage(1, "subject", Map.of(), body).isPatch()).isEqualTo(isPatch);
  }
}
