/**
 * The optional abilities of a sink. Each is one interface without default methods, which {@code
 * SinkParts} hands out by name. One thread at a time calls a sink and its parts, except for the
 * methods that say otherwise.
 */
package dev.millrace.sink.parts;
