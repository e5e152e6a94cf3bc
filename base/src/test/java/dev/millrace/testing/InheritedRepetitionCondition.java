package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.disabled;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.enabled;

import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Skips the tests that {@link RepeatsInherited} means, in the builds that skip repetitions. */
final class InheritedRepetitionCondition implements ExecutionCondition {
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    Class<?> type = context.getRequiredTestClass();
    RepeatsInherited mark = type.getAnnotation(RepeatsInherited.class);
    if (mark == null) {
      return enabled("only an outer class or a superclass has the mark");
    }
    List<String> kept = List.of(mark.except());
    if (context.getTestMethod().isEmpty()) {
      // Otherwise a test that gets another name would silently leave the usual builds.
      assertThat(inheritedMethods(type))
          .as("the methods that @RepeatsInherited can name")
          .containsAll(kept);
      return enabled("some tests run");
    }
    Method test = context.getRequiredTestMethod();
    boolean repeats = isInherited(test, type) && !kept.contains(test.getName());
    return repeats && Repeats.skipsRepetitions()
        ? disabled(RepetitionCondition.REASON)
        : enabled("no repetition is skipped here");
  }

  private static List<String> inheritedMethods(Class<?> type) {
    return ReflectionSupport.streamMethods(
            type, it -> isInherited(it, type), HierarchyTraversalMode.TOP_DOWN)
        .map(Method::getName)
        .toList();
  }

  private static boolean isInherited(Method method, Class<?> type) {
    return !method.getDeclaringClass().equals(type);
  }
}
