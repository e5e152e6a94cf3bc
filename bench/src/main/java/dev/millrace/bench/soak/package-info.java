/** The commands of {@code bench/soak}. */
package dev.millrace.bench.soak;
