package dev.millrace.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import dev.millrace.codes.Codes;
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

/** Many warnings are too rare for a test to cause them, so this test reads their source code. */
class WarningTemplatesTest {
  private static final Pattern SLOT = Pattern.compile("\\{[a-z]*}");

  private final List<String> mistakes = new ArrayList<>();
  private int templates;

  @Test
  void eachWarningHasACodeAndAnArgumentForEachSlotAndIsUsed() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<Path> users =
        Repository.sources().stream()
            .filter(it -> Repository.read(it).contains("import dev.millrace.internal.log."))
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
                  files.getJavaFileObjectsFromPaths(users));
      new Calls().scan(task.parse(), null);
    }

    assertThat(templates).isGreaterThan(200);
    assertThat(mistakes).isEmpty();
  }

  private final class Calls extends TreeScanner<Void, Void> {
    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
      String method = call.getMethodSelect().toString();
      List<? extends ExpressionTree> arguments = call.getArguments();
      if (method.equals("Warning.of")) {
        if (arguments.getFirst() instanceof LiteralTree code
            && Codes.all().find(String.valueOf(code.getValue())).isEmpty()) {
          mistakes.add("unknown code: " + call);
        }
        checkSlots(arguments.subList(1, arguments.size()));
      } else if (method.matches("(?s)(Phrase|Remark)\\.of|.*\\.advice") && !arguments.isEmpty()) {
        checkSlots(arguments);
      }
      return super.visitMethodInvocation(call, null);
    }

    @Override
    public Void visitExpressionStatement(ExpressionStatementTree statement, Void unused) {
      if (statement.toString().startsWith("Warning.") && !statement.toString().contains(").log(")) {
        mistakes.add("never logged: " + statement);
      }
      return super.visitExpressionStatement(statement, null);
    }

    private void checkSlots(List<? extends ExpressionTree> arguments) {
      if (arguments.getFirst() instanceof LiteralTree template) {
        templates++;
        if (SLOT.matcher(template.toString()).results().count() != arguments.size() - 1) {
          mistakes.add("wrong number of arguments: " + template);
        }
      }
    }
  }
}
