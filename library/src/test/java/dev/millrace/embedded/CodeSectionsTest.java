package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Codes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CodeSectionsTest {
  @Test
  void theLibrarysServiceFileAloneNamesAllSections() throws IOException {
    Path file = Path.of("src/main/resources/META-INF/services", CodeSection.class.getName());

    assertThat(Codes.all().sections())
        .extracting(it -> it.getClass().getName())
        .containsExactlyInAnyOrderElementsOf(
            Files.readAllLines(file).stream().filter(line -> !line.startsWith("#")).toList());
  }
}
