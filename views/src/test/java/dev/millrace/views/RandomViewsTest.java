package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SystemTest;
import dev.millrace.views.query.ViewRules;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random views under random writes and kills must end equal to MongoDB's. */
@NeedsServers
@SystemTest
class RandomViewsTest {
  private static final int VIEWS = 6;
  private static final int ROUNDS = 25;

  static LongStream seeds() {
    Long one = Long.getLong("seed");
    return one != null
        ? LongStream.of(one)
        : LongStream.range(0, Long.getLong("seeds", Repeats.of(3, 6, 200)));
  }

  @ParameterizedTest(name = "-Dseed={0}")
  @MethodSource("seeds")
  void theRowsEqualTheView(long seed) {
    assertThat(firstDifference(seed, new ViewRules.WithoutPauses(), RandomShop::drawView))
        .isEmpty();
  }

  @ParameterizedTest(name = "-Dseed={0}")
  @MethodSource("seeds")
  void theRowsEqualAViewThatReshapesThem(long seed) {
    assertThat(firstDifference(seed, new ViewRules.WithoutPauses(), RandomShop::drawReshapingView))
        .isEmpty();
  }

  @ParameterizedTest(name = "-Dseed={0}")
  @MethodSource("seeds")
  void theRowsEqualAViewThatIsKeptByDifferences(long seed) {
    assertThat(
            firstDifference(
                seed,
                seed % 2 == 0 ? new SmallReserves() : SmallReserves.failing(seed),
                RandomShop::drawTotal))
        .isEmpty();
  }

  @ParameterizedTest(name = "-Dseed={0}")
  @MethodSource("seeds")
  void differencesAlsoServeViewsThatReshapeTheirRows(long seed) {
    assertThat(firstDifference(seed, new SmallReserves(), RandomShop::drawReshapingView)).isEmpty();
  }

  /** {@link DifferencesTest} breaks the rules for the time of a round, which need exact timing. */
  @ParameterizedTest
  @MethodSource("dev.millrace.views.SmallReserves#broken")
  void noticesABrokenRuleOfDifferences(ViewRules broken) {
    assertThat(
            LongStream.range(0, 100)
                .anyMatch(seed -> firstDifference(seed, broken, RandomShop::drawTotal).isPresent()))
        .isTrue();
  }

  /** {@link ViewRulesTest} has them all in each build. */
  static Stream<Named<ViewRules>> brokenRules() {
    return BrokenRule.all()
        .filter(it -> !it.getName().equals(BrokenRule.RARE))
        .limit(Repeats.of(1, Integer.MAX_VALUE));
  }

  @ParameterizedTest
  @MethodSource("brokenRules")
  void noticesABrokenRule(ViewRules broken) {
    assertThat(
            LongStream.range(0, 100)
                .anyMatch(seed -> firstDifference(seed, broken, RandomShop::drawView).isPresent()))
        .isTrue();
  }

  /** {@link ReshapingRulesTest} has them all in each build. */
  @ParameterizedTest
  @Repetition
  @MethodSource("dev.millrace.views.BrokenRule#ofReshapingViews")
  void noticesABrokenRuleOfReshapingViews(ViewRules broken) {
    assertThat(
            LongStream.range(0, 100)
                .anyMatch(seed ->
                    firstDifference(seed, broken, RandomShop::drawReshapingView).isPresent()))
        .isTrue();
  }

  private static Optional<String> firstDifference(
      long seed, ViewRules rules, Function<RandomShop, String> draw) {
    try (Origin origin = new Origin(Lab.mongo(), Lab.freshName("views"))) {
      MongoDatabase database = origin.database();
      RandomShop shop = new RandomShop(seed, database);
      Random random = new Random(seed);
      if (seed % 3 == 2) {
        database.runCommand(
            BsonDocument.parse("{collMod: 'b', changeStreamPreAndPostImages: {enabled: true}}"));
      }
      List<String> views = Stream.generate(() -> draw.apply(shop)).limit(VIEWS).toList();
      try (ViewTables tables =
          rules instanceof SmallReserves
              ? new ViewTables(database, views, rules)
              : ViewTables.withoutDifferences(database, views, rules)) {
        for (int round = 0; round < ROUNDS; round++) {
          play(random, shop, tables);
          Optional<String> difference = tables.difference();
          if (difference.isPresent()) {
            return difference.map(it ->
                shop.definitions.get(it.split(" ")[0]) + ": " + it + " in " + shop.definitions);
          }
        }
        assertThat(tables.delivered).isPositive();
        // Whole reads would hide wrong totals, and a check that finds right ones wrong.
        Optional<String> abandoned =
            tables.abandonedTotals().stream()
                .filter(it -> it.contains("differed") || it.contains("unexpected"))
                .findFirst();
        if (abandoned.isPresent()) {
          return abandoned.map(it -> it + " in " + shop.definitions);
        }
        return views.stream()
            .filter(it -> !tables.compared(it).keySet().equals(tables.table(it).keySet()))
            .map(it -> "verify expects other ids in " + shop.definitions.get(it))
            .findFirst();
      }
    }
  }

  /** A step can read rows that show later writes, whose events then follow in one reply. */
  private static void play(Random random, RandomShop shop, ViewTables tables) {
    for (int bursts = random.nextInt(3); bursts >= 0; bursts--) {
      for (int writes = random.nextInt(5); writes >= 0; writes--) {
        shop.write();
      }
      tables.step();
      if (random.nextInt(12) == 0) {
        tables.kill();
      }
    }
  }
}
