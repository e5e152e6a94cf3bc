/**
 * The optional abilities of a source. Each is one interface without default methods, which {@code
 * SourceParts} hands out by name.
 */
package dev.millrace.source.parts;
