package dev.millrace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The command line sets its own locale, but the library and the connector run in that of their
 * host. Error Prone finds the uses of the default zone, and of the default locale for letter case.
 */
class LocaleTest {
  /** {@code %d} writes Arabic digits in an Arabic locale. That harms SQL, names and values. */
  private static final Pattern LOCAL_DIGITS =
      Pattern.compile(
          "(SELECT|UPDATE|INSERT|LIMIT|OFFSET) .*%(\\d+\\$)?d|%(\\d+\\$)?d (AND|AS) |[a-z_.-]%d|%0\\dd");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "base",
        "contracts",
        "source",
        "engine",
        "views",
        "library",
        "tap",
        "targets",
        "connect",
        "verify"
      })
  void noStatementOrNameHasTheDigitsOfTheLocale(String folder) throws IOException {
    List<Path> sources;
    try (Stream<Path> files = Files.walk(Repository.root().resolve(folder))) {
      sources = files.filter(it -> it.toString().matches(".*/src/main/.*\\.java")).toList();
    }
    List<String> found = new ArrayList<>();
    for (Path source : sources) {
      LOCAL_DIGITS
          .matcher(Files.readString(source).replaceAll("Locale.ROOT,\\s+\".*", ""))
          .results()
          .forEach(it -> found.add(source.getFileName() + ": " + it.group()));
    }
    assertThat(sources).isNotEmpty();
    assertThat(found).as("write %%s for a number, or pass Locale.ROOT").isEmpty();
  }
}
