package dev.millrace.source.mongo.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonValue;
import org.bson.types.ObjectId;
import org.junit.jupiter.api.Test;

class EvenCutsTest {
  @Test
  void dividesAllIntegersWithoutOverflow() {
    assertThat(EvenCuts.between(new BsonInt64(Long.MIN_VALUE), new BsonInt64(Long.MAX_VALUE), 4))
        .containsExactly(
            new BsonInt64(Long.MIN_VALUE / 2 - 1),
            new BsonInt64(-1),
            new BsonInt64(Long.MAX_VALUE / 2));
  }

  @Test
  void givesFewerCutsWhereThereIsNoRoom() {
    assertThat(EvenCuts.between(new BsonInt32(7), new BsonInt64(10), 8))
        .containsExactly(new BsonInt64(8), new BsonInt64(9));
    assertThat(EvenCuts.between(new BsonInt32(7), new BsonInt32(8), 8)).isEmpty();
  }

  @Test
  void givesNoCutsForOtherTypes() {
    assertThat(EvenCuts.between(new BsonInt32(0), new BsonDouble(99.5), 4)).isEmpty();
    assertThat(EvenCuts.between(new BsonInt32(0), new BsonObjectId(), 4)).isEmpty();
  }

  /** MongoDB compares ObjectIds as unsigned bytes. */
  @Test
  void cutsOfObjectIdsAscendBetweenTheirEnds() {
    Random random = new Random(31);
    for (int round = 0; round < 1_000; round++) {
      List<BsonObjectId> ends = Stream.of(objectId(random), objectId(random)).sorted().toList();
      List<BsonObjectId> keys = new ArrayList<>(ends);
      List<BsonValue> cuts = EvenCuts.between(ends.getFirst(), ends.getLast(), 8);
      keys.addAll(1, cuts.stream().map(BsonValue::asObjectId).toList());

      assertThat(keys).hasSize(9).isSorted().doesNotHaveDuplicates();
    }
  }

  private static BsonObjectId objectId(Random random) {
    byte[] bytes = new byte[12];
    random.nextBytes(bytes);
    return new BsonObjectId(new ObjectId(bytes));
  }
}
