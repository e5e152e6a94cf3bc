/** Creates and reads the stream, and finds the resume position in it. */
package dev.millrace.targets.nats.stream;
