package dev.millrace.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a public type that is not in the list of the API, {@code core/src/api/types.txt}. The
 * Javadoc omits it, and programs and plugins should not use it. Any release may change it, except
 * for the methods that a listed type inherits from it.
 *
 * <p>Prefer a package named {@code internal} for a new type.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.TYPE)
public @interface Unlisted {}
