package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.Commits;
import dev.millrace.table.MissingValues;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * With default settings, a query of a column gives MongoDB's answer, whichever document arrives
 * first. Only a field with several kinds of values may differ, and the sink must then name it.
 */
@NeedsServers
public abstract class QueryContractTest {
  private static final Term TERM = new Term(1);

  /** Sums of doubles depend on their order in the last digits, in MongoDB too. */
  private static final MathContext DIGITS_OF_SUMS = new MathContext(13);

  /** Opens a sink with default settings, on a place that is fresh for each test. */
  protected abstract Sink openSink();

  /**
   * Asks the target for {@code count}, {@code sum}, {@code min} or {@code max} of a field's column.
   *
   * @return the number as text
   */
  protected abstract String ofNumbers(Namespace collection, String function, String field);

  /** Asks for {@code min} or {@code max} of a column of dates, in milliseconds since 1970. */
  protected abstract long ofDates(Namespace collection, String function, String field);

  static IntStream seeds() {
    return IntStream.range(0, Repeats.of(4, 100));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aggregatesEqualThoseOfMongoDb(int seed) {
    List<BsonDocument> documents = ApplicationField.documents(seed, 60);
    Namespace orders = new Namespace(Lab.freshName("queries"), "orders");
    MongoCollection<BsonDocument> source =
        Lab.mongo()
            .client()
            .getDatabase(orders.database())
            .getCollection(orders.collection(), BsonDocument.class);
    source.insertMany(documents);
    try (Sink sink = openSink()) {
      deliver(sink, orders, documents, new Random(seed));
      Map<String, Long> named =
          MissingValues.byField(sink.parts().missingValues().getOrDefault(orders, Map.of()));
      for (ApplicationField field : ApplicationField.ALL) {
        BsonDocument expected = aggregate(source, field.name());
        long missing =
            expected.getNumber("count").longValue()
                - Long.parseLong(ofNumbers(orders, "count", field.name()));
        assertThat(named.getOrDefault(field.name(), 0L))
            .as("missing values of %s that are named", field.name())
            .isEqualTo(missing);
        if (field.content() != ApplicationField.Content.MIXED) {
          assertThat(missing).as("missing values of %s", field.name()).isZero();
          assertSameAnswers(orders, field, expected);
        }
      }
    } finally {
      source.drop();
    }
  }

  /** The first document arrives alone, so that the columns are chosen with the least knowledge. */
  private static void deliver(
      Sink sink, Namespace collection, List<BsonDocument> documents, Random random) {
    Changes changes = new Changes();
    sink.fence(TERM, Optional.empty());
    Parcel batch = sink.newParcel();
    for (int i = 0; i < documents.size(); i++) {
      batch.add(changes.insert(collection, documents.get(i)));
      if (i == 0 || i == documents.size() - 1 || random.nextInt(20) == 0) {
        batch.send(changes.checkpoint(TERM)).await();
        sink.parts().commits().ifPresent(Commits::commit);
        batch = sink.newParcel();
      }
    }
  }

  private static BsonDocument aggregate(MongoCollection<BsonDocument> source, String field) {
    String present = "{$match: {%s: {$ne: null}}}".formatted(field);
    String group =
        "{$group: {_id: 0, count: {$sum: 1}, sum: {$sum: '$%1$s'}, min: {$min: '$%1$s'}, max: {$max: '$%1$s'}}}"
            .formatted(field);
    return source
        .aggregate(List.of(BsonDocument.parse(present), BsonDocument.parse(group)))
        .first();
  }

  private void assertSameAnswers(
      Namespace collection, ApplicationField field, BsonDocument expected) {
    String name = field.name();
    boolean hasDates = field.content() == ApplicationField.Content.DATES;
    for (String function : List.of("min", "max")) {
      BigDecimal found =
          hasDates
              ? BigDecimal.valueOf(ofDates(collection, function, name))
              : new BigDecimal(ofNumbers(collection, function, name));
      assertThat(found)
          .as("%s(%s)", function, name)
          .isEqualByComparingTo(number(expected.get(function)));
    }
    if (!hasDates) {
      assertThat(new BigDecimal(ofNumbers(collection, "sum", name)).round(DIGITS_OF_SUMS))
          .as("sum(%s)", name)
          .isEqualByComparingTo(number(expected.get("sum")).round(DIGITS_OF_SUMS));
    }
  }

  private static BigDecimal number(BsonValue value) {
    return switch (value.getBsonType()) {
      case DATE_TIME -> BigDecimal.valueOf(value.asDateTime().getValue());
      case DOUBLE -> BigDecimal.valueOf(value.asDouble().getValue());
      case DECIMAL128 -> value.asDecimal128().getValue().bigDecimalValue();
      default -> BigDecimal.valueOf(value.asNumber().longValue());
    };
  }
}
