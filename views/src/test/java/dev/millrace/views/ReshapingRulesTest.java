package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.testing.SystemTest;
import dev.millrace.views.query.ViewRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** For each rule of views that reshape their rows, the smallest story that needs it. */
@NeedsServers
@SystemTest
class ReshapingRulesTest {
  private static final String BY_DAY =
      "{$group: {_id: {$dateTrunc: {date: '$t', unit: 'day'}}, v: {$sum: '$v'}}}";
  private static final String LINE =
      "{$lookup: {from: 'lines', localField: 'k', foreignField: '_id', as: 'l'}}";

  /** The update is for the document with the id 1. */
  private record Story(String stages, String collection, String update, boolean kills) {}

  private static final Map<String, Story> STORIES =
      Map.of(
          "a row that has left the result stays",
              new Story("{$unwind: '$tags'}", "orders", "{$pop: {tags: 1}}", false),
          "a start knows the rows of the last one",
              new Story("{$unwind: '$tags'}", "orders", "{$pop: {tags: 1}}", true),
          "a query returns only whole groups", new Story(BY_DAY, "orders", "{$inc: {v: 1}}", false),
          "a date is in the middle of its period",
              new Story(BY_DAY, "orders", "{$inc: {v: 1}}", false),
          "a joined document leads to its group",
              new Story(
                  LINE + ", {$group: {_id: '$k', v: {$max: '$l.v'}}}",
                  "lines",
                  "{$inc: {v: 1}}",
                  false),
          "only the first key can change",
              new Story("{$group: {_id: {k: '$k', v: '$v'}}}", "orders", "{$inc: {v: 1}}", false),
          "the text of an ObjectId has one case",
              new Story(
                  "{$set: {o: {$toObjectId: '$s'}}}, {$lookup: {from: 'lines', localField: 'o', foreignField: 'o', as: 'l'}}",
                  "lines",
                  "{$inc: {v: 1}}",
                  false),
          "a first match always exists",
              new Story(
                  LINE
                      + ", {$set: {l: {$first: '$l'}}}, {$lookup: {from: 'lines', localField: 'l.v', foreignField: 'none', as: 'm'}}",
                  "lines",
                  "{$inc: {v: 1}}",
                  false));

  static Stream<Arguments> rules() {
    return BrokenRule.ofReshapingViews().map(it -> Arguments.of(it.getName(), it.getPayload()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rules")
  void eachRuleIsNeeded(String mistake, ViewRules broken) {
    assertThat(difference(STORIES.get(mistake), new ViewRules.WithoutPauses())).isEmpty();
    assertThat(difference(STORIES.get(mistake), broken)).isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$unwind: '$_id'}",
        "{$unwind: '$_id'}, {$project: {_id: 0, tag: '$_id'}}",
        "{$set: {tag: '$_id'}}, {$unwind: '$tag'}, {$set: {_id: '$tag'}}"
      })
  void theRowsOfAnUnwoundKeyLeaveWithTheirGroup(String stages) {
    Story story =
        new Story("{$group: {_id: '$tags'}}, " + stages, "orders", "{$pop: {tags: 1}}", false);

    assertThat(difference(story, new ViewRules.WithoutPauses())).isEmpty();
  }

  private static Optional<String> difference(Story story, ViewRules rules) {
    try (Origin origin = new Origin(Lab.mongo(), Lab.freshName("rules"))) {
      Consumer<String> run = command -> origin.database().runCommand(BsonDocument.parse(command));
      run.accept(
          """
          {insert: 'orders', documents: [
            {_id: 1, k: 1, v: 1, t: {$date: '2026-01-01T00:30:00Z'}, tags: [1, 2], s: 'aBc000000000000000000000'},
            {_id: 2, k: 2, v: 1, t: {$date: '2026-01-01T23:30:00Z'}},
            {_id: 3, k: 2, v: 1, t: {$date: '2026-01-02T00:10:00Z'}},
            {_id: 4, k: 2, v: 1, t: {$date: '2026-01-02T23:30:00Z'}}]}
          """);
      run.accept(
          "{insert: 'lines', documents: [{_id: 1, v: 1, o: {$oid: 'abc000000000000000000000'}}]}");
      run.accept("{create: 'v', viewOn: 'orders', pipeline: [%s]}".formatted(story.stages()));
      try (ViewTables tables =
          ViewTables.withoutDifferences(origin.database(), List.of("v"), rules)) {
        if (story.kills()) {
          tables.kill();
        }
        run.accept(
            "{update: '%s', updates: [{q: {_id: 1}, u: %s}]}"
                .formatted(story.collection(), story.update()));
        return tables.difference();
      }
    }
  }
}
