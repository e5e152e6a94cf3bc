package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Links in the manual, in messages and in comments lead to files and headings of this repository.
 */
class LinksTest {
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+?) *$");
  private static final Pattern NAMED = Pattern.compile("<a id=\"([^\"]+)\">");
  private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```");
  private static final Pattern PAGE_NAME =
      Pattern.compile("(?<![\\w/*.:-])\\w[\\w/-]*\\.md\\b(#[\\w-]+)?");

  private final Map<Path, Set<String>> anchors = new HashMap<>();

  @Test
  void everyLinkLeadsToAFileAndAHeading() {
    List<String> broken = new ArrayList<>();
    for (Path page : Repository.manual()) {
      LINK.matcher(textOf(page))
          .results()
          .map(link -> link.group(1))
          .filter(link -> !link.matches("[a-z]+:.*") && !leads(page, link))
          .forEach(link -> broken.add(Repository.root().relativize(page) + ": " + link));
    }
    assertThat(broken).isEmpty();
  }

  /** Outside the manual, a page is named by its path from the root of the repository. */
  @Test
  void everyPageThatTheProgramOrItsPackagesNameExists() {
    Path readme = Repository.root().resolve("README.md");
    List<String> named =
        shippedFiles()
            .flatMap(file -> PAGE_NAME.matcher(Repository.read(file)).results())
            .map(MatchResult::group)
            .toList();
    assertThat(named).isNotEmpty().allMatch(page -> leads(readme, page));
  }

  @Test
  void theIndexListsEveryPage() {
    Path index = Repository.root().resolve("docs/README.md");
    List<Path> listed =
        LINK.matcher(textOf(index))
            .results()
            .map(link -> index.resolveSibling(link.group(1)))
            .toList();
    assertThat(Repository.files(index.getParent(), ".md"))
        .filteredOn(page -> !page.equals(index))
        .isSubsetOf(listed);
  }

  private static Stream<Path> shippedFiles() {
    Path root = Repository.root();
    return Stream.of(
            Repository.sources(),
            Repository.files(root.resolve("service/src/main/resources/dev/millrace/http"), ""),
            Repository.files(root.resolve("package/helm"), ""),
            Repository.files(root.resolve("package/monitoring"), ""),
            Stream.of("millrace", "compose.yaml", "package/millrace.yaml", "package/test")
                .map(root::resolve)
                .toList())
        .flatMap(List::stream)
        .filter(Files::isRegularFile);
  }

  private boolean leads(Path page, String link) {
    int hash = link.indexOf('#');
    String file = hash < 0 ? link : link.substring(0, hash);
    Path target = file.isEmpty() ? page : page.resolveSibling(file).normalize();
    return Files.exists(target)
        && (hash < 0
            || anchors
                .computeIfAbsent(target, LinksTest::anchorsOf)
                .contains(link.substring(hash + 1)));
  }

  private static Set<String> anchorsOf(Path page) {
    String text = textOf(page);
    Set<String> found = new TreeSet<>();
    HEADING.matcher(text).results().map(heading -> anchorOf(heading.group(1))).forEach(found::add);
    NAMED.matcher(text).results().map(named -> named.group(1)).forEach(found::add);
    return found;
  }

  /** As GitHub makes them: lower case, without punctuation, with a dash for each space. */
  static String anchorOf(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
  }

  private static String textOf(Path page) {
    return FENCED.matcher(Repository.read(page)).replaceAll("");
  }
}
