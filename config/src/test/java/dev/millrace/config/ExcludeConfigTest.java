package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.options.Scope;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExcludeConfigTest extends ConfigFixture {
  private ConfigResult read(String source) throws IOException {
    return read(
        "pipelines: [{name: a, source: {uri: 'mongodb://h/shop', %s}, sink: {type: stdout}}]"
            .formatted(source),
        Map.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "exclude: 'sessions,*_old'",
        "exclude: [shop.sessions, shop.*_old]",
        "collections: [orders*], exclude: [orders_old]",
        "databases: all, exclude: ['*.sessions', shop.*_old]"
      })
  void leavesOutNamesAndPatterns(String source) throws IOException {
    Scope scope = valid(read(source)).pipelines().getFirst().source().scope(Set.of());
    assertThat(List.of("orders", "orders_old", "sessions", "tmp.agg_out.1"))
        .filteredOn(name -> scope.includes(new Namespace("shop", name)))
        .containsExactly("orders");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "exclude: '*'",
        "collections: [a1], exclude: a*",
        "databases: all, exclude: sessions"
      })
  void refusesWhatCannotBeMeant(String source) throws IOException {
    assertThat(faults(read(source)))
        .map(ConfigProblem::key)
        .containsExactly("pipelines[0].source.exclude");
  }
}
