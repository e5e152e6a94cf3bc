/**
 * Reads the target for a comparison with the source, and finds the documents that have changed
 * since the last one.
 */
package dev.millrace.targets.mongodb.comparison;
