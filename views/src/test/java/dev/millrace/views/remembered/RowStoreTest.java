package dev.millrace.views.remembered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.Leeway;
import dev.millrace.source.mongo.protocol.ReplyRows;
import dev.millrace.testing.SystemTest;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.Parts;
import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.query.ViewWork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A table that gets only the store's changes must equal the store, in memory and in its file. */
class RowStoreTest {
  private static final View VIEW =
      new View(
          new Namespace("shop", "v"),
          List.of(),
          new View.Query(List.of(), null, Map.of(), Leeway.NONE, false),
          new Way.ByRow(true),
          View.Ids.OWN_OR_OF_PART,
          true);

  private final Random random = new Random(1);
  private final Map<Integer, List<Row>> parts = new HashMap<>();
  private final Map<String, Integer> table = new HashMap<>();

  @ParameterizedTest
  @CsvSource({"6, 0, 300", "2000, 9000, 6"})
  void theChangesKeepATableEqual(int count, int padding, int rounds) {
    try (RowStore store = new RowStore(VIEW, new ViewRules())) {
      for (int round = 0; round < rounds; round++) {
        List<Parts.Part> changed = new ArrayList<>();
        for (int part = 0; part < count; part++) {
          if (round == 0 || random.nextInt(3) == 0) {
            parts.put(
                part, Stream.generate(() -> row(count, padding)).limit(random.nextInt(4)).toList());
            changed.add(new Parts.Part(new BsonInt32(part), parts.get(part)));
          }
        }
        if (round % 3 == 0) {
          load(store);
        } else {
          store.replace(changed);
        }
        applyChanges(store);

        assertThat(table).isEqualTo(rowByRow(store));
        assertThat(table.values().stream().sorted().toList())
            .isEqualTo(
                parts.values().stream()
                    .flatMap(List::stream)
                    .map(it -> valueOf(it.document()))
                    .sorted()
                    .toList());
      }
      load(store);
      assertThat(store.hasChanges()).isFalse();
    }
  }

  /** So many sorted runs need more than one merge. */
  @Test
  void aSmallMemoryHoldsManyRows() {
    ViewMemory memory = new ViewMemory(0);
    ViewRules rules =
        new ViewRules() {
          @Override
          public ViewMemory memory() {
            return memory;
          }
        };
    try (RowStore store = new RowStore(VIEW, rules)) {
      readAgainAndAgain(store, 1_500, 4_000, 2);
      store.file().beginIdling();
      assertThat(memory.heldBytes()).isLessThan(256 << 10);
    }
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void repeatedReadsOfFewRowsOpenNoFurtherMaps() {
    try (RowStore store = new RowStore(VIEW, new ViewRules())) {
      readAgainAndAgain(store, 10, 0, 2);
      long maps = store.file().mapCount();
      readAgainAndAgain(store, 10, 0, 100);
      assertThat(store.file().mapCount()).isEqualTo(maps);
    }
  }

  @Test
  @SystemTest
  void repeatedReadsKeepTheFileNearTheSizeOfItsRows() {
    try (RowStore store = new RowStore(VIEW, new ViewRules())) {
      assertThat(readAgainAndAgain(store, 7_000, 2_000, 4)).isBetween(14_000_000L, 42_000_000L);

      // Changes that nothing has taken yet survive the move to another file.
      parts.remove(0);
      load(store);
      load(store);
      applyChanges(store);
      assertThat(table).isEqualTo(rowByRow(store));
    }
  }

  /** Each round leaves a row that never changes again, and so keeps a part of the file in use. */
  @Test
  @SystemTest
  void updatesKeepTheFileFromGrowingWithoutEnd() {
    try (RowStore store = new RowStore(VIEW, new ViewRules())) {
      for (int round = 0; round < 25; round++) {
        store.replace(
            IntStream.concat(IntStream.range(0, 90), IntStream.of(100 + round))
                .mapToObj(it -> new Parts.Part(new BsonInt32(it), List.of(row(1_000_000, 100_000))))
                .toList());
        applyChanges(store);
      }
      assertThat(store.file().fileBytes()).isBetween(11_000_000L, 100_000_000L);
      assertThat(table).isEqualTo(rowByRow(store));
    }
  }

  /** Changes a row before each read, and returns the largest size of the file. */
  private long readAgainAndAgain(RowStore store, int rows, int padding, int reads) {
    for (int part = 0; part < rows; part++) {
      parts.put(part, List.of(row(rows, padding)));
    }
    long largest = 0;
    for (int read = 0; read < reads; read++) {
      parts.put(random.nextInt(rows), List.of(row(rows, padding)));
      load(store);
      applyChanges(store);
      largest = Math.max(largest, store.file().fileBytes());
    }
    assertThat(table).hasSize(rows).isEqualTo(rowByRow(store));
    return largest;
  }

  /** Ids repeat within parts and between them, and some look like those that Millrace makes. */
  private Row row(int ids, int padding) {
    int id = random.nextInt(ids);
    BsonDocument document =
        Bson.of("_id", random.nextInt(5) == 0 ? new BsonString(id + "#row2") : new BsonInt32(id))
            .append("v", new BsonInt32(random.nextInt(ids)))
            .append("padding", new BsonBinary(new byte[padding]));
    return ReplyRows.row(RawValue.of(document).bytes(), 0);
  }

  private void load(RowStore store) {
    try (RowStore.Load load = store.new Load()) {
      parts.forEach(
          (part, rows) -> rows.forEach(it -> load.add(RawValue.of(new BsonInt32(part)), it)));
      load.commit(true);
    }
  }

  private void applyChanges(RowStore store) {
    while (store.hasChanges()) {
      for (ViewWork.RowChange it : store.takeChanges(50)) {
        table.compute(
            CanonicalKey.of(it.id()),
            (id, old) -> it.document() == null ? null : valueOf(it.document()));
      }
    }
  }

  private static Map<String, Integer> rowByRow(RowStore store) {
    Map<String, Integer> rows = new HashMap<>();
    for (Iterator<Row> page = store.after(null); page.hasNext(); ) {
      Row row = page.next();
      assertThat(rows.put(CanonicalKey.of(row.id()), valueOf(row.document()))).isNull();
      page = store.after(row.id().toValue());
    }
    return rows;
  }

  private static int valueOf(RawValue document) {
    return document.toDocument().getInt32("v").getValue();
  }
}
