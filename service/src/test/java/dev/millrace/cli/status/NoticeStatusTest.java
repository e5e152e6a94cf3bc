package dev.millrace.cli.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.api.NoticeInfo;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NoticeStatusTest {
  private static String printed(NoticeInfo... notices) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    new NoticeStatus(
            "shop", List.of(notices), new Listing(new PrintStream(text, true, UTF_8), false, false))
        .printList(NoticeInfo.MISSING_VALUES, "gaps", Stream.of("field a"));
    return text.toString(UTF_8);
  }

  private static NoticeInfo group(String text, String list) {
    return new NoticeInfo(text, List.of("FIELD"), List.of(List.of("a"), List.of("b")), text, list);
  }

  @Test
  void printsTheGroupsOfOneList() {
    assertThat(
            printed(
                group("later", NoticeInfo.POSTPONED_CHANGES),
                group("field a", NoticeInfo.MISSING_VALUES)))
        .isEqualToNormalizingWhitespace(
            """
            gaps in the target of pipeline shop:
            field a
              This is the first of 2 similar messages. They differ in these values:
                FIELD
                a
                b
            """);
  }

  @Test
  void printsEachMessageIfTheInstanceHasNotSentTheGroups() {
    assertThat(printed())
        .isEqualToNormalizingWhitespace("gaps in the target of pipeline shop: field a");
  }
}
