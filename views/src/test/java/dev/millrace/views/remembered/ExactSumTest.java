package dev.millrace.views.remembered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Tolerance;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.bson.BsonArray;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares random sums with MongoDB's, in type and in all digits. */
@NeedsServers
@GuardsData
class ExactSumTest {
  private static final int GROUPS = 2_000;
  private final Random random = new Random(1);

  private BsonValue term(int kind) {
    return switch (kind) {
      case 0 -> new BsonInt32(random.nextInt());
      case 1 -> new BsonInt64(random.nextLong() >> random.nextInt(64));
      case 2 -> new BsonDouble(random.nextInt(10_000) / 100.0);
      case 3 -> new BsonDouble(random.nextInt(-40, 40) / 4.0);
      case 4 -> new BsonDouble(Math.scalb(random.nextGaussian(), random.nextInt(-60, 60)));
      case 5 ->
          new BsonDecimal128(
              new Decimal128(BigDecimal.valueOf(random.nextInt(), random.nextInt(-3, 6))));
      default -> BsonNull.VALUE;
    };
  }

  private static Tolerance before(String stage) {
    return new Tolerance("v", Bson.stages(BsonArray.parse("[" + stage + "]")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"$sum", "$avg"})
  void aValueThatItIsSureOfIsMongoDbs(String operator) {
    Tolerance none = before("{$set: {v: {$toString: '$v'}}}");
    List<BsonDocument> documents = new ArrayList<>();
    Map<Integer, BsonValue> sure = new HashMap<>();
    for (int group = 0; group < GROUPS; group++) {
      ExactSum sum = new ExactSum(operator.equals("$avg"), none);
      BsonValue passing = group % 9 == 0 ? new BsonDouble(Double.NaN) : term(random.nextInt(7));
      sum.change(passing, 1);
      for (int left = random.nextInt(12); left >= 0; left--) {
        BsonValue term = term(random.nextBoolean() ? group % 7 : group / 7 % 7);
        sum.change(term, 1);
        documents.add(Bson.of("g", new BsonInt32(group)).append("v", term));
      }
      ExactSum restored = new ExactSum(operator.equals("$avg"), none);
      restored.restore(sum.saved().iterator());
      restored.change(passing, -1);
      sure.compute(group, (key, absent) -> restored.value().orElse(null));
    }
    Map<Integer, BsonValue> computed = new HashMap<>();
    try (Origin origin = new Origin(Lab.mongo(), Lab.freshName("sums"))) {
      origin.collection("terms").insertMany(documents);
      origin
          .collection("terms")
          .aggregate(
              List.of(
                  BsonDocument.parse("{$group: {_id: '$g', v: {%s: '$v'}}}".formatted(operator))))
          .forEach(it -> computed.put(it.getInt32("_id").getValue(), it.get("v")));
    }
    assertThat(sure)
        .hasSizeGreaterThan(GROUPS / 2)
        .allSatisfy((group, value) -> assertThat(value).isEqualTo(computed.get(group)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {$sort: {v: -1}} | 0.125 | true
          {$sort: {v: -1}} | 0 | false
          {$match: {v: {$gt: 1}}} | 0.125 | true
          {$match: {v: {$gt: 1}}} | 1 | false
          {$match: {v: 1}} | 1 | false
          {$match: {$expr: {$gt: ['$v', '$w']}}} | 0.125 | false
          {$set: {w: {$subtract: ['$w', 3]}}} | 0.125 | true
          {$set: {w: '$v'}}, {$set: {w: {$subtract: ['$w', 3]}}} | 0.125 | false
          {$group: {_id: '$v'}} | 0.125 | false
          {$sort: {v: -1}} | 1e17 | false
          {$set: {v: {$divide: ['$v', 3]}}} | 0.125 | true
          {$set: {v: {$subtract: ['$v', 3]}}} | 0.125 | false
          {$set: {v: {$round: ['$v', 2]}}} | 0.15 | true
          {$set: {v: {$round: ['$v', 2]}}} | 0.125 | false
          {$set: {v: {$round: [{$divide: ['$v', 2]}, 2]}}} | 0.15 | false
          """)
  void theLastDigitMayDifferUnlessAStageCanMagnifyIt(String stage, double sum, boolean mayDiffer) {
    assertThat(before(stage).accepts(Math.nextDown(sum), Math.nextUp(sum))).isEqualTo(mayDiffer);
  }
}
