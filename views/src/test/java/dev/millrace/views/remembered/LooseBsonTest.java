package dev.millrace.views.remembered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.RawValue;
import dev.millrace.source.Leeway;
import org.bson.BsonDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LooseBsonTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {a: 1, b: 2}                  | {b: 2.0, a: NumberLong(1)}    | false | false | true
          {a: NaN}                      | {a: NaN, b: null}             | true  | true  | false
          {a: NaN, b: 1}                | {b: 1, a: NaN}                | false | false | true
          {a: 0.30000000000000004}      | {a: 0.3}                      | false | true  | true
          {a: 0.30000000000000004}      | {a: 0.3}                      | false | false | false
          {a: 0.3000001}                | {a: 0.3}                      | true  | true  | false
          {a: 9007199254740993}         | {a: 9007199254740992}         | true  | true  | false
          {a: '1'}                      | {a: 1}                        | true  | true  | false
          {a: [1, 2]}                   | {a: [2, 1]}                   | true  | false | true
          {a: [1, 2]}                   | {a: [2, 1]}                   | false | true  | false
          {a: [1, 1, 2]}                | {a: [1, 2, 2]}                | true  | true  | false
          {a: [{s: 0.3, t: 2}, {s: 0.30000000000000004, t: 1}]} | {a: [{s: 0.3, t: 1}, {s: 0.3, t: 2}]} | true | true | true
          """)
  void acceptsWhatTheLeewayAllows(
      String one, String other, boolean order, boolean lastDigits, boolean areEqual) {
    assertThat(
            new LooseBson(new Leeway(order, lastDigits))
                .areEqual(
                    RawValue.of(BsonDocument.parse(one)), RawValue.of(BsonDocument.parse(other))))
        .isEqualTo(areEqual);
  }
}
