/** Runs three instances, injects failures, and observes which term writes to the target. */
package dev.millrace.bench.cluster;
