package dev.millrace.tap.singer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.RawValue;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SingerLossesTest {
  private final List<String> found = new ArrayList<>();
  private final SingerLosses losses =
      new SingerLosses((field, loss) -> found.add(field + ": " + loss));

  private void check(String document) {
    losses.check(RawValue.of(BsonDocument.parse(document)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{$date: {$numberLong: '253402300800000'}} | a date outside",
        "[{a: {$date: {$numberLong: '-62135596800001'}}}] | a date outside",
        "{$timestamp: {t: 1, i: 2}} | a BSON timestamp",
        "[{$maxKey: 1}] | MinKey and MaxKey",
        "{$ref: 'a', $id: 1, more: 1} | a DBRef",
      })
  void namesTheFieldOfALossOnce(String value, String loss) {
    check("{_id: 1, v: " + value + "}");
    check("{_id: 2, v: " + value + "}");
    assertThat(found).singleElement().asString().startsWith("v: " + loss);
  }

  @Test
  void findsBytesThatAreNotUtf8() {
    RawValue document = RawValue.of(BsonDocument.parse("{v: 'ab'}"));
    document.bytes()[document.length() - 3] = (byte) 0xff;
    losses.check(document);
    assertThat(found).containsExactly("v: bytes that are not UTF-8 become U+FFFD");
  }

  @Test
  void ordinaryValuesLoseNothing() {
    check(
        "{_id: 1, a: 'é😀', b: '', ref: {$ref: 'a', $id: 1, $db: 'b'}, inner: {_id: 'x'}, c: null}");
    check("{_id: 2.5, a: 1, last: {$date: {$numberLong: '253402300799999'}}}");
    check("{_id: {$numberLong: '3'}, first: {$date: {$numberLong: '-62135596800000'}}}");
    assertThat(found).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 | \"1\"",
        "{n: 1, a: {$oid: '0000000000000000000000ff'}} | {n: 1, a: '0000000000000000000000ff'}",
        "{$binary: {base64: 'AA==', subType: '00'}} | {$binary: {base64: 'AA==', subType: '80'}}",
      })
  void findsKeysThatCanLookTheSame(String first, String second) {
    check("{_id: " + first + "}");
    check("{_id: " + first + "}");
    assertThat(found).isEmpty();
    check("{_id: " + second + "}");
    assertThat(found).singleElement().asString().startsWith("_id: values of different types");
  }
}
