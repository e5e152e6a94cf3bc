/** Measures the CrateDB target. */
package dev.millrace.bench.crate;
