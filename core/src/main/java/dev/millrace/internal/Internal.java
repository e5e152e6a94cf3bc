package dev.millrace.internal;

import java.lang.annotation.Documented;

/**
 * Marks a method or a class that is public only for Millrace's own packages. Any release may change
 * it.
 */
@Documented
public @interface Internal {}
