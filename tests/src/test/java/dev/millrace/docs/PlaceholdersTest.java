package dev.millrace.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/**
 * A message names its table, column, collection or field, or gives an example. Users take a word
 * such as COLUMN for a broken template. Only the help and the catalogues of codes describe no
 * particular case, and may have such words.
 */
class PlaceholdersTest {
  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          "(?<![-\\w])(COLLECTION|COLUMN|COUNT|FIELD|INDEX|TABLE|TOPIC|TYPE)(?![-\\w])|millrace \\w+ NAME");

  /** A statement begins with a keyword, or has another one beside such a word. */
  private static final Pattern SQL =
      Pattern.compile("\\b(ALTER|CREATE|SELECT)\\b|[A-Z]{2,}[ |][A-Z]{2,}");

  /** Headings of tables and parts of codes have no small letter. */
  private static final Pattern PROSE = Pattern.compile("[a-z]|^[:.]");

  private final List<String> found = new ArrayList<>();

  @Test
  void noMessageHasAPlaceholderForAName() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<Path> candidates =
        Repository.sources().stream()
            .filter(it -> !it.toString().endsWith("Codes.java"))
            .filter(it -> PLACEHOLDER.matcher(Repository.read(it)).find())
            .toList();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  files,
                  null,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(candidates));
      new Texts().scan(task.parse(), null);
    }

    assertThat(candidates).isNotEmpty();
    assertThat(found).isEmpty();
  }

  private final class Texts extends TreeScanner<Void, Void> {
    @Override
    public Void visitAnnotation(AnnotationTree help, Void unused) {
      return null;
    }

    @Override
    public Void visitLiteral(LiteralTree literal, Void unused) {
      if (literal.getValue() instanceof String text
          && PLACEHOLDER.matcher(text).find()
          && PROSE.matcher(text).find()
          && !SQL.matcher(text).find()) {
        found.add(text);
      }
      return null;
    }
  }
}
