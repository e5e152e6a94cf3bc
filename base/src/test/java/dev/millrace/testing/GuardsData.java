package dev.millrace.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A {@link SystemTest} that every run of CI includes, because it shows that no data is lost, wrong
 * or exposed: a contract, a fence, a kill, a failover, owners, an upgrade, private values.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@SystemTest
@Tag("guards")
public @interface GuardsData {}
