package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.disabled;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.enabled;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.params.ParameterInfo;
import org.junit.platform.commons.support.AnnotationSupport;

/** Skips each {@link Repetition} if the system property {@code repetitions} is {@code skip}. */
final class RepetitionCondition
    implements ExecutionCondition, BeforeClassTemplateInvocationCallback {
  private static final Namespace NAMESPACE = Namespace.create(RepetitionCondition.class);

  /** {@code SkipReport} expects this reason. */
  static final String REASON = "a repetition, and -Drepetitions=skip was given";

  /** Fails a test at its end if a name matched no variant. Otherwise a typo would skip them all. */
  private record KeptVariants(List<String> names, Set<String> seen) implements AutoCloseable {
    @Override
    public void close() {
      assertThat(seen).as("the variants that @Repetition can name").containsAll(names);
    }
  }

  /** JUnit evaluates no condition for a variant of a parameterized class, so this aborts it. */
  @Override
  public void beforeClassTemplateInvocation(ExtensionContext context) {
    if (evaluateExecutionCondition(context).isDisabled()) {
      Assumptions.abort(REASON);
    }
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    Optional<Repetition> mark =
        AnnotationSupport.findAnnotation(context.getElement(), Repetition.class);
    if (mark.isEmpty() || !Repeats.skipsRepetitions()) {
      return enabled("no repetition is skipped here");
    }
    List<String> names = List.of(mark.orElseThrow().except());
    if (names.isEmpty()) {
      return disabled(REASON);
    }

    // JUnit asks first about the whole test, which has no arguments, and then about each variant.
    ParameterInfo variant = ParameterInfo.get(context);
    if (variant == null) {
      return enabled("some variants run");
    }
    String name = String.valueOf(variant.getArguments().get(0));
    ExtensionContext wholeTest = context.getParent().orElseThrow();
    wholeTest
        .getStore(NAMESPACE)
        .computeIfAbsent(
            wholeTest.getUniqueId(),
            any -> new KeptVariants(names, new HashSet<>()),
            KeptVariants.class)
        .seen()
        .add(name);
    return names.contains(name) ? enabled("every build runs this variant") : disabled(REASON);
  }
}
