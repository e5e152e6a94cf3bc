package dev.millrace.deadletters;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetriedDocumentsTest {
  /** Otherwise its dead letter would keep an old version, and a sweep could remove it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangedRowOfAViewIsNoRetry(boolean isFromStream) {
    BsonValue id = new BsonInt32(1);
    Change.Renewed row =
        new Change.Renewed(
            new Namespace("shop", "v"), RawValue.of(id), null, 1L << 32, isFromStream);
    DeadLetter letter = LoggedDeadLetters.of(row, Optional.of(id), "MR-VIEW-ROW", "it fails");
    RetriedDocuments retries = new RetriedDocuments();
    retries.next((filter, after, limit) -> List.of(letter), Set.of());

    assertThat(retries.arrived(row)).isEqualTo(!isFromStream);
  }
}
