/** The format of messages: their subjects, ids and headers. */
package dev.millrace.targets.nats.message;
