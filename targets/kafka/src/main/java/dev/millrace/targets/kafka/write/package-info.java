/** The sink, which writes each batch in one Kafka transaction. */
package dev.millrace.targets.kafka.write;
