package dev.millrace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Reads the sources of all modules. Class files would not show the use of a constant, and the
 * connector is not on this module's class path.
 */
class PackagesTest {
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?(dev\\.millrace(?:\\.[a-z]\\w*)*)\\.[A-Z]");

  private static final Map<String, Set<String>> IMPORTS = new TreeMap<>();
  private static final Map<String, Set<Path>> FOLDERS = new TreeMap<>();

  @BeforeAll
  static void readSources() {
    for (Path file : Repository.sources()) {
      String text = Repository.read(file);
      String name = PACKAGE.matcher(text).results().findFirst().orElseThrow().group(1);
      FOLDERS.computeIfAbsent(name, _ -> new HashSet<>()).add(file.getParent());
      Set<String> used = IMPORTS.computeIfAbsent(name, _ -> new TreeSet<>());
      IMPORT.matcher(text).results().forEach(it -> used.add(it.group(1)));
      used.remove(name);
    }
  }

  @Test
  void importsFormNoCycle() {
    assertThat(IMPORTS.get("dev.millrace.embedded")).contains("dev.millrace.engine");
    Set<String> finished = new HashSet<>();
    IMPORTS.keySet().forEach(it -> assertNoCycleFrom(it, new ArrayList<>(), finished));
  }

  private static void assertNoCycleFrom(String name, List<String> path, Set<String> finished) {
    assertThat(path).as("packages that import each other").doesNotContain(name);
    if (finished.add(name)) {
      path.add(name);
      IMPORTS.getOrDefault(name, Set.of()).forEach(it -> assertNoCycleFrom(it, path, finished));
      path.removeLast();
    }
  }

  /** Java's module path refuses two jars with the same package. */
  @Test
  void eachPackageIsInOneModule() {
    assertThat(FOLDERS).allSatisfy((name, folders) -> assertThat(folders).as(name).hasSize(1));
  }
}
