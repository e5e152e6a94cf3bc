/** Converts changes and dead letters to Kafka records. */
package dev.millrace.targets.kafka.records;
