/** Runs the contenders in turn, each in its own JVM. */
package dev.millrace.bench.rounds;
