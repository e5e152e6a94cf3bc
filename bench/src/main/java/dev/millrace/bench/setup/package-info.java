/** Options, servers and test data that benchmarks and soak tests share. */
package dev.millrace.bench.setup;
