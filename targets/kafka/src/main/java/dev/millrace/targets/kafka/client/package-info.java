/** Creates Kafka's clients, reads committed records, and translates errors. */
package dev.millrace.targets.kafka.client;
