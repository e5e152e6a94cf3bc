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
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Holds the catalogue of codes, the program and the manual together. */
class CodesTest {
  private static final Path PAGE = Repository.root().resolve("docs/reference/codes.md");

  /** A whole code; one that ends in a dash is the beginning of several. */
  private static final Pattern CODE =
      Pattern.compile("\\bMR-[A-Z][A-Z0-9]*(?:-[A-Z0-9]+)*\\b(?!-)");

  private static final Pattern DIALECT_CODE = Pattern.compile("\\bcode\\(\"([A-Z][A-Z-]*)\"\\)");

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

            Every error, warning and finding has a code. `millrace explain CODE` shows the same text as this page, which
            is generated from the source.

            The word in italics is what Millrace does by itself; the last line is what you do. If there is none, do nothing.

            """);
    for (Reaction reaction : Reaction.values()) {
      page.append("- *%s*: %s\n".formatted(reaction.label(), reaction.sentence()));
    }
    page.append("\n## Contents\n\n");
    for (CodeSection section : Codes.all().sections()) {
      page.append("- [%s](#%s)\n".formatted(section.title(), LinksTest.anchorOf(section.title())));
    }
    for (CodeSection section : Codes.all().sections()) {
      page.append("\n## ").append(section.title()).append('\n');
      section.codes().forEach(code -> page.append(entry(code)));
    }
    return page.toString();
  }

  private static String entry(Code code) {
    String entry =
        "\n### %s\n*%s:* %s\n".formatted(code.name(), code.reaction().label(), code.meaning());
    return code.action().equals("Nothing.") ? entry : entry + "\n" + code.action() + "\n";
  }
}
