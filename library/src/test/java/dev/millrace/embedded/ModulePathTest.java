package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModulePathTest {
  /** Java's module path refuses a jar whose service file names a class of another jar. */
  @ParameterizedTest
  @ValueSource(strings = {"base", "contracts", "source", "engine", "library"})
  void aServiceFileNamesOnlyClassesOfItsJar(String module) {
    Path main = Repository.root().resolve(module).resolve("src/main");
    assertThat(main).isDirectory();

    assertThat(Repository.files(main.resolve("resources/META-INF/services"), ""))
        .filteredOn(file -> file.toFile().isFile())
        .flatMap(file -> Repository.read(file).lines().toList())
        .allSatisfy(
            name -> assertThat(main.resolve("java/" + name.replace('.', '/') + ".java")).exists());
  }
}
