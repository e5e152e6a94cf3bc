package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.SourceConfig;
import dev.millrace.sink.Sink;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.testing.Repository;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A setting that no test combines with a busy snapshot can lose documents unnoticed. */
class SnapshotCoverageTest {
  private static final Pattern KIND_OF_SINK = Pattern.compile("public interface (\\w+Sink)\\b");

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
    Stream<String> options =
        Stream.of(Sink.class.getMethods()).filter(Method::isDefault).map(Method::getName);
    Stream<String> kinds =
        Repository.files(Repository.root().resolve("contracts/src/main/java"), "Sink.java").stream()
            .flatMap(file -> KIND_OF_SINK.matcher(Repository.read(file)).results())
            .map(it -> it.group(1));
    return Stream.concat(options, kinds);
  }
}
