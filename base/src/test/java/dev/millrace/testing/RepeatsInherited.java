package dev.millrace.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Makes a {@link Repetition} of each test that this class inherits, because the usual builds run
 * them in another class. They still run the tests that this class declares.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(InheritedRepetitionCondition.class)
public @interface RepeatsInherited {
  /** The inherited methods that every build runs, because they reach code of this variant alone. */
  String[] except() default {};
}
