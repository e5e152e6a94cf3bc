/** Starts processes, and measures their CPU time and memory. */
package dev.millrace.bench.process;
