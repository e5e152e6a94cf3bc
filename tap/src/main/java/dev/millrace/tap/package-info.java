/**
 * The Singer tap. A run reads the collections that a catalog selects, and writes records and states
 * to stdout. It uses the engine's sources but no pipeline: the Singer target decides what is
 * durable, and passes that state to the next run.
 */
package dev.millrace.tap;
