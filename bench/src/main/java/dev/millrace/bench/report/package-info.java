/** Turns measurements into ratios and tables. */
package dev.millrace.bench.report;
