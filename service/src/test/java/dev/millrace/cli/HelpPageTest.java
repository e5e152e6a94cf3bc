package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The manual's reference of commands and options is the help of each command. */
class HelpPageTest {
  private static final Path PAGE = Repository.root().resolve("docs/reference/options.md");

  @Test
  void thePageOfTheManualIsTheHelp() throws IOException {
    String page = new HelpPage().text();
    if (System.getProperty("write.docs") != null) {
      Files.writeString(PAGE, page);
    }
    assertThat(Repository.read(PAGE))
        .as("docs/reference/options.md; `./try HelpPageTest -Dwrite.docs` writes it again")
        .isEqualTo(page);
  }
}
