package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Looks for words that readers did not understand, in the manual and in what the program prints.
 * docs/development/glossary.md has the words to use.
 */
class WordsTest {
  /** Each word, and what to write in its place. */
  private static final Map<Pattern, String> UNCLEAR = new LinkedHashMap<>();

  static {
    avoid("parcels?", "batch");
    avoid("anew", "again, from scratch, a new …");
    avoid("whoever|who(se)? shows it", "anyone who, the user, the program that");
    avoid("nobody|somebody", "no one, another program, another user");
    avoid("what is there|what there is", "the existing documents, the available names");
    avoid("go(es)? on (by|from)|going on (by|from)", "resume from");
    avoid("held against|hold (it |them |this )?against", "compared with");
    avoid("misfits?", "rejected document, dead letter");
    avoid("(?<!dead )letters? (is|are|of that|that|which)", "dead letter");
    avoid("(tell|tells|told|telling) (it |them )?again", "refresh, read again");
    avoid("(is|are|was|were) told", "gets, receives");
    avoid("faults?(?! toleran)", "error, problem");
    avoid("(has|have) the term|term has", "a newer leader has taken over");
    avoid("(is|are) gone", "is deleted, is lost");
    avoid("comes? to (lead|run)", "becomes the leader, starts");
  }

  /** Phrases that are right as they are, each with its reason. */
  private static final List<Exempt> EXEMPT = List.of();

  private record Exempt(String phrase, String reason) {}

  /** A string literal of one line; text blocks and their quotes are read by lines. */
  private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\.)*)\"");

  private static final Pattern CODE =
      Pattern.compile(
          "(?s)```.*?```|`[^`\\n]*`|\\]\\([^)]*\\)|<a id=\"[^\"]*\">|<!--.*?-->|MR-[A-Z0-9-]+");

  private static void avoid(String words, String better) {
    UNCLEAR.put(Pattern.compile("(?i)\\b(?:" + words + ")\\b"), better);
  }

  @Test
  void theManualUsesWordsThatReadersKnow() {
    List<String> found = new ArrayList<>();
    for (Path file : Repository.manual()) {
      String text = CODE.matcher(Repository.read(file)).replaceAll("…");
      collect(file, text.lines(), found);
    }
    assertThat(found).as("unclear words in the manual").isEmpty();
  }

  @Test
  void theProgramPrintsWordsThatReadersKnow() {
    List<String> found = new ArrayList<>();
    for (Path file : Repository.sources()) {
      Stream<String> sentences =
          LITERAL
              .matcher(Repository.read(file))
              .results()
              .map(literal -> literal.group(1))
              // A single word is a name or a key, and those are interfaces.
              .filter(text -> text.strip().contains(" "));
      collect(file, sentences, found);
    }
    Path page = Repository.root().resolve("service/src/main/resources/dev/millrace/http/page.html");
    collect(page, Repository.read(page).lines(), found);
    assertThat(found).as("unclear words in what the program prints").isEmpty();
  }

  @Test
  void findsAnUnclearWordAndWhatToWriteInItsPlace() {
    List<String> found = new ArrayList<>();
    collect(Path.of("x.md"), Stream.of("Has collections copied anew.", "A new snapshot."), found);
    assertThat(found).hasSize(1).first().asString().contains("anew", "from scratch");
  }

  private static void collect(Path file, Stream<String> texts, List<String> found) {
    texts.forEach(text -> {
      String checked = text;
      for (Exempt exempt : EXEMPT) {
        checked = checked.replace(exempt.phrase(), "…");
      }
      for (Map.Entry<Pattern, String> unclear : UNCLEAR.entrySet()) {
        Matcher matcher = unclear.getKey().matcher(checked);
        if (matcher.find()) {
          found.add(
              "%s: \"%s\" in: %s (write: %s)"
                  .formatted(
                      file.getFileName(), matcher.group(), text.strip(), unclear.getValue()));
        }
      }
    });
  }
}
