package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Setting;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The page of each target lists the settings that its type declares. */
class TargetPagesTest {
  private static final String BEGIN =
      "<!-- These lines come from the code: ./try TargetPagesTest -Dwrite.docs -->\n";
  private static final String END = "<!-- end -->\n";
  private static final Pattern LIST = Pattern.compile("(?s)" + BEGIN + ".*?" + END);

  /** A page of the manual, as seen from the root of the repository. */
  private static final Pattern LINK = Pattern.compile("]\\((?=docs/)");

  private static final int WIDTH = 120;

  /** Write them again after a change: {@code ./try TargetPagesTest -Dwrite.docs}. */
  @Test
  void thePageOfEachTargetListsItsSettings() throws IOException {
    for (TargetType type : TargetTypes.all()) {
      Path page = Repository.root().resolve("targets/%s/README.md".formatted(type.name()));
      String list = BEGIN + settings(type) + END;
      String text = Repository.read(page);
      assertThat(text).as("the place of the settings in %s", page).containsPattern(LIST);
      String written = LIST.matcher(text).replaceFirst(Matcher.quoteReplacement(list));
      if (System.getProperty("write.docs") != null) {
        Files.writeString(page, written);
      }
      assertThat(Repository.read(page))
          .as("%s; `./try TargetPagesTest -Dwrite.docs` writes it again", page)
          .isEqualTo(written);
    }
  }

  @Test
  void aTargetWithTypedColumnsNamesPlainJsonAsItsDefault() {
    assertThat(TargetTypes.all())
        .filteredOn(type -> settings(type).contains("- `columns` (typed)"))
        .isNotEmpty()
        .allSatisfy(type -> assertThat(settings(type)).contains("- `json` (plain;"));
  }

  private static String settings(TargetType type) {
    StringBuilder list = new StringBuilder();
    for (Setting<?> setting : type.settings()) {
      String usual =
          setting.isRequired()
              ? " (required)"
              : setting.defaultText().isEmpty() ? "" : " (" + setting.defaultText() + ")";
      String text = "- `%s`%s: %s".formatted(setting.key(), usual, setting.description());
      list.append(wrapped(LINK.matcher(text).replaceAll("](../../")));
    }
    return list.toString();
  }

  /** A link may stand beyond the width: it is one word. */
  private static String wrapped(String text) {
    StringBuilder wrapped = new StringBuilder();
    int at = 0;
    for (String word : text.split(" ")) {
      if (at > 0 && at + 1 + word.length() > WIDTH) {
        wrapped.append("\n ");
        at = 1;
      }
      wrapped.append(at == 0 ? "" : " ").append(word);
      at += word.length() + 1;
    }
    return wrapped.append('\n').toString();
  }
}
