/** The settings of the Kafka target, and the naming of its topics. */
package dev.millrace.targets.kafka.settings;
