package dev.millrace.views.remembered;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.views.plan.Bson;
import dev.millrace.views.query.AffectedRowsUnknownException;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JoinOrderTest {
  private static final String JOIN =
      "{$lookup: {from: 'lines', localField: '_id', foreignField: 'order', as: 'm'%s}}, ";

  private static boolean isGuarded(String ofJoin, String later) {
    List<BsonDocument> stages =
        Bson.stages(BsonArray.parse("[" + JOIN.formatted(ofJoin) + later + "]"));
    return JoinOrder.guarded(stages).get(1).toJson().contains(JoinOrder.IS_OPEN);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          true  | {$replaceWith: {a: {$first: '$m.a'}}}
          true  | {$set: {b: '$m.a'}}, {$replaceWith: {a: {$arrayElemAt: ['$b', 0]}}}
          true  | {$replaceWith: {b: '$m'}}, {$replaceWith: {a: {$last: '$b'}}}
          true  | {$set: {all: '$$ROOT'}}, {$replaceWith: {a: {$last: '$all.m'}}}
          true  | {$replaceWith: {a: {$let: {vars: {b: '$m'}, in: {$first: '$$b'}}}}}
          true  | {$match: {$expr: {$eq: [{$first: '$m.a'}, 1]}}}
          true  | {$unwind: {path: '$m', includeArrayIndex: 'i'}}
          true  | {$lookup: {from: 'b', let: {m: '$m'}, pipeline: [{$set: {a: '$$m'}}], as: 'b'}}, {$set: {a: {$first: '$b.a'}}}
          false | {$replaceWith: {n: {$size: '$m'}, a: {$first: '$tags'}}}
          false | {$set: {n: {$sum: '$m.a'}}}, {$replaceWith: {a: {$first: ['$n']}}}
          false | {$unwind: '$m'}, {$replaceWith: {a: {$first: '$m.tags'}}}
          """)
  void guardsAJoinWhoseMatchesAreReadByPosition(boolean isGuarded, String later) {
    assertThat(isGuarded("", later)).isEqualTo(isGuarded);
  }

  @Test
  void aLimitShowsItsGuardASecondMatch() {
    List<BsonDocument> stages =
        Bson.stages(
            BsonArray.parse(
                "[" + JOIN.formatted(", pipeline: [{$limit: 1}]") + "{$unwind: '$m'}]"));
    assertThat(JoinOrder.guarded(stages).toString()).contains("\"$limit\": 2", JoinOrder.IS_OPEN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$skip: 1}",
        "{$limit: 1}, {$match: {a: 1}}",
        "{$group: {_id: null, a: {$first: '$a'}}}"
      })
  void refusesAChoiceThatNoGuardCanSee(String stages) {
    assertThatThrownBy(() -> isGuarded(", pipeline: [" + stages + "]", "{$unwind: '$m'}"))
        .isInstanceOf(AffectedRowsUnknownException.class);
  }
}
