package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs that the manual shows compile. */
class ExamplesTest {
  private static final Path PROGRAMS = Path.of("../examples/embedded/src/main/java");

  @TempDir Path classes;

  @Test
  void theExamplesCompile() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter errors = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      List<String> options =
          List.of(
              "-d",
              classes.toString(),
              "-cp",
              classPath(Replication.class, Namespace.class, BsonDocument.class));
      List<Path> programs =
          List.of(PROGRAMS.resolve("PrintChanges.java"), PROGRAMS.resolve("CopyToSqlite.java"));
      compiler
          .getTask(errors, files, null, options, null, files.getJavaFileObjectsFromPaths(programs))
          .call();
    }
    assertThat(errors.toString()).isEmpty();
    assertThat(classes.resolve("CopyToSqlite.class")).exists();
  }

  private static String classPath(Class<?>... needed) {
    return Stream.of(needed)
        .map(it ->
            Path.of(URI.create(it.getProtectionDomain().getCodeSource().getLocation().toString())))
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }

  @Test
  void theManualShowsTheFirstExample() throws IOException {
    assertThat(Files.readString(Path.of("../docs/guides/library.md")))
        .contains(Files.readString(PROGRAMS.resolve("PrintChanges.java")));
  }
}
