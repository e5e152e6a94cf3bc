package dev.millrace.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.source.Leeway;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LooseJsonTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [1, {"a": [2, 3]}, "x"] | ["x", {"a": [3, 2]}, 1.0] | order
          {"sum": 0.6} | {"sum": 0.6000000000000001} | digits
          {"$numberDouble": "1.0"} | {"$numberDouble": "0.9999999999999999"} | digits
          [0.30000000000000004, 0.1] | [0.1, 0.3] | order and digits
          {"sum": 1000000000.01} | {"sum": 1000000000.02} | never
          {"n": 9007199254740993} | {"n": 9007199254740992} | never
          [1, 1, 2] | [1, 2, 2] | never
          [{"a": 1, "b": 2}, {"a": 3, "b": 4}] | [{"a": 1, "b": 4}, {"a": 3, "b": 2}] | never
          {"a": "0.6"} | {"a": "0.6000000000000001"} | never
          {"a": 1} | {"b": 1} | never
          {"$numberDecimal": "1.333333333333333333333333333333333"} | {"$numberDecimal": "1.333333333333333333333333333333334"} | digits
          {"$numberDecimal": "100000000000000.01"} | {"$numberDecimal": "100000000000000.02"} | never
          """)
  void acceptsOnlyWhatTheLeewayAllows(String one, String other, String needs) {
    for (boolean order : List.of(false, true)) {
      for (boolean digits : List.of(false, true)) {
        boolean isAllowed =
            !needs.equals("never")
                && (order || !needs.contains("order"))
                && (digits || !needs.contains("digits"));
        assertThat(
                new LooseJson(new Leeway(order, digits))
                    .areEqual(
                        one.getBytes(StandardCharsets.UTF_8),
                        other.getBytes(StandardCharsets.UTF_8)))
            .isEqualTo(isAllowed);
      }
    }
  }
}
