/** The commands of {@code bench/run}. */
package dev.millrace.bench.benchmarks;
