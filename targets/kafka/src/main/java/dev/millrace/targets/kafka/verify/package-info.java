/** Reads topics with documents as tables, for {@code millrace verify}. */
package dev.millrace.targets.kafka.verify;
