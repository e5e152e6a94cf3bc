package dev.millrace.views.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.bson.BsonArray;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrderAdviceTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {$sort: {day: -1}}         | $first: '$a'                           | REPLICA_SET | true
          {$sort: {day: -1}}         | $push: '$a'                            | REPLICA_SET | true
          {$sort: {day: -1, _id: 1}} | $first: '$a'                           | SHARDED     | false
          {$sort: {day: -1}}         | $sum: {$first: '$a'}                   | REPLICA_SET | false
          {$match: {day: 1}}         | $last: '$a'                            | REPLICA_SET | true
          {$match: {day: 1}}         | $push: '$a'                            | REPLICA_SET | false
          {$unset: 'b'}              | $last: '$a'                            | REPLICA_SET | false
          {$unset: 'b'}              | $last: '$a'                            | SHARDED     | true
          {$unset: 'b'}              | $top: {sortBy: {day: 1}, output: '$a'} | REPLICA_SET | true
          {$unset: 'b'}              | $top: {sortBy: {_id: 1}, output: '$a'} | REPLICA_SET | false
          """)
  void warnsOnlyIfTheResultDependsOnAnOpenOrder(
      String before, String accumulator, Topology topology, boolean warns) {
    String stages = "[%s, {$group: {_id: '$key', value: {%s}}}]".formatted(before, accumulator);

    assertThat(OrderAdvice.remedy(Bson.stages(BsonArray.parse(stages)), topology).isPresent())
        .isEqualTo(warns);
  }
}
