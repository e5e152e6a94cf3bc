package dev.millrace.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.MissingValues;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemarkGroupTest {
  private static Remark lacks(String collection, String field, long count) {
    return new Remark(
        Phrase.of(
            "{collection}: field {field} lacks {}",
            collection,
            field,
            Phrase.counted(count, "value")),
        Phrase.of("Run `x {collection}.{field}`", collection, field));
  }

  private static List<RemarkGroup> groups(Function<String, Remark> remark, String... values) {
    return RemarkGroup.of(Stream.of(values).map(remark).toList());
  }

  @Test
  void givesTheFirstRemarkWithItsRealNamesAboveTheValuesThatDiffer() {
    List<RemarkGroup> groups =
        RemarkGroup.of(
            List.of(
                lacks("shop.a", "type", 1),
                Remark.plain("something else"),
                lacks("shop.a", "address.zip", 1200),
                lacks("shop.b", "größe", 3)));

    assertThat(groups)
        .extracting(RemarkGroup::text)
        .containsExactly("shop.a: field type lacks 1 value. Run `x shop.a.type`", "something else");
    assertThat(groups.getFirst().headings()).containsExactly("COLLECTION", "FIELD", "COUNT");
    assertThat(groups.getFirst().rows())
        .containsExactly(
            List.of("shop.a", "type", "1"),
            List.of("shop.a", "address.zip", "1,200"),
            List.of("shop.b", "größe", "3"));
  }

  @Test
  void commonValuesGetNoColumn() {
    assertThat(groups(it -> lacks(it, "zip", 1), "a", "b", "c"))
        .extracting(RemarkGroup::headings)
        .containsExactly(List.of("COLLECTION"));
  }

  @Test
  void aNameCanLookLikeAnything() {
    String[] names = {"DELETE", "a. Drop it", "{table}", "%s $1", "MR-X: (b, c)", ""};

    assertThat(groups(it -> lacks("a", it, 2), names).getFirst().rows())
        .extracting(List::getFirst)
        .containsExactly(names);
  }

  @Test
  void numbersColumnsOfTheSameKind() {
    assertThat(groups(it -> Remark.of("{table} is {table}", it, it + "_old"), "a", "b", "c"))
        .extracting(RemarkGroup::headings)
        .containsExactly(List.of("TABLE", "TABLE2"));
  }

  @Test
  void keepsTheQuotesOfAnArgument() {
    List<RemarkGroup> groups =
        groups(
            it -> Remark.of("{}", ColumnAdvice.phrase(new Namespace("shop", "a"), it)),
            "it's",
            "b c",
            "$x");

    assertThat(groups.getFirst().rows()).hasSize(3).contains(List.of(Shell.name("shop.a.it's")));
  }

  private static Remark mismatch(String table, String field) {
    return new Remark(
        Phrase.of("field {field} of table {table}", MissingValues.inSentence(field), table),
        ColumnAdvice.phrase(new Namespace("shop", table), field));
  }

  @Test
  void quotedAndPlainNamesShareAGroup() {
    List<RemarkGroup> groups = groups(it -> mismatch("trips", it), "zip", "birth year", "age");

    assertThat(groups).hasSize(1);
    assertThat(groups.getFirst().rows())
        .containsExactly(
            List.of("zip", "shop.trips.zip"),
            List.of("\"birth year\"", "'shop.trips.birth year'"),
            List.of("age", "shop.trips.age"));
    assertThat(groups(it -> mismatch("trips", it), "zip", "birth year").getLast().shortText())
        .isEqualTo("field \"birth year\" of table trips (advice as above)");
  }

  @Test
  void anArgumentThatFollowsFromOtherColumnsGetsNone() {
    RemarkGroup ofTables = groups(it -> mismatch(it, "a.pin"), "x", "y.z", "pin").getFirst();
    RemarkGroup ofFields = groups(it -> mismatch("x", it), "a", "b.c", "x").getFirst();

    assertThat(ofTables.headings()).containsExactly("TABLE");
    assertThat(ofTables.text()).contains("--retype shop.x.a.pin`");
    assertThat(ofFields.headings()).containsExactly("FIELD");
    assertThat(ofFields.text()).contains("--retype shop.x.a`");
  }

  @Test
  void separatesOtherCodesOtherWordsAndPlainTexts() {
    assertThat(groups(it -> Warning.of(it, "it failed").line(), "A", "B", "C")).hasSize(3);
    assertThat(groups(it -> Remark.of("Run {}", it), "a", "b", "c")).hasSize(3);
    assertThat(groups(Remark::plain, "table a is old", "table b is old", "table c is old"))
        .hasSize(3);
  }

  @Test
  void shortensTheSecondOfTwo() {
    assertThat(groups(it -> lacks("a", it, 2), "x", "y", "x"))
        .extracting(RemarkGroup::shortText)
        .containsExactly(
            "a: field x lacks 2 values. Run `x a.x`",
            "a: field y lacks 2 values (advice as above)");
  }

  @Test
  void keepsAnAdviceWithANameThatTheFactLacks() {
    List<RemarkGroup> groups =
        groups(
            it ->
                new Remark(
                    Phrase.of("column {column}", it.toLowerCase(Locale.ROOT)),
                    Phrase.of("Retype {field}", it)),
            "age",
            "zipCode");

    assertThat(groups.getLast().shortText()).isEqualTo("column zipcode. Retype zipCode");
  }

  @Test
  void findsAKnownNameInAServersError() {
    List<RemarkGroup> groups =
        groups(
            it ->
                Remark.of(
                    "{}",
                    Phrase.about(
                        new Namespace("shop", it),
                        "shop.%s: permission denied for table \"%1$s\"".formatted(it))),
            "tab",
            "miss",
            "a+b");

    assertThat(groups)
        .extracting(RemarkGroup::headings)
        .containsExactly(List.of("COLLECTION", "NAME"));
  }
}
