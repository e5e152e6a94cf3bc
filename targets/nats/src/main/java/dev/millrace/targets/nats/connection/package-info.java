/** The connection to NATS: requests, replies, timeouts and errors. */
package dev.millrace.targets.nats.connection;
