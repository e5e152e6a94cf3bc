/** Millrace's own tables: table names, terms, commit points, suspensions and dead letters. */
package dev.millrace.targets.crate.state;
