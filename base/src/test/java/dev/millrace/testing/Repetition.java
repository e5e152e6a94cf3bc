package dev.millrace.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that repeats a behaviour on another server, target, topology or format. The usual
 * builds skip it, and {@code -Pfull} and {@code ./try NAME} run it. One variant of each behaviour
 * must stay in the usual builds. Subclasses do not inherit the mark.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(RepetitionCondition.class)
public @interface Repetition {
  /**
   * The variants of a parameterized test or class that every build runs. Each is named by its first
   * argument. If there is none, the whole test is a repetition.
   */
  String[] except() default {};
}
