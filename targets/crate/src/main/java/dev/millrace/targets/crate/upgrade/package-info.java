/** Changes column types and table names for {@code millrace tables upgrade}. */
package dev.millrace.targets.crate.upgrade;
