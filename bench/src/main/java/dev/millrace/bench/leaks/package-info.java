/** Checks that a running Millrace holds no more after many changes than after a few. */
package dev.millrace.bench.leaks;
