/** The programs that are compared: Millrace, other tools, and baselines that use only a driver. */
package dev.millrace.bench.contenders;
