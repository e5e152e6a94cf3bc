package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.SourceConfig;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.testing.Repository;
import java.lang.reflect.RecordComponent;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A setting that no test combines with a busy snapshot can lose documents unnoticed. */
class SnapshotCoverageTest {
  @Test
  void theDesignNamesATestForEachSettingOfTheSourceAndEachTraitOfASink() {
    String page = Repository.read(Repository.root().resolve("tests/DESIGN.md"));
    int from = page.indexOf("## Snapshots under changes");
    String section = page.substring(from, page.indexOf("\n## ", from));

    assertThat(Stream.concat(settings(), traits()).filter(it -> !section.contains("`" + it + "`")))
        .as("add a Variation, or a Setting of BusySnapshotTest, and list it in tests/DESIGN.md")
        .isEmpty();
  }

  private static Stream<String> settings() {
    return Stream.of(SourceConfig.class, MongoSourceOptions.class, EventRules.class)
        .flatMap(it -> Stream.of(it.getRecordComponents()))
        .map(RecordComponent::getName);
  }

  private static Stream<String> traits() {
    Stream<String> flags = Stream.of(SinkTraits.Flag.values()).map(Enum::name);
    Stream<String> values =
        Stream.of(SinkTraits.class.getRecordComponents())
            .map(RecordComponent::getName)
            .filter(it -> !it.equals("flags"));
    Stream<String> parts =
        Stream.of(SinkParts.class.getMethods())
            .filter(it -> it.getName().matches("with[A-Z].*"))
            .map(it -> it.getParameterTypes()[0].getSimpleName());
    return Stream.of(flags, values, parts).flatMap(it -> it);
  }
}
