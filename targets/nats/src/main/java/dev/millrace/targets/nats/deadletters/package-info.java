/** Reads the dead letters in the stream, and deletes resolved ones. */
package dev.millrace.targets.nats.deadletters;
