package dev.millrace.model;

import static java.util.regex.Matcher.quoteReplacement;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.CollectionCopy.Status;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checkpoints as the released version, 53cccbb, wrote them. */
class StoredStateTest {
  private static String released() throws IOException {
    try (InputStream in =
        StoredStateTest.class.getResourceAsStream("/released/checkpoint-53cccbb.json")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  @Test
  void theReleasedCheckpointIsReadAndWrittenAsItWas() throws IOException {
    Checkpoint checkpoint = Checkpoint.ofJson(released());
    assertThat(checkpoint.copy().collections())
        .hasSize(5)
        .hasEntrySatisfying(name("pending"), has(Status.PENDING))
        .hasEntrySatisfying(name("unreadable"), has(Status.UNREADABLE))
        .hasEntrySatisfying(name("done"), has(Status.DONE))
        .hasEntrySatisfying(name("view"), has(Status.NOT_COPYABLE))
        .hasEntrySatisfying(name("left"), has(Status.LEFT));
    assertThat(checkpoint.toJson()).isEqualTo(released());
  }

  /** Release 1.3.0 stores one status for all blocked snapshots, and these tags. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the MongoDB user may not read this collection | UNREADABLE
          MR-FILTER-HELD: the changed filter would DELETE every row | FILTER_HELD
          MR-PRIVATE-HELD: a field would be shown | PRIVATE_HELD
          it is replaced, for example by $out | REPLACED
          """)
  void theReasonGivesABlockedSnapshotItsStatus(String reason, Status status) throws IOException {
    String stored = released().replaceFirst("may not be read[^\"]*", quoteReplacement(reason));

    Checkpoint checkpoint = Checkpoint.ofJson(stored);

    assertThat(checkpoint.copy().collections()).hasEntrySatisfying(name("unreadable"), has(status));
    assertThat(checkpoint.toJson()).isEqualTo(stored).contains(reason);
  }

  private static Namespace name(String collection) {
    return new Namespace("shop", collection);
  }

  private static Consumer<CollectionCopy> has(Status status) {
    return copy -> assertThat(copy.status()).isEqualTo(status);
  }

  @Test
  void withoutAFormatItHasTheFirst() throws IOException {
    BsonDocument unnamed = BsonDocument.parse(released());
    unnamed.remove("format");
    assertThat(Format.of(unnamed)).isEqualTo(1);
    assertThat(Checkpoint.of(unnamed)).isEqualTo(Checkpoint.ofJson(released()));
  }

  @Test
  void aNewerFormatIsRefused() throws IOException {
    BsonDocument newer = BsonDocument.parse(released());
    newer.put("format", new BsonInt32(Checkpoint.FORMAT + 1));
    assertThatThrownBy(() -> Checkpoint.of(newer)).hasMessageContaining("MR-STATE-NEWER");
  }
}
