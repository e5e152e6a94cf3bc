package dev.millrace.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A test that starts a server or takes seconds. {@code mvn verify} leaves it out. {@code .ci/run
 * rest} runs it, unless it or its class has {@link GuardsData}. It does not imply {@link
 * NeedsServers}.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag("system")
public @interface SystemTest {}
