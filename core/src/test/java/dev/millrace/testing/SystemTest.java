package dev.millrace.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Puts a test in the second tier: {@code mvn verify} leaves it out, and {@code mvn verify -Psystem}
 * runs it. It is for tests that take many seconds, because they start whole programs or clusters,
 * or wait for elections and outages. It does not imply {@link NeedsServers}.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag("system")
public @interface SystemTest {}
