package dev.millrace.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NoticeGroupTest {
  private static String lacks(String collection, String field, String amount) {
    return "%s: the column of field %s lacks %s. Run `millrace x %1$s.%2$s`"
        .formatted(collection, field, amount);
  }

  private static List<NoticeGroup> groups(String wording, String... values) {
    return NoticeGroup.of(Stream.of(values).map(it -> wording.replace("%s", it)).toList());
  }

  @Test
  void givesTheAdviceOnceAboveTheValuesThatDiffer() {
    assertThat(
            NoticeGroup.of(
                List.of(
                    lacks("shop.a", "type", "1 value"),
                    "something else",
                    lacks("shop.a", "address.zip", "1,200 values"),
                    lacks("shop.b", "größe", "3 values"))))
        .containsExactly(
            new NoticeGroup(
                lacks("COLLECTION", "FIELD", "COUNT values"),
                List.of("COLLECTION", "FIELD", "COUNT"),
                List.of(
                    List.of("shop.a", "type", "1"),
                    List.of("shop.a", "address.zip", "1,200"),
                    List.of("shop.b", "größe", "3"))),
            new NoticeGroup("something else", List.of(), List.of()));
  }

  @Test
  void keepsCommonValuesInTheText() {
    assertThat(groups(lacks("shop.%s", "zip", "2 values"), "a", "b", "c"))
        .extracting(NoticeGroup::text)
        .containsExactly(lacks("COLLECTION", "zip", "2 values"));
  }

  @Test
  void keepsTheQuotesOfAnArgument() {
    String quoted = Shell.name("shop.it's $x");
    assertThat(groups("the row's cure is `x %s`", "shop.a", quoted, "shop.b").getFirst().rows())
        .containsExactly(List.of("shop.a"), List.of(quoted), List.of("shop.b"));
  }

  @Test
  void separatesOtherCodesOtherWordsAndTextToPaste() {
    assertThat(groups("MR-S%s: it failed", "1", "2", "3")).hasSize(3);
    assertThat(groups("Millrace %s table a", "keeps", "DELETES", "renames")).hasSize(3);
    assertThat(groups("Run db.getCollection(\"%s\").drop()", "a", "b", "c")).hasSize(3);
    assertThat(groups("add:\n    table %s", "a", "b", "c")).hasSize(3);
  }

  @Test
  void leavesTwoNoticesAsTheyAre() {
    assertThat(groups("table %s is old", "a", "b", "a"))
        .extracting(NoticeGroup::text)
        .containsExactly("table a is old", "table b is old");
  }

  @Test
  void omitsRepeatedAdviceButNoNewValue() {
    Notice zip = new Notice(lacks("shop.a", "zip", "2 values"));
    assertThat(new Notice(lacks("shop.a", "age", "1 value")).after(zip))
        .isEqualTo("shop.a: the column of field age lacks 1 value (advice as above)");
    assertThat(
            new Notice("table b is old. Millrace DELETES it")
                .after(new Notice("table a is old. Millrace DELETES it")))
        .endsWith("DELETES it");
    assertThat(zip.after(zip)).isEqualTo(zip.text());
    assertThat(
            new Notice("table b is new. See table y. Drop it")
                .after(new Notice("table a is new. See table x. Drop it")))
        .isEqualTo("table b is new. See table y (advice as above)");
  }
}
