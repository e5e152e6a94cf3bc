package dev.millrace.docs;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Setting;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page of each target lists the settings that its type declares, and links to shared ones. */
class TargetPagesTest {
  private static final String BEGIN =
      "<!-- These lines come from the code: ./try TargetPagesTest -Dwrite.docs -->\n";
  private static final String END = "<!-- end -->\n";
  private static final Pattern LIST = Pattern.compile("(?s)" + BEGIN + ".*?" + END);

  /** A page of the manual, as seen from the root of the repository. */
  private static final Pattern LINK = Pattern.compile("]\\((?=docs/)");

  private static final Pattern SEE = Pattern.compile(": see `(\\w+)`");

  private static final String SHARED_LINK =
      "[as for other targets](../../docs/reference/configuration.md#shared-settings)";

  private static final int WIDTH = 120;

  /** Write them again after a change: {@code ./try TargetPagesTest -Dwrite.docs}. */
  @Test
  void thePageOfEachTargetListsItsSettings() throws IOException {
    Set<Entry> shared = shared();
    for (TargetType type : TargetTypes.all()) {
      String own = lines(entries(type).filter(entry -> !shared.contains(entry)));
      String keys =
          entries(type)
              .filter(shared::contains)
              .map(entry -> "`" + entry.key() + "`")
              .collect(joining(", "));
      String others = keys.isEmpty() ? "" : wrapped("- %s: %s.".formatted(keys, SHARED_LINK));
      assertLists("targets/%s/README.md".formatted(type.name()), own + others);
    }
  }

  @Test
  void theConfigurationListsTheSettingsThatTargetsShare() throws IOException {
    assertLists("docs/reference/configuration.md", lines(shared().stream()));
  }

  @Test
  void aTargetWithTypedColumnsNamesPlainJsonAsItsDefault() {
    assertThat(TargetTypes.all())
        .filteredOn(type -> settings(type).contains("- `columns` (typed)"))
        .isNotEmpty()
        .allSatisfy(type -> assertThat(settings(type)).contains("- `json` (plain;"));
  }

  private static void assertLists(String path, String lines) throws IOException {
    Path page = Repository.root().resolve(path);
    String text = Repository.read(page);
    assertThat(text).as("the place of the settings in %s", page).containsPattern(LIST);
    String written = LIST.matcher(text).replaceFirst(Matcher.quoteReplacement(BEGIN + lines + END));
    if (System.getProperty("write.docs") != null) {
      Files.writeString(page, written);
    }
    assertThat(Repository.read(page))
        .as("%s; `./try TargetPagesTest -Dwrite.docs` writes it again", page)
        .isEqualTo(written);
  }

  /**
   * The entries that several targets have word for word. A key with two such entries stays on the
   * targets' pages, because a link could not say which one applies. So does an entry that only
   * refers to one that is not shared.
   */
  private static Set<Entry> shared() {
    List<Entry> all = TargetTypes.all().stream().flatMap(TargetPagesTest::entries).toList();
    List<Entry> repeated =
        all.stream().filter(entry -> Collections.frequency(all, entry) > 1).distinct().toList();
    List<String> keys = repeated.stream().map(Entry::key).toList();
    return repeated.stream()
        .filter(entry -> Collections.frequency(keys, entry.key()) == 1)
        .filter(entry -> keys.containsAll(entry.seeAlso()))
        .collect(toCollection(LinkedHashSet::new));
  }

  private static Stream<Entry> entries(TargetType type) {
    return type.settings().stream().map(Entry::of);
  }

  private static String settings(TargetType type) {
    return lines(entries(type));
  }

  private static String lines(Stream<Entry> entries) {
    return entries.map(entry -> wrapped(entry.text())).collect(joining());
  }

  private record Entry(String key, String text) {
    static Entry of(Setting<?> setting) {
      String usual =
          setting.isRequired()
              ? " (required)"
              : setting.defaultText().isEmpty() ? "" : " (" + setting.defaultText() + ")";
      String text = "- `%s`%s: %s".formatted(setting.key(), usual, setting.description());
      return new Entry(setting.key(), LINK.matcher(text).replaceAll("](../../"));
    }

    List<String> seeAlso() {
      return SEE.matcher(text).results().map(match -> match.group(1)).toList();
    }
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
