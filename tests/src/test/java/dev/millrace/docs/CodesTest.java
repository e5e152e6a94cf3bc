package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Codes;
import dev.millrace.codes.Reaction;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Holds the catalogue of codes, the program and the manual together. */
class CodesTest {
  private static final Path PAGE = Repository.root().resolve("docs/reference/codes.md");

  /** A whole code; one that ends in a dash is the beginning of several. */
  private static final Pattern CODE =
      Pattern.compile("\\bMR-[A-Z][A-Z0-9]*(?:-[A-Z0-9]+)*\\b(?!-)");

  private static final Pattern DIALECT_CODE = Pattern.compile("\\bcode\\(\"([A-Z][A-Z-]*)\"\\)");

  private static final String SHARED_SECTION = "Several targets";

  /** The page begins with these, because most users meet them. The others follow by title. */
  private static final List<String> FIRST_SECTIONS =
      List.of(
          "The program",
          "MongoDB as the source",
          "Resume position and history",
          "Every target",
          SHARED_SECTION,
          "PostgreSQL",
          "The copy command",
          "Commands to a running instance",
          "`verify`",
          "The audit",
          "Live views",
          "TLS");

  private static final Comparator<String> ORDER =
      Comparator.comparingInt(CodesTest::rank).thenComparing(Comparator.naturalOrder());

  private static final List<Common> COMMON =
      List.of(
          new Common("Millrace does not start", "MR-CONFIG", "MR-RUNNING"),
          new Common(
              "It cannot connect to MongoDB",
              "MR-SOURCE-UNAVAILABLE",
              "MR-SOURCE-CREDENTIALS",
              "MR-TLS-HANDSHAKE"),
          new Common("MongoDB has no change stream", "MR-SOURCE-STANDALONE"),
          new Common(
              "It cannot write to PostgreSQL",
              "MR-POSTGRES-AWAY",
              "MR-POSTGRES-LOGIN",
              "MR-POSTGRES-PRIVILEGE"),
          new Common(
              "A table belongs to another pipeline or program",
              "MR-TABLE-FOREIGN",
              "MR-POSTGRES-TABLE"),
          new Common("The target rejects a document", "MR-POSTGRES-MISFIT"),
          new Common("A column lacks values", "MR-POSTGRES-MISMATCH"),
          new Common("Another instance has taken over", "MR-FENCED"),
          new Common("The oplog no longer has the position", "MR-HISTORY-LOST"),
          new Common(
              "MongoDB was replaced or restored", "MR-POSITION-FOREIGN", "MR-SOURCE-RESTORED"),
          new Common("Millrace runs out of memory", "MR-OUT-OF-MEMORY"));

  private record Explanation(Reaction reaction, String meaning, String action) {}

  /** A symptom and its codes, which {@link #everyCodeOfTheManualIsInTheCatalogue} checks. */
  private record Common(String symptom, List<String> codes) {
    Common(String symptom, String... codes) {
      this(symptom, List.of(codes));
    }

    String row() {
      return codes.stream()
          .map(code -> "[`%s`](#%s)".formatted(code, LinksTest.anchorOf(code)))
          .collect(Collectors.joining(", ", "| " + symptom + " | ", " |\n"));
    }
  }

  @Test
  void everyCodeOfTheProgramIsInTheCatalogue() {
    Map<String, Path> unknown = new TreeMap<>();
    for (Path file : Repository.sources()) {
      collectUnknown(CODE.matcher(Repository.read(file)), "", file, unknown);
    }
    collectUnknown(CODE.matcher(Repository.read(launcher())), "", launcher(), unknown);
    assertThat(unknown).as("codes that no CodeSection explains").isEmpty();
  }

  /** The targets over SQL share code, and each puts its own name before the rest of a code. */
  @Test
  void everyCodeOfTheTargetsOverSqlIsInTheCatalogue() {
    Map<String, Path> unknown = new TreeMap<>();
    for (Path file : Repository.sources()) {
      String source = Repository.read(file);
      collectUnknown(DIALECT_CODE.matcher(source), "MR-POSTGRES-", file, unknown);
      collectUnknown(DIALECT_CODE.matcher(source), "MR-SQLITE-", file, unknown);
    }
    assertThat(unknown).as("codes that no CodeSection explains").isEmpty();
  }

  @Test
  void everyCodeOfTheTableWriterIsInTheCatalogue() {
    Pattern suffix = Pattern.compile("\\berrorCode\\(\"([A-Z-]+)\"\\)");
    Map<String, Path> unknown = new TreeMap<>();
    for (Path file : Repository.sources()) {
      collectUnknown(suffix.matcher(Repository.read(file)), "MR-TABLES-", file, unknown);
      collectUnknown(suffix.matcher(Repository.read(file)), "MR-CRATE-", file, unknown);
      collectUnknown(suffix.matcher(Repository.read(file)), "MR-SEARCH-", file, unknown);
    }
    assertThat(unknown).as("codes that no CodeSection explains").isEmpty();
  }

  @Test
  void everyCodeOfTheManualIsInTheCatalogue() {
    Map<String, Path> unknown = new TreeMap<>();
    for (Path file : Repository.manual()) {
      collectUnknown(CODE.matcher(Repository.read(file)), "", file, unknown);
    }
    assertThat(unknown).as("codes that no CodeSection explains").isEmpty();
  }

  private static void collectUnknown(
      Matcher codes, String prefix, Path file, Map<String, Path> unknown) {
    while (codes.find()) {
      String code = prefix + codes.group(codes.groupCount());
      if (Codes.all().find(code).isEmpty()) {
        unknown.put(code, file);
      }
    }
  }

  private static Path launcher() {
    return Repository.root().resolve("millrace");
  }

  /** Write the page again after a change of the catalogue: {@code ./try CodesTest -Dwrite.docs}. */
  @Test
  void thePageOfTheManualIsTheCatalogue() throws IOException {
    String page = page();
    if (System.getProperty("write.docs") != null) {
      Files.writeString(PAGE, page);
    }
    assertThat(Repository.read(PAGE))
        .as("docs/reference/codes.md; `./try CodesTest -Dwrite.docs` writes it again")
        .isEqualTo(page);
  }

  private static String page() {
    StringBuilder page =
        new StringBuilder(
            """
            # Codes

            Every error, warning and finding has a code. Search this page for it, or run `millrace explain CODE`, which shows
            the same text. An entry says what happened, and then what to do, if anything. The error's own message has the names,
            the values and often the command. This page is generated from the source.

            ## Common codes

            | What you see | Codes |
            |---|---|
            """);
    COMMON.forEach(common -> page.append(common.row()));
    page.append("\n## All codes\n\n");
    Map<String, List<List<Code>>> sections = entriesByTitle();
    for (String title : sections.keySet()) {
      page.append("- [%s](#%s)\n".formatted(title, LinksTest.anchorOf(title)));
    }
    page.append("\nThe words in italics say what Millrace does by itself:\n\n");
    for (Reaction reaction : Reaction.values()) {
      page.append("- *%s*: %s\n".formatted(reaction.label(), reaction.sentence()));
    }
    sections.forEach((title, entries) -> {
      page.append("\n## ").append(title).append('\n');
      entries.forEach(codes -> page.append(entry(codes)));
    });
    return page.toString();
  }

  /** Returns the entries of each section. Codes with the same explanation are one entry. */
  private static Map<String, List<List<Code>>> entriesByTitle() {
    Map<Explanation, List<Code>> entries = new LinkedHashMap<>();
    Map<Explanation, String> titles = new HashMap<>();
    List<CodeSection> sections =
        Codes.all().sections().stream()
            .sorted(Comparator.comparing(CodeSection::title, ORDER))
            .toList();
    for (CodeSection section : sections) {
      for (Code code : section.codes()) {
        Explanation explanation = new Explanation(code.reaction(), code.meaning(), code.action());
        entries.computeIfAbsent(explanation, _ -> new ArrayList<>()).add(code);
        titles.merge(explanation, section.title(), (_, _) -> SHARED_SECTION);
      }
    }
    Map<String, List<List<Code>>> byTitle = new TreeMap<>(ORDER);
    entries.forEach((explanation, codes) ->
        byTitle.computeIfAbsent(titles.get(explanation), _ -> new ArrayList<>()).add(codes));
    return byTitle;
  }

  private static int rank(String title) {
    int rank = FIRST_SECTIONS.indexOf(title);
    return rank < 0 ? FIRST_SECTIONS.size() : rank;
  }

  private static String entry(List<Code> codes) {
    Code first = codes.getFirst();
    List<String> names = codes.stream().map(Code::name).sorted().toList();
    return "\n%s### %s\n*%s:* %s\n%s"
        .formatted(
            names.size() == 1 ? "" : anchors(names),
            String.join(", ", names),
            first.reaction().label(),
            first.meaning(),
            Codes.action(first.name()).map(action -> "\n" + action + "\n").orElse(""));
  }

  /** A heading with several codes is the anchor of none of them, so each needs its own. */
  private static String anchors(List<String> names) {
    return names.stream()
        .map(name -> "<a id=\"%s\"></a>".formatted(LinksTest.anchorOf(name)))
        .collect(Collectors.joining("", "", "\n\n"));
  }
}
