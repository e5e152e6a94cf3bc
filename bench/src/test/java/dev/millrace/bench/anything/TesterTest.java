package dev.millrace.bench.anything;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.Lab;
import dev.millrace.lab.SinkImage;
import dev.millrace.testing.SystemTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TesterTest {
  /** On the build's version of MongoDB. For long: {@code ./bench/soak anything --minutes 20}. */
  @ParameterizedTest
  @CsvSource({"1, replica-set, postgres", "2, replica-set, nats", "3, shards, sqlite"})
  @SystemTest
  void aShortWalkEndsWithEqualData(long seed, String topology, String sink) {
    assumeFalse(Lab.serversSkipped(), "servers=skip");
    String version = Binaries.version(Binaries.system().mongod()).toString();
    Tester tester =
        new Tester(
            new Choices(version, topology, sink, true, 1),
            System.getProperty("java.class.path"),
            Duration.ZERO,
            System.out::println);

    assertThat(tester.run(seed, 30)).isEmpty();
    assertThat(tester.stepsDone()).isGreaterThan(15);
  }

  @Test
  void shrinksAFailureToTheStepsThatItNeeds() {
    List<Integer> needed = List.of(7, 31, 32, 90);
    assertThat(
            Shrinker.shrink(
                IntStream.range(0, 100).boxed().toList(),
                steps -> Optional.of(steps).filter(it -> it.containsAll(needed)),
                () -> true))
        .isEqualTo(needed);
  }

  @Test
  void noticesARowThatAnArchiveLoses() {
    MongoNamespace orders = new MongoNamespace("shop.orders");
    SinkImage image = new SinkImage();
    ArchivedRows archived = new ArchivedRows();
    image.put(orders, BsonDocument.parse("{_id: 1}"));
    archived.requireAllIn(image);

    image.put(orders, BsonDocument.parse("{_id: 2}"));
    image.remove(orders, new BsonInt32(1));

    assertThatThrownBy(() -> archived.requireAllIn(image)).hasMessageContaining("lost 1 rows");
  }
}
