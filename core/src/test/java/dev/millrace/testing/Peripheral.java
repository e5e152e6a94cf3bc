package dev.millrace.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A slow {@link SystemTest} of packaging, of a tool, or with another maker's program. Plain {@code
 * .ci/run} leaves it out, and {@code .ci/run system} runs it. It must not be the only test that
 * guards a target against the loss of data.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@SystemTest
@Tag("peripheral")
public @interface Peripheral {}
