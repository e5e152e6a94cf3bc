package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.views.query.ViewRules;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One story that needs each rule, also those that random writes seldom need. */
@NeedsServers
@GuardsData
class ViewRulesTest {
  private static final List<String> VIEWS = List.of("v", "w");

  private final Origin origin = new Origin(Lab.mongo(), Lab.freshName("rules"));

  @AfterEach
  void dropDatabase() {
    origin.close();
  }

  @Test
  void theRulesKeepTheViewsRight() {
    assertThat(firstDifference(new ViewRules.WithoutPauses())).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("dev.millrace.views.BrokenRule#all")
  void eachRuleIsNeeded(ViewRules broken) {
    assertThat(firstDifference(broken)).isPresent();
  }

  private Optional<String> firstDifference(ViewRules rules) {
    run(
        "{insert: 'orders', documents: [{_id: 1, k: 1}, {_id: 2, k: 2}, {_id: 3, k: 3}, {_id: 4}]}");
    run("{insert: 'lines', documents: [{_id: 1, k: 1, n: [{v: 1}]}]}");
    for (String view : VIEWS) {
      run(
          "{create: '%s', viewOn: 'orders', pipeline: [{$lookup: {from: 'lines', localField: 'k', foreignField: 'k', as: 'l'}}, {$project: {v: '$l.n.v'}}]}"
              .formatted(view));
    }
    try (ViewTables tables = new ViewTables(origin.database(), VIEWS, rules)) {
      List<Runnable> story =
          List.of(
              () -> updateLine("{$set: {'n.0.v': 2}}"),
              () -> updateLine("{$set: {k: 2}}"),
              () -> {
                updateLine("{$set: {k: 4}}");
                // Only the snapshot sees the key between the next two events.
                updateLine("{$set: {k: 3}}");
                tables.snapshotAll();
                updateLine("{$set: {k: 1}}");
              },
              () -> updateLine("{$set: {k: [2, 3]}}"),
              () -> updateLine("{$unset: {k: 1}}"),
              () ->
                  run(
                      "{aggregate: 'orders', pipeline: [{$set: {n: {v: 5}}}, {$out: 'lines'}], cursor: {}}"),
              () -> {
                int before = tables.delivered;
                updateLine("{$set: {'n.v': 6}}");
                while (tables.delivered == before) {
                  tables.step();
                }
                tables.kill();
              });
      for (Runnable writes : story) {
        writes.run();
        Optional<String> difference = tables.difference();
        if (difference.isPresent()) {
          return difference;
        }
      }
      return Optional.empty();
    }
  }

  private void updateLine(String update) {
    run("{update: 'lines', updates: [{q: {_id: 1}, u: %s}]}".formatted(update));
  }

  private void run(String command) {
    origin.database().runCommand(BsonDocument.parse(command));
  }
}
