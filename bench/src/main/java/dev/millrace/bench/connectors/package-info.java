/** Runs and measures connectors in a Kafka Connect worker. */
package dev.millrace.bench.connectors;
