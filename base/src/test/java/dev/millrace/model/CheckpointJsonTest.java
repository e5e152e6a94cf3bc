package dev.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

class CheckpointJsonTest {
  private static final List<String> PIECES =
      List.of("{", "}", "\"", "\\", ", \"collections\": {", "collections", ", ", "ä", "\n", "a");

  private final Random random = new Random(7);

  private String text() {
    return random
        .ints(random.nextInt(5), 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining());
  }

  private String mostlyPlain() {
    return random.nextInt(4) == 0 ? text() : "a.b";
  }

  private CollectionCopy copy() {
    UUID uuid = random.nextInt(8) == 0 ? null : new UUID(random.nextLong(), random.nextLong());
    Generation generation = new Generation(mostlyPlain(), random.nextLong());
    CollectionCopy pending =
        CollectionCopy.pending(uuid, generation, random.nextBoolean())
            .withRanges(List.of(KeyRange.ALL), random.nextLong(3) << random.nextInt(40))
            .withEstimate(random.nextLong(-1, 3));
    return switch (random.nextInt(8)) {
      case 0 -> CollectionCopy.left(generation);
      case 1 -> pending;
      case 2 -> pending.withStatus(CollectionCopy.Status.DONE, Reason.decode(text()));
      default -> pending.done();
    };
  }

  private Checkpoint checkpoint(int count) {
    Map<Namespace, CollectionCopy> collections = new HashMap<>();
    for (int i = 0; i < count; i++) {
      collections.put(new Namespace("d", i + mostlyPlain()), copy());
    }
    TreeSet<String> added = new TreeSet<>(random.nextBoolean() ? Set.of(text()) : Set.of());
    CopyState.Edits edits = new CopyState.Edits(added, new TreeSet<>(), new TreeSet<>());
    return Checkpoint.initial(
            Position.of("8200000001000000012B0229296E04"), new Term(1), text(), text())
        .marked(text())
        .with(
            count < 0
                ? CopyState.NONE
                : new CopyState(true, 1, true, collections, 0, 0, false, edits));
  }

  @Test
  void isTheJsonOfTheDocumentWhateverTheNames() {
    for (int i = 0; i < 2_000; i++) {
      Checkpoint checkpoint = checkpoint(random.nextInt(-1, 4));
      String json = checkpoint.toDocument().toJson(CheckpointJson.LOSSLESS);

      assertThat(Checkpoint.ofJson(json)).isEqualTo(checkpoint);
      assertThat(checkpoint.toJson()).isEqualTo(json);
    }
  }

  @Test
  void readsCollectionsThatAnotherProgramFormatted() {
    Checkpoint checkpoint = checkpoint(20);
    String json = checkpoint.toJson().replace("}, \"d.", "},\n\"d.").replace("\"i\": ", "\"i\":");

    assertThat(Checkpoint.ofJson(json)).isEqualTo(checkpoint);
  }

  @Test
  void readsDamagedTextAsTheDriverDoesOrRefusesItWithACode() {
    String characters = "{}\",:\\ -09aD";
    for (int i = 0; i < 5_000; i++) {
      StringBuilder damaged = new StringBuilder(checkpoint(3).toJson());
      damaged.setCharAt(
          random.nextInt(damaged.length()), characters.charAt(random.nextInt(characters.length())));
      String json = damaged.toString();
      Checkpoint byDriver;
      try {
        byDriver = Checkpoint.of(BsonDocument.parse(json));
      } catch (RuntimeException refused) {
        assertThatThrownBy(() -> Checkpoint.ofJson(json), json).hasMessageContaining("MR-");
        continue;
      }
      assertThat(Checkpoint.ofJson(json)).as(json).isEqualTo(byDriver);
    }
  }

  @Test
  void textThatIsCutIsRefusedWithACode() {
    String json = checkpoint(2).toJson();
    for (int end = 0; end < json.length(); end++) {
      String cut = json.substring(0, end);
      assertThatThrownBy(() -> Checkpoint.ofJson(cut)).hasMessageContaining("MR-STATE-UNREADABLE");
    }
  }

  @Test
  void collectionsThatDidNotChangeAreNotConvertedAgain() {
    Checkpoint first = checkpoint(3);
    String json = first.with(first.copy().unlisted()).toJson();

    assertThat(Checkpoint.ofJson(json).copy().collections()).isSameAs(first.copy().collections());
  }
}
