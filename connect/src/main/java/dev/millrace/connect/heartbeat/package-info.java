/**
 * Records that only carry offsets, and their way through the user's transforms and converters.
 * Start at {@link dev.millrace.connect.heartbeat.Heartbeats}.
 */
package dev.millrace.connect.heartbeat;
