package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.DefinitionWriter;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Millrace drops or replaces a time series only if it has created that very one. */
@NeedsServers
@GuardsData
class OwnTimeSeriesTest {
  private static final Namespace SOURCE = new Namespace("shop", "weather");

  private final MongoPlace place = new MongoPlace();
  private final Namespace name = new Namespace(place.database("shop").getName(), "weather");
  private final TargetClient target = new TargetClient(place.config().settings());
  private final DefinitionWriter writer =
      new DefinitionWriter(target, place.config().settings(), "orders", () -> {}, line -> {});
  private final Definition series =
      new Definition(
          name,
          Definition.Kind.TIME_SERIES,
          Optional.empty(),
          BsonDocument.parse("{timeseries: {timeField: 'at'}}"),
          List.of(),
          new Definition.ShardKey.None());

  @AfterEach
  void close() {
    target.close();
    place.drop();
  }

  private List<String> replace() {
    return writer.replace(SOURCE, series, writer.catalog().listed(name));
  }

  private void createWithoutMark() {
    writer.create(series, List.of(Definition.TIME_SERIES));
  }

  private void addMeasurement() {
    place.collection(SOURCE).insertOne(BsonDocument.parse("{at: {$date: 1}}"));
  }

  @Test
  void dropsItsOwn() {
    assertThat(replace()).isEmpty();
    addMeasurement();

    assertThat(writer.dropIfOwn(name)).isTrue();
    assertThat(writer.catalog().listed(name)).isEmpty();
  }

  @Test
  void keepsOneThatAUserHasCreatedInItsPlace() {
    assertThat(replace()).isEmpty();
    place.collection(SOURCE).drop();
    createWithoutMark();

    assertThat(writer.dropIfOwn(name)).isFalse();
    addMeasurement();
    assertThat(replace()).singleElement().asString().contains("is not Millrace's copy");
    assertThat(place.collection(SOURCE).countDocuments()).isOne();
  }

  @Test
  void ownsOnlyAnEmptyOneAfterACrashDuringItsCreation() {
    writer.own().add(series, "creating", SOURCE);
    createWithoutMark();
    assertThat(writer.isOwn(series)).isTrue();

    addMeasurement();
    assertThat(writer.isOwn(series)).isFalse();
  }

  @Test
  void replacesOneThatAnOlderVersionHasMarked() {
    writer.own().add(series, "time series", SOURCE);
    createWithoutMark();
    addMeasurement();

    assertThat(replace()).isEmpty();
    assertThat(writer.own().marks(series)).doesNotContain("time series");
  }
}
