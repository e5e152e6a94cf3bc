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
import java.util.Comparator;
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

  /** The page begins with these, because most users meet them. The others follow by title. */
  private static final List<String> FIRST_SECTIONS =
      List.of(
          "The program",
          "MongoDB as the source",
          "Resume position and history",
          "Every target",
          "PostgreSQL",
          "The copy command",
          "Commands to a running instance",
          "`verify`",
          "The audit",
          "Live views",
          "TLS");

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
            the same text. This page is generated from the source.

            ## Common codes

            | What you see | Codes |
            |---|---|
            """);
    COMMON.forEach(common -> page.append(common.row()));
    page.append("\n## All codes\n\n");
    List<CodeSection> sections =
        Codes.all().sections().stream().sorted(Comparator.comparingInt(CodesTest::rank)).toList();
    for (CodeSection section : sections) {
      page.append("- [%s](#%s)\n".formatted(section.title(), LinksTest.anchorOf(section.title())));
    }
    page.append("\nThe words in italics say what Millrace does by itself:\n\n");
    for (Reaction reaction : Reaction.values()) {
      page.append("- *%s*: %s\n".formatted(reaction.label(), reaction.sentence()));
    }
    for (CodeSection section : sections) {
      page.append("\n## ").append(section.title()).append('\n');
      section.codes().forEach(code -> page.append(entry(code)));
    }
    return page.toString();
  }

  private static int rank(CodeSection section) {
    int rank = FIRST_SECTIONS.indexOf(section.title());
    return rank < 0 ? FIRST_SECTIONS.size() : rank;
  }

  private static String entry(Code code) {
    return "\n### %s\n*%s:* %s\n\n**What to do:** %s\n"
        .formatted(code.name(), code.reaction().label(), code.meaning(), code.action());
  }
}
