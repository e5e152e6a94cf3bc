package dev.millrace.writer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the baselines, the Javadoc's programs and the examples against the list of the API. */
class ApiTest {
  private static final Path ROOT = Repository.root();
  private static final List<String> MODULES = List.of("library", "writer");
  private static final String LIST = "library/src/api/types.txt";
  private static final List<String> LISTED =
      Repository.read(ROOT.resolve(LIST))
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();

  @TempDir Path temporary;

  /** japicmp compares the types of the baselines, and does not read the list. */
  @Test
  void theBaselinesHaveOnlyListedTypesAndTheirSupertypes() throws Exception {
    List<Class<?>> listed = new ArrayList<>();
    for (String name : LISTED) {
      listed.add(Class.forName(name));
    }
    List<String> promised =
        listed.stream()
            .flatMap(ApiTest::withNestedTypes)
            .flatMap(ApiTest::withSupertypes)
            .map(Class::getName)
            .toList();

    assertThat(releasedTypes())
        .as("A released type must stay in %s", LIST)
        .isNotEmpty()
        .isSubsetOf(promised);
  }

  @Test
  void theProgramsOfTheJavadocCompileAndNeedOnlyListedTypes() throws IOException {
    String page = Repository.read(ROOT.resolve("library/src/api/overview.html"));
    List<Path> programs = new ArrayList<>();
    for (String program : matches("(?s)<pre>\\{@code(.*?)}</pre>", page)) {
      String name = matches("public class (\\w+)", program).getFirst();
      programs.add(Files.writeString(temporary.resolve(name + ".java"), program));
    }

    assertThat(programs).hasSize(2);
    assertThat(typesUsedBy(programs)).isNotEmpty().isSubsetOf(LISTED);
  }

  @Test
  void theExamplesNeedOnlyListedTypes() throws IOException {
    List<Path> examples =
        Stream.of("embedded", "target-json-files", "target-json-rows")
            .map(name -> ROOT.resolve("examples").resolve(name).resolve("src/main/java"))
            .flatMap(folder -> Repository.files(folder, ".java").stream())
            .toList();

    assertThat(typesUsedBy(examples)).isNotEmpty().isSubsetOf(LISTED);
  }

  /**
   * Compiles the sources, and returns the top-level types of Millrace that their class files name.
   */
  private Set<String> typesUsedBy(List<Path> sources) throws IOException {
    String[] arguments =
        Stream.concat(
                Stream.of("-proc:none", "-d", temporary.toString()),
                sources.stream().map(Path::toString))
            .toArray(String[]::new);
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
    assertThat(status).as("%s", errors.toString(Charset.defaultCharset())).isZero();

    Set<String> used = new HashSet<>();
    for (Path file : Repository.files(temporary, ".class")) {
      matches("(dev/millrace/[\\w/]+)", Files.readString(file, ISO_8859_1))
          .forEach(name -> used.add(typeName(name)));
    }
    return used;
  }

  private static Set<String> releasedTypes() throws IOException {
    Set<String> released = new HashSet<>();
    for (String module : MODULES) {
      for (Path baseline : Repository.files(ROOT.resolve(module).resolve("src/api"), ".jar")) {
        try (ZipFile jar = new ZipFile(baseline.toFile())) {
          jar.stream().forEach(entry -> released.add(typeName(entry.getName())));
        }
      }
    }
    return released;
  }

  private static Stream<Class<?>> withNestedTypes(Class<?> type) {
    return Stream.concat(
        Stream.of(type),
        Stream.of(type.getDeclaredClasses())
            .filter(ApiTest::isAccessible)
            .flatMap(ApiTest::withNestedTypes));
  }

  private static Stream<Class<?>> withSupertypes(Class<?> type) {
    return Stream.concat(
        Stream.of(type),
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .flatMap(ApiTest::withSupertypes));
  }

  private static boolean isAccessible(Class<?> type) {
    return Modifier.isPublic(type.getModifiers()) || Modifier.isProtected(type.getModifiers());
  }

  private static String typeName(String path) {
    return path.replaceFirst("\\.(java|class)$", "")
        .replace(File.separatorChar, '.')
        .replace('/', '.');
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(it -> it.group(1)).toList();
  }
}
